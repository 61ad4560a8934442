import { transfer, wrap, type Remote } from 'comlink';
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

/** The options that the supervisor gives to each run of a node. */
export interface RunOptions {
  readonly keys: ClusterKeys;
  /** The member that this tab ran before. */
  readonly preferredMember: string | null;
  /** The key of `tabStorage` that names that member. Absent: the run is not the tab's own. */
  readonly memoryKey?: TabKey;
  /** Run only the preferred member. */
  readonly isSameMember: boolean;
  /** Run none of these stored members, which the cluster has removed. */
  readonly removedMembers?: readonly string[];
  /** The run stands in for a closed tab. It takes the preferred member only if that is free now. */
  readonly isStandIn?: true;
  /** Create the cluster: this member is its first voter. */
  readonly bootstrap: boolean;
  /** The initial state of a new cluster. Null: it is empty. */
  readonly initialState: StartOptions['initialState'];
  /** A leader is known for the first time in this run: the cluster exists. */
  onJoined(): void;
  /** The cluster removed the member before this run, or while its tab slept. */
  onObsolete(): void;
  /** The node has stopped. Returns whether it restarts, and the reason to show. */
  onStopped(stop: NodeStop): StopView;
}

export interface HandleOptions<C extends NodeConfig> extends RunOptions {
  readonly platform: Platform;
  readonly config: C;
  readonly network: PageNetworkOptions;
  readonly features?: LinkFeatures;
  /** Despite `isSameMember`, run another member if the preferred one was removed or runs in another tab. */
  readonly isReplaceable?: boolean;
  onChange(): void;
  onNotice(notice: NodeNotice): void;
  /** Receives topic messages. Absent if the run is not the tab's own, as with a stand-in. */
  onTopic?(page: string, message: TopicMessage): void;
  /** The page has greeted over a new path. */
  onGreeted?(page: string): void;
}

/** Why a node has stopped. */
export interface NodeStop {
  readonly reason: string;
  /** The reason is transient: starting the node again loses nothing, and may help. */
  readonly canRestart: boolean;
  /** The cause has been resolved, so the restart count is reset. */
  readonly isResolved?: true;
  /** The disk is full. `watched`: the worker reports when there is space. `unwatched`: only a restart can tell. */
  readonly fullDisk?: 'watched' | 'unwatched';
  readonly advice: StopAdvice;
}

/** What the page shows about a node that has stopped. */
export interface StopView {
  readonly reason: string;
  /** Another run of the member begins by itself. */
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

/** If the worker is busy for longer, the page keeps its last report. */
const REFRESH_TIMEOUT_MS = 1000;
const END_TIMEOUT_MS = 5000;
/** A large state takes a while to copy. */
export const COPY_TIMEOUT_MS = 30_000;
/** How long a node may take to release its keys and locks. */
const LEAVE_TIMEOUT_MS = 500;

/**
 * One run of this tab's member, from the claim of its storage to its end: the worker with the node, and the mesh of
 * connections to other tabs. A restart ends one run and begins another. An extension has its own types for the status
 * (`S`), the configuration (`C`) and the calls of its worker (`A`).
 */
export class NodeHandle<
  S extends NodeStatus = NodeStatus,
  C extends NodeConfig = NodeConfig,
  A extends NodeApi<S, C> = NodeApi<S, C>,
> {
  readonly operations: OperationCalls;
  readonly connections: Connections;
  /** The extension's handler for messages between pages. If null, pages exchange only connection messages. */
  protected readonly messages: PageMessages | null = null;
  readonly #api: Remote<NodeApi<S, C>>;
  readonly #reports: MessagePort;
  readonly #worker: NodeWorker['worker'];
  #memberId: string | null = null;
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
      this.terminate(); // otherwise it might keep lock and database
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
    this.#api = this.operations.guard(wrap<NodeApi<S, C>>(worker));
    const reports = platform.createChannel();
    this.#reports = reports.port1;
    reports.port1.onmessage = ({ data }: MessageEvent<NodeReport<S>>) => this.#onReport(data);
    const handed = ({ port2 }: MessageChannel): MessagePort => transfer(port2, [port2]);
    this.#api.connect(handed(links), handed(operations), handed(reports)).catch(nullIfGone);
  }

  /** Calls reject with `NodeGone` once this run is over. */
  get node(): Remote<A> {
    return this.#api as unknown as Remote<A>;
  }

  /** The node's newest report, with what other pages say of its members. Null: it has not started yet. */
  get status(): S | null {
    return this.#status;
  }

  /** The member that the worker has claimed. */
  get memberId(): string | null {
    return this.#memberId;
  }

  /** Where the member is stored. Null: its node has not started. */
  get storageKind(): NodeConfig['storage']['kind'] | null {
    return this.#started?.outcome === 'started' ? this.#started.storage : null;
  }

  /** The browser had no stored member of this cluster before this run. */
  get isFirstStored(): boolean {
    return this.#started?.outcome === 'started' && this.#started.isFirstStored === true;
  }

  /** The node could not start, because the backup for its cluster cannot be restored. */
  get hasBadBackup(): boolean {
    return this.#started?.outcome === 'bad-backup';
  }

  get stoppedReason(): string | null {
    return this.#stop?.reason ?? null;
  }

  /** Null: the node runs, or its reason to stop has no code. */
  get stopCode(): StopCode | null {
    return this.#stopCode;
  }

  /** The advice that goes with `stoppedReason`. */
  get stopAdvice(): StopAdvice['code'] | undefined {
    return this.#stop?.advice;
  }

  /** The node has stopped, and another run begins by itself. */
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

  /** The times that the tab's timeouts are based on. An extension can adapt them to the network. */
  get timing(): NetworkTiming {
    return DEFAULT_TIMING;
  }

  /** False: the worker is gone, or has failed. */
  get hasNode(): boolean {
    return !this.operations.hasEnded;
  }

  /** Resolves with the member's id once the node runs. Null: it cannot run, or its run ended before. */
  async start(): Promise<string | null> {
    try {
      return await this.#startNode();
    } catch (error) {
      if (error instanceof NodeGone) return null;
      // Expected failures come as values. This is a bug, and the user must be told.
      this.stop({
        reason: `The node could not start: ${messageOf(error)}`,
        canRestart: false,
        advice: adviceOfError(error),
      });
      return null;
    }
  }

  /**
   * Connections are set up while the storage is read. They wait at the worker's port until its node runs. If that takes
   * longer than a `Remote` waits, they are redialed.
   */
  async #startNode(): Promise<string | null> {
    const { keys, config, preferredMember, isSameMember, removedMembers, bootstrap, initialState } =
      this.options;
    // A stand-in often finds its member taken, and then needs no socket.
    if (!this.options.isStandIn) this.connections.openSocket();
    const claiming = this.#api
      .claim({
        clusterId: keys.clusterId,
        preferredMember,
        isSameMember,
        isStandIn: this.options.isStandIn ?? false,
        ...(removedMembers && { removedMembers }),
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
    const [memberId, started] = await Promise.all([
      claiming,
      this.#api.start({ bootstrap, initialState, config, shownIndex: this.shownIndex() }),
    ]);
    this.#started = started;
    if (started.outcome === 'started') return memberId;
    if (started.outcome === 'stopped') this.#stopCode = started.code ?? null;
    this.#onNodeStopped(started.reason, 'canRestart' in started && started.canRestart);
    return null;
  }

  /** Local reads wait until the node has applied this index. */
  protected shownIndex(): number {
    return 0;
  }

  /** The links that the node's guard has closed to messages. */
  protected apartLinks(): readonly string[] {
    return [];
  }

  /** This member's data, for a new cluster. Null: it has none, or its node does not respond. */
  async bootstrapState(): Promise<BootstrapState | null> {
    return this.within(COPY_TIMEOUT_MS, this.#api.bootstrapState().catch(nullIfGone));
  }

  get signaling(): SignalingState {
    return this.connections.signaling;
  }

  peers(): PeerView[] {
    return this.mesh?.peers() ?? [];
  }

  /** Null: this run has no connections now. */
  get mesh(): PageMesh | null {
    return this.connections.mesh;
  }

  /** Requests the node's status, without waiting for its next report. False: the node has not responded. */
  async refresh(): Promise<boolean> {
    if (this.stoppedReason !== null) return false;
    const report = await this.within(REFRESH_TIMEOUT_MS, this.#api.report().catch(nullIfGone));
    if (report !== null) this.#onReport(report);
    return report !== null;
  }

  /** The node's response, or null after a timeout. */
  async within<T>(timeoutMs: number, response: Promise<T>): Promise<T | null> {
    return new Promise((resolve, reject) => {
      const cancel = this.options.platform.clock.after(timeoutMs, () => resolve(null));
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

  /** The node accepts no more calls, and releases this tab's locks and ephemeral keys. */
  protected async giveUpLease(): Promise<void> {
    const { isRunning } = this;
    this.abortLocks();
    // If this fails, the other tabs only wait longer.
    if (isRunning)
      await this.within(2 * LEAVE_TIMEOUT_MS, this.operations.call({ method: 'leave' }, LEAVE_TIMEOUT_MS));
  }

  /** The page aborts the signals of its locks now, before any other tab can get them. */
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

  /** A deliberately paused node is not restarted, because that would resume it. */
  #onNodeStopped(reason: string, canRestart: boolean, isPaused = false): void {
    this.stop({
      reason,
      canRestart: canRestart && !isPaused,
      advice: adviceOfStop(this.#stopCode, canRestart),
      ...(this.#stopCode === 'no-space' && {
        fullDisk: this.status?.room === 'short' ? 'watched' : 'unwatched',
      }),
    });
  }

  /** A node that stopped on a full disk restarts once there is space. */
  #startWithSpace(): void {
    this.#stop = null;
    this.stop({ reason: 'The browser has space again.', canRestart: true, isResolved: true, advice: RELOAD });
  }

  protected onChange(): void {
    this.options.onChange();
  }

  /** A member without a link to this one counts as reachable if a reachable member can reach it. */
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
    // The page has stopped the node itself, so the user needs no message.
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
