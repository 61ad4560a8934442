import { transfer, type Remote } from 'comlink';
import { afterTimeout, type Timeout } from '../../shared/base/deadline.ts';
import { STORAGE_KEYS, type TabKey } from '../../shared/base/storage-keys.ts';
import { type NodeConfig, NODE_DEFAULTS } from '../../shared/config/node-config.ts';
import { messageOf } from '../../core/common/error-text.ts';
import type {
  NodeApi,
  NodeNotice,
  NodeStatus,
  NodeReport,
  StartOptions,
  StartResult,
} from '../../node/contract/contract.ts';
import type { BootstrapState } from '../../node/replica/bootstrap-state.ts';
import type { StopCode } from '../../node/driver/stop-code.ts';
import type { PeerView } from '../mesh/mesh.ts';
import type { TopicMessage } from '../mesh/messages/messages.ts';
import type { ClusterKeys } from '../net/secret.ts';
import type { SignalingState } from '../net/signaling-client.ts';
import { Connections, type PageMessages, type PageNetworkOptions } from './connections.ts';
import { adviceOfError, adviceOfStop, RELOAD, type StopAdvice } from './stop-advice.ts';
import type { NodeWorker, PageMesh, Platform } from './platform.ts';
import { NodeGone, nullIfGone, OperationCalls } from './operation-calls.ts';
import type { LinkFeatures } from './worker-links.ts';
import { wrapWorker } from './wrap-worker.ts';

/** The options that the supervisor gives to each run of a node. */
export interface RunOptions {
  readonly keys: ClusterKeys;
  /** The member that this tab ran before. */
  readonly preferredMember: string | null;
  /** The `tabStorage` key that stores this tab's member id. Absent for additional runs, such as stand-ins. */
  readonly memoryKey?: TabKey;
  /** If true, the worker may run only `preferredMember`. */
  readonly isSameMember: boolean;
  /** The stored members that the worker must not run, because the cluster has removed them. */
  readonly removedMembers?: readonly string[];
  /** The stored members that the worker must not run, because their replicas are corrupt. */
  readonly unreadableMembers?: readonly string[];
  /** True if this run stands in for a closed tab. It starts only if no other worker is running `preferredMember`. */
  readonly isStandIn?: true;
  /** True if this run creates the cluster, with its member as the first voter. */
  readonly bootstrap: boolean;
  /** The initial state of a new cluster, or null to start empty. */
  readonly initialState: StartOptions['initialState'];
  /** Called when this run first learns of a leader, which confirms that the cluster exists. */
  onJoined(): void;
  /** Called if the cluster removed the member before this run, or while its tab slept. */
  onObsolete(): void;
  /** Called when the node stops. Returns whether it will restart, and the reason to show to the user. */
  onStopped(stop: NodeStop): StopView;
}

export interface HandleOptions<C extends NodeConfig> extends RunOptions {
  readonly platform: Platform;
  readonly config: C;
  readonly network: PageNetworkOptions;
  readonly features?: LinkFeatures;
  /**
   * If true, the worker ignores `isSameMember` when the preferred member was removed or is running in another tab. The
   * lab leaves this off and stops instead, because its user follows members by name.
   */
  readonly isReplaceable?: boolean;
  onChange(): void;
  onNotice(notice: NodeNotice): void;
  /** Receives topic messages. Absent if the run is not the tab's own, as with a stand-in. */
  onTopic?(page: string, message: TopicMessage): void;
  /** Called when another page's greeting arrives on a new path. */
  onGreeted?(page: string): void;
}

/** Why a node has stopped. */
export interface NodeStop {
  readonly reason: string;
  /** True if the cause may be temporary, so that restarting the node is safe and may help. */
  readonly canRestart: boolean;
  /** True if the cause has been resolved, so the restart count is reset. */
  readonly isResolved?: true;
  /**
   * Set if the disk is full. With `watched`, the worker reports when space becomes available. With `unwatched`, the
   * page must restart the node to find out.
   */
  readonly fullDisk?: 'watched' | 'unwatched';
  /**
   * Set if the member's replica is corrupt. The value says whether this run has created the replica (`new`), or found it
   * in the browser (`stored`).
   */
  readonly corruptReplica?: 'new' | 'stored';
  readonly advice: StopAdvice;
}

/** The description of a stopped node that the page shows to the user. */
export interface StopView {
  readonly reason: string;
  /** True if the node will restart automatically. */
  readonly isRestarting: boolean;
}

export interface NetworkTiming {
  readonly roundTripMs: number;
  /** The shortest election timeout. */
  readonly electionTimeoutMs: number;
}

export const DEFAULT_TIMING: NetworkTiming = {
  roundTripMs: 0,
  electionTimeoutMs: NODE_DEFAULTS.timing.electionTimeoutMs[0],
};

/** How long `refresh` waits for the worker. After a timeout, the page keeps the previous status. */
const REFRESH_TIMEOUT_MS = 1000;
const END_TIMEOUT_MS = 5000;
/** The timeout for copying the member's data from the worker. It is long because the data may be large. */
export const COPY_TIMEOUT_MS = 30_000;
/** How long a node may take to release its keys and locks. */
const LEAVE_TIMEOUT_MS = 500;

/**
 * The page's handle for one run of a node. It owns the node's worker and the mesh of connections to other tabs. Each
 * restart creates a new handle. Subclasses supply their own types for the status (`S`), the configuration (`C`) and the
 * worker's API (`A`).
 */
export class NodeHandle<
  S extends NodeStatus = NodeStatus,
  C extends NodeConfig = NodeConfig,
  A extends NodeApi<S, C> = NodeApi<S, C>,
> {
  readonly operations: OperationCalls;
  readonly connections: Connections;
  /** The subclass's handler for messages between pages, or null if it adds no message types. */
  protected readonly messages: PageMessages | null = null;
  readonly #api: Remote<NodeApi<S, C>>;
  readonly #reports: MessagePort;
  readonly #worker: NodeWorker['worker'];
  #memberId: string | null = null;
  #claiming: Promise<string | null> | null = null;
  #started: StartResult | null = null;
  #stop: (StopView & { readonly advice?: StopAdvice['code'] }) | null = null;
  #stopCode: StopCode | null = null;
  #status: S | null = null;
  #reported: S | null = null;
  #reportNumber = 0;
  #hasFollowed = false;
  #hasLed = false;
  #isEnding = false;

  constructor(protected readonly options: HandleOptions<C>) {
    const { platform } = options;
    const { worker, failure } = platform.startWorker();
    this.#worker = worker;
    void failure.then(({ reason, advice }) => {
      this.terminate(); // Release the Web Lock and database that the worker may still hold.
      this.stop({ reason: `The node’s worker has failed: ${reason}`, canRestart: true, advice });
    });
    const links = platform.createChannel();
    this.connections = new Connections(links.port1, {
      ...options,
      status: () => this.status,
      apartLinks: () => this.apartLinks(),
      hasNode: () => this.hasNode,
      messages: () => this.messages,
      onReach: () => this.#noteReach(),
      onChange: () => this.onChange(),
    });
    const operations = platform.createChannel();
    this.operations = new OperationCalls(operations.port1, platform.clock);
    this.#api = this.operations.guard(wrapWorker<NodeApi<S, C>>(worker));
    const reports = platform.createChannel();
    this.#reports = reports.port1;
    reports.port1.onmessage = ({ data }: MessageEvent<NodeReport<S>>) => this.#onReport(data);
    const handed = ({ port2 }: MessageChannel): MessagePort => transfer(port2, [port2]);
    this.#api.connect(handed(links), handed(operations), handed(reports)).catch(nullIfGone);
  }

  /** The worker's API. Its calls reject with `NodeGone` once this run has ended. */
  get node(): Remote<A> {
    return this.#api as unknown as Remote<A>;
  }

  /**
   * The node's latest status, or null before its first report. Members that are reachable only through other nodes are
   * marked as reachable too.
   */
  get status(): S | null {
    return this.#status;
  }

  /** The id of the member that the worker runs, or null until the worker has acquired one. */
  get memberId(): string | null {
    return this.#memberId;
  }

  /** The kind of storage that holds the member's data, or null if the node has not started. */
  get storageKind(): NodeConfig['storage']['kind'] | null {
    return this.#started?.outcome === 'started' ? this.#started.storage : null;
  }

  /** True if the browser had no stored member of this cluster before this run. */
  get isFirstStored(): boolean {
    return this.#started?.outcome === 'started' && this.#started.isFirstStored === true;
  }

  /** True if this run has created its member, instead of claiming a stored one. */
  get isNewMember(): boolean {
    return this.#started !== null && 'isNew' in this.#started;
  }

  /** The stored members that this run has skipped, because their replicas are corrupt. */
  get unreadableMembers(): readonly string[] {
    return this.options.unreadableMembers ?? [];
  }

  /** True if the node could not start because the backup could not be restored. */
  get hasBadBackup(): boolean {
    return this.#started?.outcome === 'bad-backup';
  }

  get stoppedReason(): string | null {
    return this.#stop?.reason ?? null;
  }

  /** The code for why the node stopped. Null if it has not stopped, or if the reason has no code. */
  get stopCode(): StopCode | null {
    return this.#stopCode;
  }

  /** The advice that goes with `stoppedReason`. */
  get stopAdvice(): StopAdvice['code'] | undefined {
    return this.#stop?.advice;
  }

  /** True if the node has stopped and will restart automatically. */
  get isRestarting(): boolean {
    return this.#stop?.isRestarting ?? false;
  }

  /** Whether the node accepts calls. */
  get isRunning(): boolean {
    return this.status !== null && this.stoppedReason === null && !this.#isEnding;
  }

  /** Whether the tab may use the node for its reads, writes and locks. */
  get servesData(): boolean {
    return this.isRunning;
  }

  /** The timing values from which the tab derives its timeouts. A subclass can override them with measured values. */
  get timing(): NetworkTiming {
    return DEFAULT_TIMING;
  }

  /** True until the worker has been terminated or has failed. */
  get hasNode(): boolean {
    return !this.operations.hasEnded;
  }

  /** Starts the node, and resolves with its member id. Resolves with null if the start fails or the run ends first. */
  async start(): Promise<string | null> {
    try {
      return await this.#startNode();
    } catch (error) {
      if (error instanceof NodeGone) return null;
      // The worker returns expected failures as results, so this exception is unexpected. Stop and show it to the user.
      this.stop({
        reason: `The node could not start: ${messageOf(error)}`,
        canRestart: false,
        advice: adviceOfError(error),
      });
      return null;
    }
  }

  /** Locks a member for this run, and resolves with its id, or null. `start` does this too, and reports any failure. */
  claim(): Promise<string | null> {
    const { keys, config, preferredMember, isSameMember, removedMembers = [] } = this.options;
    this.#claiming ??= this.#api
      .claim({
        clusterId: keys.clusterId,
        preferredMember,
        isSameMember,
        isStandIn: this.options.isStandIn ?? false,
        removedMembers: [...removedMembers, ...this.unreadableMembers],
        isReplaceable: this.options.isReplaceable ?? false,
        storage: config.storage.kind,
        lastLeader: this.options.platform.browserStorage.getItem(
          STORAGE_KEYS.preferredMember.key(keys.clusterId),
        ),
      })
      .then((memberId) => {
        this.#memberId = memberId;
        if (memberId !== null) this.connections.open(memberId);
        return memberId;
      });
    return this.#claiming;
  }

  /**
   * Starts the node, and connects to other pages while the worker reads its storage. New links are queued at the
   * worker's port until the node runs. If the worker takes too long to accept a link, `Remote` reconnects.
   */
  async #startNode(): Promise<string | null> {
    const { config, bootstrap, initialState } = this.options;
    // Open the socket early, except for a stand-in, which often ends at once because its member is already running.
    if (!this.options.isStandIn) this.connections.openSocket();
    const [memberId, started] = await Promise.all([
      this.claim(),
      this.#api.start({ bootstrap, initialState, config, ...this.shownData() }),
    ]);
    this.#started = started;
    if (started.outcome === 'started') return memberId;
    if (started.outcome === 'stopped') this.#stopCode = started.code ?? null;
    this.#onNodeStopped(started.reason, 'canRestart' in started && started.canRestart);
    return null;
  }

  /** Describes the data that this tab and its browser have already shown. Local reads never return less. */
  protected shownData(): Pick<StartOptions, 'shownIndex' | 'seenWrites'> {
    return {};
  }

  /** Returns the links that the node has blocked because the peer's replica has diverged from its own. */
  protected apartLinks(): readonly string[] {
    return [];
  }

  /** Copies this member's data to initialize a new cluster. Resolves with null if there is no data or no response. */
  async bootstrapState(): Promise<BootstrapState | null> {
    return this.within(COPY_TIMEOUT_MS, this.#api.bootstrapState().catch(nullIfGone));
  }

  get signaling(): SignalingState {
    return this.connections.signaling;
  }

  peers(): PeerView[] {
    return this.mesh?.peers() ?? [];
  }

  /** This run's mesh, or null if it is not open. */
  get mesh(): PageMesh | null {
    return this.connections.mesh;
  }

  /**
   * Fetches the node's status without waiting for its next report. Resolves with false if it is stopped or
   * unresponsive.
   */
  async refresh(): Promise<boolean> {
    if (this.stoppedReason !== null) return false;
    const report = await this.within(REFRESH_TIMEOUT_MS, this.#api.report().catch(nullIfGone));
    if (report !== null) this.#onReport(report);
    return report !== null;
  }

  /** Resolves with the result of `response`, or with null after the timeout. */
  async within<T>(timeout: Timeout, response: Promise<T>): Promise<T | null> {
    return new Promise((resolve, reject) => {
      const cancel = afterTimeout(this.options.platform.clock, timeout, () => resolve(null));
      void response.then(resolve, reject).finally(cancel);
    });
  }

  /**
   * Ends the member's run. `wipe` also permanently deletes its storage and that of `formerMembers`. Returns null on
   * success, or the reason for the failure. A hung worker still releases its lock and database, but wipes nothing.
   */
  async end(wipe: boolean, formerMembers: readonly string[] = []): Promise<string | null> {
    await this.giveUpLease();
    this.connections.close();
    if (!this.hasNode && !wipe) return null;
    const ending = (wipe ? this.#api.wipe(formerMembers) : this.#api.stop()).then(() => true);
    try {
      const response = await this.within(END_TIMEOUT_MS, ending);
      return response === null ? 'the node did not answer.' : null;
    } catch (error) {
      return messageOf(error);
    } finally {
      this.terminate();
    }
  }

  /** Stops accepting calls, and asks the node to release this tab's locks and ephemeral keys. */
  protected async giveUpLease(): Promise<void> {
    const { isRunning } = this;
    this.abortLocks();
    // Ignore the result. If the call fails, the locks and keys are still released when the lease expires.
    if (isRunning)
      await this.within(2 * LEAVE_TIMEOUT_MS, this.operations.call({ method: 'leave' }, LEAVE_TIMEOUT_MS));
  }

  /**
   * Marks the run as ending, which makes the page abort its locks' signals before another tab can acquire the locks.
   */
  protected abortLocks(): void {
    this.#isEnding = true;
    this.onChange();
  }

  /** Kills the node's worker, whatever it is doing. Its lock and its database become free. */
  terminate(): void {
    this.#worker.terminate();
    this.#reports.close();
    this.operations.close();
    this.connections.links.close();
  }

  /** Call this when the node cannot continue. It records the reason, and disconnects from the other tabs. */
  stop(stop: NodeStop): void {
    if (this.stoppedReason !== null) return;
    this.#stop = { ...this.options.onStopped(stop), advice: stop.advice.code };
    this.connections.close();
    this.onChange();
  }

  /** Shows the node as stopped, but keeps the page connected and does not involve the supervisor. */
  protected markStopped(reason: string): void {
    this.#stop = { reason, isRestarting: this.isRestarting };
  }

  /**
   * Handles a stop that the worker has reported. A deliberately paused node is not restarted, because that would resume
   * it.
   */
  #onNodeStopped(reason: string, canRestart: boolean, isPaused = false): void {
    this.stop({
      ...(this.#stopCode === 'corrupt' && { corruptReplica: this.isNewMember ? 'new' : 'stored' }),
      reason,
      canRestart: canRestart && !isPaused,
      advice: adviceOfStop(this.#stopCode, canRestart),
      ...(this.#stopCode === 'no-space' && {
        fullDisk: this.status?.room === 'short' ? 'watched' : 'unwatched',
      }),
    });
  }

  /** Restarts a node that stopped on a full disk, by reporting the stop to the supervisor again as resolved. */
  #startWithSpace(): void {
    this.#stop = null;
    this.stop({ reason: 'The browser has space again.', canRestart: true, isResolved: true, advice: RELOAD });
  }

  protected onChange(): void {
    this.options.onChange();
  }

  /**
   * Recomputes `#status` from the last report, marking members as reachable if another reachable node can reach them.
   */
  #noteReach(): void {
    const status = this.#reported;
    const { mesh } = this;
    if (status === null) return;
    const members = status.members.map((member) => {
      const reachable = member.reachable || mesh?.isHeardByOthers(member.id) === true;
      return reachable === member.reachable ? member : { ...member, reachable };
    });
    this.#status = { ...status, members };
  }

  /**
   * Applies a report, keeping the newest status. Responses to `refresh` use a different port from the node's own
   * reports, so they can arrive out of order.
   */
  #onReport({ number, status, notices }: NodeReport<S>): void {
    const newest = number > this.#reportNumber ? status : this.#reported;
    this.#reportNumber = Math.max(number, this.#reportNumber);
    this.#onStatus(newest ?? status, notices);
  }

  #onStatus(status: S, notices: readonly NodeNotice[]): void {
    // Ignore the report of a stop that this page requested, so that it is not shown to the user as a failure.
    if (this.#isEnding && status.stoppedReason !== null && !status.removed) return;
    const wasOutOfSpace = this.status?.room === 'short';
    this.#reported = status;
    const { members, isFull, parent, joinRefusal } = status;
    this.mesh?.setMembers(members, { isFull, parent, isRefused: joinRefusal !== null });
    this.#noteReach();
    if (!this.#hasFollowed && status.leader !== null) {
      this.#hasFollowed = true;
      this.options.onJoined();
    }
    if (status.role === 'leader' && !this.#hasLed) {
      this.#hasLed = true;
      this.options.platform.browserStorage.setItem(
        STORAGE_KEYS.preferredMember.key(this.options.keys.clusterId),
        status.memberId,
      );
    }
    if (status.removed && (!this.#hasFollowed || status.removedWhileAway)) this.options.onObsolete();
    if (status.stoppedReason !== null) {
      this.#stopCode = status.stopCode ?? null;
      if (wasOutOfSpace && status.room !== 'short') this.#startWithSpace();
      else this.#onNodeStopped(status.stoppedReason, status.canRestart, status.paused);
    }
    for (const notice of notices) this.options.onNotice(notice);
    this.onChange();
  }
}
