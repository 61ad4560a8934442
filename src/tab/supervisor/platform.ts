import type { Endpoint } from 'comlink';
import type { DeviceClock } from '../../shared/base/clock.ts';
import type { BrowserKey, StorageKey, TabKey } from '../../shared/base/storage-keys.ts';
import type { Mesh, MeshHandlers, MeshOptions } from '../mesh/mesh.ts';
import type { LinkHost } from '../mesh/remote/remote-context.ts';
import type { ClusterKeys } from '../net/secret.ts';
import type { Web } from '../net/web.ts';
import type { StopAdvice } from './stop-advice.ts';
import type { TabLimits } from './tab-limits.ts';

/**
 * Everything that the page side needs from its environment. The browser is one platform, and the simulator another.
 *
 * It is an argument, because many simulated tabs share one process, and so cannot each replace the globals.
 */
export interface Platform {
  readonly clock: DeviceClock;
  readonly limits: TabLimits;
  createChannel(): MessageChannel;
  /** Starts a node's worker. Throws if the worker cannot be created. */
  startWorker(): NodeWorker;
  /** Opens a WebSocket. Throws if the browser rejects the URL. */
  openSocket(url: string): WebSocket;
  openMesh(options: MeshOptions, host: LinkHost, handlers: MeshHandlers): PageMesh;
  readonly withLock: Web['withLock'];
  createSecret(): string;
  deriveKeys(secret: string, app: string | null): Promise<ClusterKeys>;
  openCatalog(app: string | null): Catalog;
  /** Storage that is private to this tab and survives a reload (`sessionStorage` in a browser). */
  readonly tabStorage: HintStorage<TabKey>;
  /** Storage that all tabs of this browser share (`localStorage` in a browser). */
  readonly browserStorage: HintStorage<BrowserKey>;
  readonly usedKeys: UsedKeys;
  /** Adds a listener for page events. Returns a function that removes the listener. */
  onPageEvent(listener: (event: PageEvent) => void): () => void;
}

/** The set of `tabStorage` keys that open clusters have reserved, across all same-origin frames of this tab. */
export interface UsedKeys {
  has(key: string): boolean;
  add(key: string): void;
  delete(key: string): void;
}

/**
 * A page lifecycle event.
 *
 * - `visible`: the page has become visible.
 * - `departing`: the page is about to be unloaded or frozen, and this is its last task.
 * - `resumed`: the page is no longer frozen.
 * - `restored`: the page has returned from the back/forward cache.
 * - `suspending`: the page is hidden, and the browser will suspend it without another event.
 */
export type PageEvent = 'visible' | 'departing' | 'resumed' | 'restored' | 'suspending';

/** Best-effort storage for small values, called hints. It never throws, but may lose data. */
export interface HintStorage<K extends string = StorageKey> {
  getItem(key: K): string | null;
  setItem(key: K, value: string): void;
  removeItem(key: K): void;
}

/** The connections of a page to the other pages of its cluster. */
export type PageMesh = Pick<
  Mesh,
  | 'self'
  | 'peers'
  | 'send'
  | 'hasGreeted'
  | 'dismiss'
  | 'whenGone'
  | 'setLastWords'
  | 'blockDirect'
  | 'leaveRoom'
  | 'listedMembers'
  | 'confirmList'
  | 'isPresent'
  | 'connectedPages'
  | 'pageOf'
  | 'knownPeers'
  | 'setMembers'
  | 'isHeardByOthers'
  | 'onLink'
  | 'close'
>;

export interface NodeWorker {
  readonly worker: Endpoint & Pick<Worker, 'terminate'>;
  /** Resolves once the worker has failed. */
  readonly failure: Promise<WorkerFailure>;
}

/** The reason for a worker's failure, with advice for the user. */
export interface WorkerFailure {
  readonly reason: string;
  readonly advice: StopAdvice;
}

/**
 * How far a hidden room's deletion has come.
 *
 * - `requested`: its replicas must hand over first.
 * - `forced`: its replicas try to hand over, and are erased in any case.
 * - `spare`: no other browser needs its replicas, so they may be erased.
 * - `kept`: the handover has failed. Another request repeats it, and so does a page that finds another member.
 */
export type DeletionState = 'requested' | 'forced' | 'spare' | 'kept';

export interface CatalogEntry {
  readonly secret: string;
  readonly openedAt: number;
  /** A copy of `openedAt` that release 2.0.0 does not update. If they differ, a tab of that release opened the room last. */
  readonly checkedAt?: number;
  /** The secret of the cluster that replaced this one through `startAnew()`. */
  readonly successor?: string;
  /**
   * True if this browser already had the successor's data when it set `successor`. Absent in entries from release
   * 0.2.0, which did not wait for the data.
   */
  readonly isWhole?: boolean;
  /**
   * This browser's replicas that are no longer opened now that `successor` is set. Releases up to 0.7.0 did not
   * store this list.
   */
  readonly examined?: readonly ExaminedReplica[];
  /** Counts only while the room is hidden. Release 2.0.0 kept this in `localStorage`. */
  readonly deletion?: DeletionState;
  /** Identifies the user whose sign-out first covered this hidden room. */
  readonly signOut?: string;
  /** The log index at which a leader in this browser last found all members of other browsers unreachable. */
  readonly othersAwayIndex?: number;
}

/** Returns the entry after an observation at log index `index`, or null if that changes nothing or is outdated. */
export function withOthersAway(entry: CatalogEntry, areAway: boolean, index: number): CatalogEntry | null {
  const { othersAwayIndex, ...rest } = entry;
  if (index < (othersAwayIndex ?? 0)) return null;
  if (areAway) return { ...rest, othersAwayIndex: index };
  return othersAwayIndex === undefined ? null : rest;
}

export function withoutRedirect({
  secret,
  openedAt,
  checkedAt,
  othersAwayIndex,
}: CatalogEntry): CatalogEntry {
  return {
    secret,
    openedAt,
    ...(checkedAt !== undefined && { checkedAt }),
    ...(othersAwayIndex !== undefined && { othersAwayIndex }),
  };
}

/** A replica whose writes up to `seenIndex` are in the successor or in a rollback. */
export interface ExaminedReplica {
  readonly clusterId: string;
  readonly member: string;
  readonly seenIndex: number;
  /** True if another tab was running the replica, and so may have written more. Releases up to 2.0.0 omit it. */
  readonly wasInUse?: boolean;
}

/**
 * Follows the chain of successors from `secret`, and returns the last secret. Returns `secret` if it has no successor.
 */
export function lastSuccessor(entries: readonly CatalogEntry[], secret: string): string {
  const next = entries.find((entry) => entry.secret === secret)?.successor;
  return next === undefined
    ? secret
    : lastSuccessor(
        entries.filter((entry) => entry.secret !== secret),
        next,
      );
}

/** The clusters of one app that this browser knows. */
export interface Catalog {
  /** Lists the clusters, most recently used first. */
  list(): Promise<CatalogEntry[]>;
  /** Makes the cluster the most recent one. The entry is durable when this resolves. */
  remember(secret: string): Promise<void>;
  /** Makes the cluster the most recent one, if the browser knows it already. */
  rememberKnown(secret: string): Promise<void>;
  /**
   * Records that opening `secret` opens `successor` instead, and marks `successor` as the most recently used cluster.
   * Both changes are made in one durable transaction.
   */
  redirect(secret: string, successor: string, examined?: readonly ExaminedReplica[]): Promise<void>;
  /** Removes the successor that `redirect` recorded, so that `secret` opens the original cluster again. */
  undoRedirect(secret: string): Promise<void>;
  /** Updates `othersAwayIndex`, if the cluster is in the catalog. */
  setOthersAway(secret: string, areAway: boolean, index: number): Promise<void>;
  /** Replaces the cluster's entry in one durable transaction, unless `change` returns undefined. */
  update(
    secret: string,
    change: (entry: CatalogEntry | undefined) => CatalogEntry | undefined,
  ): Promise<void>;
  forget(secret: string): Promise<void>;
  /**
   * Calls `open` with the secret of the most recent cluster, or with null. Other pages wait until `open` is done, so
   * tabs that start together end up in one cluster.
   */
  withMostRecent<T>(open: (secret: string | null) => Promise<T>): Promise<T>;
}
