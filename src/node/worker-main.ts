import type { NodeConfig } from '../shared/config/node-config.ts';
import { assert } from '../core/common/assert.ts';
import type { MemberId } from '../core/common/ids.ts';
import type { Payload } from '../core/raft/log-entry.ts';
import { stopCodeOf } from './driver/stop-code.ts';
import { StorageError, type FreeSpace, type Storage } from './storage/storage.ts';
import { claimMember, memberLock, type MemberClaim, type OtherMember } from './platform/claim.ts';
import type {
  Backup,
  ClaimOptions,
  NodeApi,
  NodeNotice,
  NodeStatus,
  OperationHandlers,
  StartOptions,
  StartResult,
  StorageKind,
  NodeReport,
} from './contract/contract.ts';
import { serveOperations } from './operations/operation-port.ts';
import { bootstrapCluster } from './replica/options.ts';
import { type BootstrapState, BackupError } from './replica/bootstrap-state.ts';
import type { QuotaState } from './space/space.ts';
import type { StoredIdentity } from './platform/stores.ts';
import type { WatchedSpace, WorkerPlatform } from './platform/platform.ts';
import type { Subscriptions } from './operations/subscriptions.ts';

/** A visible page renders ten times a second, so more frequent reports would be wasted. */
const REPORT_PERIOD_MS = 100;
/** The interval between non-urgent status reports while the page is hidden. */
const HIDDEN_PERIOD_MS = 200;
/**
 * How long `wipe` waits for a former member's lock. The node that was just stopped may still hold that lock, if it was
 * reading the former member's replica.
 */
const FORMER_LOCK_MS = 1000;

/** The interface of the node that `WorkerMain` runs. */
export interface HostedReplica<S extends NodeStatus> {
  readonly operations: OperationHandlers;
  readonly subscriptions: Subscriptions;
  /** A summary of the most important status fields. When it changes, the worker reports to the page immediately. */
  readonly urgentStatusKey: string;
  readonly stateBytes: number;
  status(): S;
  bootstrapState(): BootstrapState | null;
  setQuota(quota: QuotaState): void;
  fail(error: StorageError): void;
  close(): Promise<void>;
}

export interface HostedParts<
  C extends NodeConfig,
  P extends WorkerPlatform = WorkerPlatform,
> extends StoredIdentity {
  readonly platform: P;
  readonly config: C;
  readonly storage: Storage;
  /** True if the node was started with `bootstrap`, to create the cluster. */
  readonly isCreator?: boolean;
  readonly shownIndex?: number;
  readonly seenWrites?: StartOptions['seenWrites'];
  readonly otherMembers?: readonly OtherMember[];
  readonly links: MessagePort;
  /** Call this if a write outside `storage` finds the disk full. */
  readonly freeSpace?: FreeSpace;
  readonly onChange: () => void;
  readonly onNotice: (notice: NodeNotice) => void;
}

/** The kind of node that a worker runs: an app's or the lab's. */
export interface NodeKind<
  N extends HostedReplica<S>,
  S extends NodeStatus,
  C extends NodeConfig,
  P extends WorkerPlatform = WorkerPlatform,
> {
  start(parts: HostedParts<C, P>): Promise<N>;
  /**
   * Selects the status fields whose changes trigger a report. For a hidden page, it can omit counters that change
   * constantly.
   */
  statusKey(status: S, isPageVisible: boolean): unknown;
  /** The entries that follow the first configuration in a new, empty cluster. */
  firstPayloads?(config: C): Payload[];
  /** Reads a new cluster's initial state from a file. Throws a `BackupError`. */
  readBackup?(backup: Backup, config: C, createId: () => string): Promise<BootstrapState>;
  /** Deletes other data that this kind of node has stored for a member. */
  wipe?(identity: StoredIdentity): Promise<void>;
}

/** The worker's composition root. It runs one member and its node for the life of the worker. */
export class WorkerMain<
  N extends HostedReplica<S>,
  S extends NodeStatus,
  C extends NodeConfig,
  P extends WorkerPlatform = WorkerPlatform,
> {
  #node: N | null = null;
  #claiming: Promise<MemberClaim> | null = null;
  #claim: MemberClaim | null = null;
  #identity: StoredIdentity | null = null;
  #starting: Promise<StartResult> | null = null;
  #space: WatchedSpace | null = null;
  #storage: Storage | null = null;
  #ports: Record<'links' | 'operations' | 'reports', MessagePort> | null = null;
  #notices: NodeNotice[] = [];
  /** Cancels the next report. */
  #reporting: (() => void) | null = null;
  #urgentStatusKey = '';
  #statusKey = '';
  #reports = 0;

  /** If `isPageVisible` is true, the page displays live counters, so it gets more frequent reports. */
  constructor(
    private readonly platform: P,
    private readonly kind: NodeKind<N, S, C, P>,
    private isPageVisible: boolean,
  ) {}

  /** The calls that every page may make. The lab and the library add their own. */
  get api(): NodeApi<S, C> {
    return {
      connect: (links, operations, reports) => {
        this.#ports = { links, operations, reports };
      },
      claim: (options) => this.claim(options),
      start: (options) => {
        this.#starting = this.#tryToStart(options);
        return this.#starting;
      },
      report: () => this.#numbered(this.status(), []),
      bootstrapState: () => this.node.bootstrapState(),
      stop: () => this.#stop(),
      wipe: (former = []) => this.#wipe(former as readonly MemberId[]),
    };
  }

  get node(): N {
    if (this.#node === null) throw new Error('This node is still starting. Try again in a moment.');
    return this.#node;
  }

  /** The cluster and member ids, or null until the worker has claimed a member. */
  get identity(): StoredIdentity | null {
    return this.#identity;
  }

  status(): S | null {
    return this.#node?.status() ?? null;
  }

  setSeen(isPageVisible: boolean): void {
    this.isPageVisible = isPageVisible;
    this.#scheduleReport();
  }

  async claim(options: ClaimOptions): Promise<string | null> {
    this.#claiming = this.#claimMember(options);
    try {
      return (await this.#claiming).memberId;
    } catch {
      return null; // `start` fails for the same reason and reports it.
    }
  }

  async #claimMember({ clusterId, storage, ...wanted }: ClaimOptions): Promise<MemberClaim> {
    const expected = wanted.isSameMember ? wanted.preferredMember : null;
    const claim = await claimMember(this.platform, clusterId, wanted, () =>
      this.platform.listMembers(clusterId, storage, expected),
    );
    this.#claim = claim;
    this.#identity = { clusterId, memberId: claim.memberId };
    return claim;
  }

  async #tryToStart(options: StartOptions<C>): Promise<StartResult> {
    try {
      const storage = await this.#start(options);
      return {
        outcome: 'started',
        storage,
        isFirstStored: this.#claim?.isFirstStored === true,
        ...this.#newness,
      };
    } catch (error) {
      if (error instanceof BackupError) return { outcome: 'bad-backup', reason: error.message };
      if (!(error instanceof StorageError)) throw error;
      const code = stopCodeOf(error);
      return {
        outcome: 'stopped',
        reason: error.message,
        canRestart: error.isTransient,
        ...(code !== null && { code }),
        ...this.#newness,
      };
    }
  }

  get #newness(): { readonly isNew?: true } {
    return this.#claim?.isNew === true ? { isNew: true } : {};
  }

  /** Opens the storage and starts the node. Returns the kind of storage that the member uses. */
  async #start({
    bootstrap,
    initialState: given,
    config,
    shownIndex = 0,
    seenWrites,
  }: StartOptions<C>): Promise<StorageKind> {
    const claim = await this.#claiming;
    // A bad backup must leave nothing behind, so it is read before the storage is created.
    const initialState = given !== null && 'file' in given ? await this.#readBackup(given, config) : given;
    const ports = this.#ports;
    const identity = this.#identity;
    if (ports === null || identity === null || claim === null || this.#node !== null)
      throw new Error('Call connect, claim and start in this order, each once.');
    const space = config.storage.kind === 'memory' ? null : this.#watchSpace();
    let storageKind = config.storage.kind;
    const freeSpace = async (): Promise<void> => space?.freeSpace();
    const open = (): Promise<Storage> =>
      this.platform.openMember(identity, claim.isNew, config.storage.kind, {
        onLost: (error) => this.#node?.fail(error),
        onKind: (kind) => (storageKind = kind),
        onNotice: (level, text) => this.#notify({ level, text }),
        freeSpace,
      });
    const storage = await open().catch(async (error: unknown) => {
      if (!(error instanceof StorageError && error.kind === 'quota')) throw error;
      await freeSpace();
      return open();
    });
    this.#storage = storage;
    if (bootstrap)
      await bootstrapCluster(
        storage,
        identity.memberId,
        config,
        initialState,
        this.kind.firstPayloads?.(config),
      );
    this.#node = await this.kind.start({
      ...identity,
      platform: this.platform,
      config,
      storage,
      isCreator: bootstrap,
      shownIndex,
      seenWrites,
      otherMembers: claim.others,
      links: ports.links,
      freeSpace,
      onChange: () => {
        space?.onState();
        this.#scheduleReport();
      },
      onNotice: (notice) => this.#notify(notice),
    });
    serveOperations(ports.operations, this.#node.operations, this.#node.subscriptions);
    if (space !== null) this.#node.setQuota(space.quota);
    this.#scheduleReport();
    return storageKind;
  }

  #readBackup(backup: Backup, config: C): Promise<BootstrapState> {
    assert(this.kind.readBackup !== undefined, 'only a kind of node that reads backups is given one');
    return this.kind.readBackup(backup, config, () => this.platform.createId());
  }

  #watchSpace(): WatchedSpace {
    const space = this.platform.watchSpace({
      stateBytes: () => this.#node?.stateBytes ?? null,
      // Ignore errors: a failed storage cannot reclaim space, but the checks for free space must continue.
      reclaim: async () => this.#storage?.reclaim?.().catch(() => undefined),
      onQuota: (quota) => this.#node?.setQuota(quota),
    });
    this.#space = space;
    return space;
  }

  async #stop(): Promise<void> {
    await this.#close();
    this.#claim?.release();
  }

  async #wipe(former: readonly MemberId[]): Promise<void> {
    await this.#close();
    if (this.#identity === null) throw new Error('no member could be claimed.');
    const { clusterId } = this.#identity;
    for (const memberId of former) {
      const release = await this.platform.acquireLock(memberLock(clusterId, memberId), FORMER_LOCK_MS);
      if (release !== null) await this.platform.deleteMember({ clusterId, memberId }).finally(release);
    }
    await this.platform.deleteMember(this.#identity);
    await this.kind.wipe?.(this.#identity);
    this.#claim?.release();
  }

  /** Closes the node. It first waits for a pending start, which could otherwise open resources after the close. */
  async #close(): Promise<void> {
    await this.#starting?.catch(() => undefined); // The page that called `start` gets the error.
    this.#space?.close();
    // If the node did not start, its storage may still be open, which would block the member's next reader.
    await (this.#node ?? this.#storage)?.close();
  }

  // ── Reports to the page ───────────────────────────────────────────────────────────────────────

  #notify(notice: NodeNotice): void {
    this.#notices.push(notice);
    this.#scheduleReport();
  }

  #scheduleReport(): void {
    const urgentStatusKey = this.#node?.urgentStatusKey ?? '';
    if (urgentStatusKey !== this.#urgentStatusKey) this.#reportIn(0);
    else if (this.#reporting === null)
      this.#reportIn(this.isPageVisible ? REPORT_PERIOD_MS : HIDDEN_PERIOD_MS);
    this.#urgentStatusKey = urgentStatusKey;
  }

  #reportIn(delayMs: number): void {
    this.#reporting?.();
    this.#reporting = this.platform.clock.after(delayMs, () => {
      this.#reporting = null;
      this.#report();
    });
  }

  #report(): void {
    const status = this.status();
    if (status === null) return;
    const statusKey = JSON.stringify(this.kind.statusKey(status, this.isPageVisible));
    const isNews = this.#notices.length > 0 || statusKey !== this.#statusKey;
    if (!isNews) return;
    this.#statusKey = statusKey;
    const notices = this.#notices;
    this.#notices = [];
    this.#ports?.reports.postMessage(this.#numbered(status, notices));
  }

  #numbered(status: S | null, notices: readonly NodeNotice[]): NodeReport<S> | null {
    this.#reports += 1;
    return status && { number: this.#reports, status, notices };
  }
}

/** The status fields whose changes must be reported to every page, even a hidden one. */
export function statusKeyOf(status: NodeStatus): unknown[] {
  const { name, role, term, leader, hasQuorum, members, paused, removed, stoppedReason } = status;
  const { level, joinRefusal, isFull, parent, counters, room, fullMembers, arriving, usesFallback } = status;
  const links = status.links.map(({ link, memberId }) => [link, memberId]);
  const urgentStatusKey = [
    name,
    role,
    term,
    leader,
    hasQuorum,
    members,
    links,
    paused,
    removed,
    stoppedReason,
  ];
  return [
    ...urgentStatusKey,
    level,
    joinRefusal,
    isFull,
    parent,
    counters,
    room,
    fullMembers,
    arriving,
    usesFallback,
  ];
}
