import type { NodeConfig } from '../../../shared/config/node-config.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import type { RoomRun } from '../common/room-run.ts';
import { redact } from './logger.ts';
import type { IceProblem, IceReport } from '../../../tab/webrtc/ice-report.ts';
import type { LinkChannel, PathKind } from '../../../tab/net/path.ts';
import type { ClusterStatus } from './status.ts';
import { unreadableMembersOf } from './unreadable.ts';

/** The state of one tab, as plain JSON for a bug report. It holds no keys, lock names, values or credentials. */
export interface Diagnosis extends ClusterStatus {
  /** The node's last reported Raft state, or null if it has never reported. */
  readonly node: NodeDiagnosis | null;
  /** One entry for each tab that this tab is connected to, or is trying to connect to. */
  readonly links: readonly LinkDiagnosis[];
  readonly storage: StorageDiagnosis;
  /** Null: this tab has not called `withActions`. */
  readonly actions: ActionsDiagnosis | null;
  readonly guests: GuestsDiagnosis;
  /** One sentence for each part of the diagnosis that is missing or stale. Empty if the diagnosis is complete. */
  readonly gaps: readonly string[];
}

export interface NodeDiagnosis {
  readonly term: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
  readonly snapshotIndex: number;
  /** The cluster version. It rises once all tabs run a release that supports the next version. */
  readonly level: number;
  /** How many inputs this tab has rejected or lost since its node started, by kind. */
  readonly counters: Readonly<Record<string, number>>;
}

export interface LinkDiagnosis {
  /** The other tab's page id, which matches `peer` in logger events. */
  readonly peer: string;
  /** The other tab's member name, or null if it is not known to be a member. */
  readonly name: string | null;
  readonly state: 'connecting' | 'connected' | 'failed';
  /**
   * The network path to the other tab, or null if the link is not open.
   *
   * A direct connection that fails silently is replaced after about ten seconds. In a room of over 1 MB, tabs wait 1.2
   * seconds for WebRTC before they use the relay. They retry WebRTC every 30 seconds.
   */
  readonly path: PathKind | null;
  /**
   * How the link's frames reach the node's worker: directly, through the page, or over a channel within this browser.
   * Null if the link is not open.
   */
  readonly channel: LinkChannel | null;
  /**
   * The ICE results of the last WebRTC attempt, with the reason if it failed. Null until an attempt has run long enough
   * to report.
   */
  readonly ice: (IceReport & { readonly problem: IceProblem | null }) | null;
  /** The last measured round trip. Null: no ping has had a response over this link. */
  readonly roundTripMs: number | null;
}

/** This tab's storage usage. A field is null if its value is unknown. */
export interface StorageDiagnosis {
  readonly kind: 'indexeddb' | 'opfs' | 'memory';
  /** The size of the cluster's data in this tab. */
  readonly stateBytes: number | null;
  /** The browser's estimate of what the whole site uses. */
  readonly usageBytes: number | null;
  readonly quotaBytes: number | null;
  /** True if the browser will not evict the site's data when space runs low. */
  readonly isPersistent: boolean | null;
  /**
   * True if the browser had lost its stored replica when this tab opened the room.
   *
   * A loss goes undetected if `localStorage` was cleared too.
   */
  readonly wasLost: boolean;
  /**
   * How many of this browser's replicas the tab has skipped because they are corrupt. Absent if there are none.
   *
   * Such a replica is kept, and tried again during outages. Until the tab has downloaded the data as a new member, its
   * local reads and exports throw. To free the space, call `leave` or `deleteCluster` while another browser has the
   * room, and open the link again.
   */
  readonly unreadableReplicas?: number;
}

/** The state of actions in this tab's replica. */
export interface ActionsDiagnosis {
  /** The version that this tab has given to `withActions`. */
  readonly version: number;
  /**
   * The highest actions version that has executed in the room, or null if none has. Only tabs with this version can be
   * the executor.
   */
  readonly highestVersion: number | null;
  /** The most recent executor, or null if there has been none. `name` is null once its tab has closed. */
  readonly executor: {
    readonly peer: string;
    readonly name: string | null;
    readonly isReachable: boolean;
  } | null;
  /**
   * The scheduled actions. `due` counts those that are ready to run. `firstAt` is the earliest scheduled time, or null
   * if there are no timers.
   */
  readonly timers: { readonly count: number; readonly due: number; readonly firstAt: number | null };
}

export interface GuestsDiagnosis {
  /** The number of valid invitations. */
  readonly invitations: number;
  /** The guests connected to any reachable member. A guest is listed once for each invitation that it uses. */
  readonly connected: readonly { readonly id: string; readonly tabs: number }[];
  /** The number of guest tabs that this tab serves. */
  readonly servedTabs: number;
}

const TIMEOUT_MS = 1000;
/** Do not change this string. `tabraft keep` compares it with diagnoses from pages that may run another release. */
export const SILENT_NODE = 'The node did not answer. Its figures are from its last report, if any.';

/**
 * Builds a diagnosis. It waits up to a second for the node's status and the browser's storage estimate, and then calls
 * `statusOf`.
 */
export async function diagnose(
  run: RoomRun | null,
  { platform, config }: { readonly platform: RoomPlatform; readonly config: NodeConfig },
  wasLost: boolean,
  statusOf: () => ClusterStatus & Pick<Diagnosis, 'actions' | 'guests'>,
): Promise<Diagnosis> {
  const [isFresh, site] = await Promise.all([
    run?.refresh().catch(() => false),
    platform.siteStorage && run?.within(TIMEOUT_MS, platform.siteStorage()).catch(() => null),
  ]);
  const status = statusOf();
  const report = run?.status ?? null;
  const unreadableReplicas = unreadableMembersOf(run).length;
  const gaps: string[] = [];
  if (isFresh !== true) gaps.push(SILENT_NODE);
  if (site?.quota === undefined) gaps.push('The browser did not report its storage.');
  const diagnosis: Diagnosis = {
    ...status,
    message: status.message && redact(status.message),
    node: report && {
      term: report.term,
      commitIndex: report.commitIndex,
      appliedIndex: report.appliedIndex,
      lastIndex: report.lastIndex,
      snapshotIndex: report.snapshotIndex,
      level: report.level,
      counters: { ...report.counters, ...Object.fromEntries(run?.connections.counters ?? []) },
    },
    links: (run?.peers() ?? []).map(({ page, memberId, state, link, ice }) => ({
      peer: page,
      name: status.members.find(({ id }) => id === memberId)?.name ?? null,
      state,
      path: link?.path ?? null,
      channel: link?.channel ?? null,
      ice,
      roundTripMs: report?.links.find((view) => view.link === link?.id)?.roundTripMs ?? null,
    })),
    storage: {
      kind: run?.storageKind ?? config.storage.kind,
      stateBytes: report?.stateBytes ?? null,
      usageBytes: site?.usage ?? null,
      quotaBytes: site?.quota ?? null,
      isPersistent: site?.isPersistent ?? null,
      wasLost,
      ...(unreadableReplicas > 0 && { unreadableReplicas }),
    },
    gaps,
  };
  // Return a deep copy, so that the caller cannot mutate internal state.
  return JSON.parse(JSON.stringify(diagnosis)) as Diagnosis;
}
