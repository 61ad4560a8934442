import { transfer, wrap, type Remote } from 'comlink';
import { STORAGE_KEYS, type TabKey } from '../../base/storage-keys.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { messageOf } from '../../core/common/error-text.ts';
import type {
  LinkCommand,
  LinkEvent,
  NodeApi,
  NodeNotice,
  NodeStatus,
  NodeReport,
  StartOptions,
} from '../../node/contract/contract.ts';
import type { BootstrapState } from '../../node/replica/bootstrap-state.ts';
import type { StopCode } from '../../runtime/driver/stop-code.ts';
import { relay as relayChannel } from '../../transport/port.ts';
import type { IceServers } from '../net/ice-servers.ts';
import type { PeerView } from '../mesh/mesh.ts';
import type { TopicMessage } from '../mesh/messages/messages.ts';
import { WITHOUT_NODE, type LinkHost } from '../mesh/remote/remote-context.ts';
import type { ClusterKeys } from '../net/secret.ts';
import type { KnownPeer } from '../mesh/topology/control-router.ts';
import type { SignalingState } from '../net/signaling-client.ts';
import { RELOAD, type NodeWorker, type PageMesh, type Platform } from './platform.ts';
import { NodeGone, nullIfGone, OperationCalls } from './operation-calls.ts';

/** How the page reaches other pages. */
export interface PageNetworkOptions {
  /** Null: only tabs of this browser find each other. */
  readonly signalingUrl: string | null;
  readonly reconnectMs: readonly [number, number];
  readonly iceServers: IceServers;
  /** False: no path goes through the signaling server. */
  readonly relay?: boolean | undefined;
  /** `relay`: consensus traffic crosses the page even where its channel could be transferred to the worker. */
  readonly channel: 'auto' | 'relay';
}

/** The options that the supervisor gives to each run of a node. */
export interface RunOptions {
  readonly keys: ClusterKeys;
  /** The member that this tab ran before. */
  readonly preferredMember: string | null;
  /** The key of `tabStorage` that names that member. Absent: the run is not the tab's own. */
  readonly memoryKey?: TabKey;
  /** Run no other member than the preferred one. */
  readonly isSameMember: boolean;
  /** The run stands in for a closed tab. It takes the preferred member only if that is free now. */
  readonly isStandIn?: true;
  /** Found the cluster: this member is its first voter. */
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
  onChange(): void;
  onNotice(notice: NodeNotice): void;
  /** Absent: the run is not the tab's own. */
  onTopic?(page: string, message: TopicMessage): void;
  /** The page has greeted over a new path. */
  onGreeted?(page: string): void;
}

/** Why a node has stopped. */
export interface NodeStop {
  readonly reason: string;
  /** The reason is transient: starting the node again loses nothing, and may help. */
  readonly canRestart: boolean;
  /** The reason has passed, so earlier attempts to restart do not count. */
  readonly isResolved?: true;
  /** What the user can do if the node does not start again by itself. Empty: `reason` says it. */
  readonly advice: string;
}

/** What the page shows about a node that has stopped. */
export interface StopView {
  readonly reason: string;
  /** Another run of the member begins by itself. */
  readonly isRestarting: boolean;
}

/** Handles the messages that an extension sends between pages. */
export interface PageMessages {
  /** The nodes use a connection only after `use` was called for it. */
  readonly gatesLinks: boolean;
  onOpen(mesh: PageMesh, memberId: string): void;
  onPeers(): void;
  /** A connection to the page has opened: the handler sends what that page should know. */
  onConnected(page: string): void;
  onGreeted(page: string, memberId: string): void;
  /**
   * Returns false for a message of unknown type. `use` lets the nodes communicate over the connection that carried it.
   */
  onMessage(page: string, message: object, use: () => void): boolean;
  onClose(): void;
}

/** If the worker is busy for longer, the page keeps its last report. */
const REFRESH_TIMEOUT_MS = 1000;
const END_TIMEOUT_MS = 5000;
/** A large state takes a while to copy. */
const COPY_TIMEOUT_MS = 30_000;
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
  /** The node's newest report, with what other pages say of its members. Null: it has not started yet. */
  status: S | null = null;
  signaling: SignalingState = { state: 'connecting', detail: null };
  #lastSignaling: Exclude<SignalingState['state'], 'connecting'> = 'none';
  stoppedReason: string | null = null;
  /** Null: the node runs, or its reason to stop has no code. */
  stopCode: StopCode | null = null;
  /** The node has stopped, and another run begins by itself. */
  isRestarting = false;
  /** The node could not start, because the backup for its cluster cannot be restored. */
  hasBadBackup = false;
  /** How many inputs this page has rejected, by kind. */
  readonly counters = new Map<string, number>();
  readonly operations: OperationCalls;
  /** The member that the worker has claimed. */
  memberId: string | null = null;
  /** Where the member is stored. Null: its node has not started. */
  storageKind: NodeConfig['storage']['kind'] | null = null;
  /** As in `StartResult`. */
  isFirstStored = false;
  readonly #api: Remote<NodeApi<S, C>>;
  readonly #links: MessagePort;
  readonly #reports: MessagePort;
  readonly #worker: NodeWorker['worker'];
  /** An extension sets this before the start. Null: pages exchange only what their connections need. */
  protected messages: PageMessages | null = null;
  /** As in `StartOptions`. An extension sets this before the start. */
  protected shownIndex = 0;
  #reported: S | null = null;
  #reportNumber = 0;
  /** The pages that were known when `status` was made. */
  #knownPeers: readonly KnownPeer[] = [];
  #hasFollowed = false;
  #hasLed = false;
  #isEnding = false;
  /** The mesh must no longer be opened. */
  #isClosed = false;
  #mesh: PageMesh | null = null;
  /** The socket that the mesh will use. It opens while the worker starts. */
  #socket: WebSocket | undefined;

  constructor(protected readonly options: HandleOptions<C>) {
    const { platform } = options;
    const { worker, failure } = platform.startWorker();
    this.#worker = worker;
    void failure.then(({ reason, advice }) => {
      this.terminate(); // otherwise it might keep lock and database
      this.stop({ reason: `The node’s worker has failed: ${reason}`, canRestart: true, advice });
    });
    const links = platform.createChannel();
    this.#links = links.port1;
    links.port1.onmessage = ({ data }: MessageEvent<LinkEvent>) => this.#mesh?.onLink(data);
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

  /** Whether the node accepts calls. */
  get isRunning(): boolean {
    return this.status !== null && this.stoppedReason === null && !this.#isEnding;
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
      this.stop({ reason: `The node could not start: ${messageOf(error)}`, canRestart: false, advice: '' });
      return null;
    }
  }

  /**
   * Connections are set up while the storage is read. They wait at the worker's port until its node runs. If that takes
   * longer than a `Remote` waits, they are dialled anew.
   */
  async #startNode(): Promise<string | null> {
    const { keys, config, preferredMember, isSameMember, bootstrap, initialState } = this.options;
    this.#openSocket();
    const claiming = this.#api
      .claim({
        clusterId: keys.clusterId,
        preferredMember,
        isSameMember,
        isStandIn: this.options.isStandIn ?? false,
        isReplaceable: config.voting !== undefined,
        storage: config.storage.kind,
        lastLeader: this.options.platform.browserStorage.getItem(
          STORAGE_KEYS.preferredMember.key(keys.clusterId),
        ),
      })
      .then((memberId) => {
        this.memberId = memberId;
        if (memberId !== null && !this.#isClosed) this.#openMesh(memberId);
        return memberId;
      });
    const [memberId, started] = await Promise.all([
      claiming,
      this.#api.start({ bootstrap, initialState, config, shownIndex: this.shownIndex }),
    ]);
    if (started.outcome === 'started') {
      this.storageKind = started.storage;
      this.isFirstStored = started.isFirstStored === true;
      return memberId;
    }
    this.hasBadBackup = started.outcome === 'bad-backup';
    if (started.outcome === 'stopped') this.stopCode = started.code ?? null;
    this.#onNodeStopped(started.reason, 'canRestart' in started && started.canRestart);
    return null;
  }

  /** This member's data, for a new cluster. Null: it has none, or its node does not respond. */
  async bootstrapState(): Promise<BootstrapState | null> {
    return this.within(COPY_TIMEOUT_MS, this.#api.bootstrapState().catch(nullIfGone));
  }

  /** All that this member stores, for another member. Null: it offers nothing, or its node does not respond. */
  async logCopy(): Promise<Uint8Array | null> {
    return this.within(COPY_TIMEOUT_MS, this.#api.logCopy().catch(nullIfGone));
  }

  /** Whether the page's node and this one exchange no messages, because their copies differ. */
  isApart(page: string): boolean {
    const apart = this.status?.copies?.apart;
    return apart !== undefined && this.pagesOf(apart).includes(page);
  }

  /** The pages at the other ends of the node's links. */
  pagesOf(links: readonly string[]): string[] {
    return links.flatMap((link) => this.#mesh?.pageOf(link) ?? []);
  }

  peers(): PeerView[] {
    return this.#mesh?.peers() ?? [];
  }

  /** Null: this run has no connections now. */
  get mesh(): PageMesh | null {
    return this.#mesh;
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
   * Ends the member's run; with `wipe`, its storage is deleted for good. Null: done. Otherwise, why its worker did not
   * do it. A worker that hangs still releases its lock and its database, but wipes nothing.
   */
  async end(wipe: boolean): Promise<string | null> {
    await this.giveUpLease();
    this.closeMesh();
    if (!this.hasNode && !wipe) return null;
    const ending = (wipe ? this.#api.wipe() : this.#api.stop()).then(() => true);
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
    this.#links.close();
  }

  /** Call this when the node cannot continue. It records the reason, and disconnects from the other tabs. */
  stop(stop: NodeStop): void {
    if (this.stoppedReason !== null) return;
    const { reason, isRestarting } = this.options.onStopped(stop);
    this.stoppedReason = reason;
    this.isRestarting = isRestarting;
    this.closeMesh();
    this.onChange();
  }

  /** A node that was paused on purpose would run again, so it stays stopped. */
  #onNodeStopped(reason: string, canRestart: boolean, isPaused = false): void {
    this.stop({ reason, canRestart: canRestart && !isPaused, advice: canRestart ? RELOAD : '' });
  }

  /** A node that stopped on a full disk restarts once there is space. */
  #startWithSpace(): void {
    this.stoppedReason = null;
    this.stop({ reason: 'The browser has space again.', canRestart: true, isResolved: true, advice: RELOAD });
  }

  closeMesh(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.messages?.onClose();
    if (this.#mesh === null) this.#socket?.close();
    this.#mesh?.close();
    this.#mesh = null;
  }

  /** Connects to the other pages anew, under another id. Only for a run without a node. */
  protected reopenMesh(id: string): void {
    this.closeMesh();
    this.#isClosed = false;
    this.#socket = undefined;
    this.#openMesh(id);
  }

  /** Counts a rejected input, and tells the user about the first of each kind. */
  onRejected(what: string, reason: string): void {
    const counter = `refused-${what}`;
    const count = (this.counters.get(counter) ?? 0) + 1;
    this.counters.set(counter, count);
    const verb = what.startsWith('relay-') ? 'Slowed down' : 'Refused';
    if (count === 1) this.options.onNotice({ level: 'warning', text: `${verb} (${what}): ${reason}.` });
    this.onChange();
  }

  protected onChange(): void {
    this.options.onChange();
  }

  /** A member without a link to this one counts as reachable if a reachable member hears it. */
  #noteReach(): void {
    const status = this.#reported;
    const mesh = this.#mesh;
    if (status === null) return;
    this.#knownPeers = mesh?.knownPeers() ?? [];
    const members = status.members.map((member) => {
      const reachable = member.reachable || mesh?.isHeardByOthers(member.id) === true;
      return reachable === member.reachable ? member : { ...member, reachable };
    });
    this.status = { ...status, members };
  }

  /** The response to `refresh` and the node's own reports have different ports, so either may overtake the other. */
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
    this.#mesh?.setMembers(members, { isFull, parent, isRefused: joinRefusal !== null });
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
      this.stopCode = status.stopCode ?? null;
      if (wasOutOfSpace && status.room !== 'short') this.#startWithSpace();
      else this.#onNodeStopped(status.stoppedReason, status.canRestart, status.paused);
    }
    for (const notice of notices) this.options.onNotice(notice);
    this.onChange();
  }

  // ── Connections ───────────────────────────────────────────────────────────────────────────────

  #openSocket(): void {
    const { platform, network, isStandIn } = this.options;
    // A stand-in often finds its member taken.
    if (network.signalingUrl === null || isStandIn) return;
    try {
      this.#socket = platform.openSocket(network.signalingUrl);
    } catch {
      // The mesh tries again, and reports the error.
    }
  }

  #openMesh(memberId: string): void {
    const { keys, network, platform } = this.options;
    const { signalingUrl, reconnectMs, iceServers, relay } = network;
    const servers = { iceServers: iceServers.list, renewer: iceServers };
    const hasLargeState = (): boolean => (this.status?.stateBytes ?? 0) > platform.limits.largeStateBytes;
    const mesh = platform.openMesh(
      { keys, memberId, ...servers, signalingUrl, reconnectMs, relay, socket: this.#socket, hasLargeState },
      this.#linkHost(),
      {
        onChange: () => {
          if (mesh.knownPeers() !== this.#knownPeers) this.#noteReach();
          this.messages?.onPeers();
          this.onChange();
        },
        onSignaling: (state) => this.#onSignaling(state),
        onConnected: (page) => this.messages?.onConnected(page),
        onGreeted: (page, member) => {
          this.messages?.onGreeted(page, member);
          this.options.onGreeted?.(page);
        },
        onMessage: (page, message, link) =>
          this.messages?.onMessage(page, message, () => link !== null && this.#use(link)) ?? false,
        onTopic: (page, message) => {
          if (!this.isApart(page)) this.options.onTopic?.(page, message);
        },
        onRejected: (what, reason) => this.onRejected(what, reason),
      },
    );
    if (signalingUrl === null) this.signaling = { state: 'none' };
    this.#mesh = mesh;
    this.messages?.onOpen(mesh, memberId);
  }

  #linkHost(): LinkHost {
    return {
      comparesCopies: this.options.config.voting !== undefined,
      canRest: this.options.config.voting !== undefined,
      addChannel: (link, channel) => this.#addChannel(link, channel),
      addPort: (link) => (this.hasNode ? this.#addPort(link) : null),
      addLocal: (link, self, page) => this.#add({ type: 'add-local', link, self, page }),
      removeLink: (link) => this.command({ type: 'remove', link }),
      setCapabilities: (link, reads) => this.command({ type: 'reads', link, reads }),
      probeLink: (link) => this.command({ type: 'probe', link }),
    };
  }

  /** The worker owns the channel where the browser can transfer it. Elsewhere the page relays its frames. */
  #addChannel(link: string, channel: RTCDataChannel): 'worker' | 'relay' | null {
    if (!this.hasNode) return WITHOUT_NODE.addChannel(link, channel);
    if (this.options.network.channel === 'auto') {
      try {
        this.#add({ type: 'add', link, carrier: channel }, [channel]);
        return 'worker';
      } catch (error) {
        if (!(error instanceof DOMException && error.name === 'DataCloneError')) throw error;
      }
    }
    relayChannel(channel, this.#addPort(link));
    return 'relay';
  }

  #addPort(link: string): MessagePort {
    const { port1, port2 } = this.options.platform.createChannel();
    this.#add({ type: 'add', link, carrier: port2 }, [port2]);
    return port1;
  }

  #add(command: LinkCommand & { readonly link: string }, transferred: Transferable[] = []): void {
    this.command(command, transferred);
    if (this.messages?.gatesLinks !== true) this.#use(command.link);
  }

  #use(link: string): void {
    this.command({ type: 'use', link });
  }

  protected command(command: LinkCommand, transferred: Transferable[] = []): void {
    this.#links.postMessage(command, transferred);
  }

  #onSignaling(state: SignalingState): void {
    const before = this.#lastSignaling;
    this.signaling = state;
    // During a switch between two servers, the state is `connecting`.
    if (state.state !== 'connecting') this.#lastSignaling = state.state;
    if (state.state === 'lost' && before === 'connected') {
      this.options.onNotice({ level: 'warning', text: `The signaling server is lost: ${state.detail}.` });
    }
    if (state.state === 'connected' && before === 'lost') {
      this.options.onNotice({ level: 'info', text: 'The signaling server is back.' });
    }
    this.onChange();
  }
}
