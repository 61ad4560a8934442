import type { LinkEvent, NodeNotice, NodeStatus } from '../../node/contract/contract.ts';
import type { MeshHandlers } from '../mesh/mesh.ts';
import type { TopicMessage } from '../mesh/messages/messages.ts';
import type { KnownPeer } from '../mesh/topology/control-router.ts';
import type { IceServers } from '../webrtc/ice-servers.ts';
import type { ClusterKeys } from '../net/secret.ts';
import type { SignalingState } from '../net/signaling-client.ts';
import type { PageMesh, Platform } from './platform.ts';
import { WorkerLinks, type LinkFeatures } from './worker-links.ts';

/** How the page reaches other pages. */
export interface PageNetworkOptions {
  /** The signaling server's URL. If null, only tabs of this browser can find each other. */
  readonly signalingUrl: string | null;
  readonly reconnectMs: readonly [number, number];
  readonly iceServers: IceServers;
  /** Set to false to disable relaying through the signaling server. */
  readonly relay?: boolean | undefined;
  /** With `relay`, Raft messages pass through the page even if the data channel could be transferred to the worker. */
  readonly channel: 'auto' | 'relay';
}

/** Handles the page-to-page messages that a `NodeHandle` subclass adds, such as the lab's. */
export interface PageMessages {
  /** If true, the node may use a connection only after `onMessage` has approved it by calling `use`. */
  readonly gatesLinks: boolean;
  onOpen(mesh: PageMesh, memberId: string): void;
  onPeers(): void;
  /** Called when a connection to `page` opens, so that the handler can send its initial messages. */
  onConnected(page: string): void;
  onGreeted(page: string, memberId: string): void;
  /**
   * Handles a message, and returns false if its type is unknown. Calling `use` lets the node communicate over the
   * connection that carried the message.
   */
  onMessage(page: string, message: object, use: () => void): boolean;
  onClose(): void;
}

interface ConnectionsDeps {
  readonly platform: Platform;
  readonly features?: LinkFeatures;
  readonly keys: ClusterKeys;
  readonly network: PageNetworkOptions;
  status(): NodeStatus | null;
  apartLinks(): readonly string[];
  hasNode(): boolean;
  messages(): PageMessages | null;
  /** Called when the set of pages that this one can reach, directly or through others, may have changed. */
  onReach(): void;
  onChange(): void;
  onNotice(notice: NodeNotice): void;
  onTopic?(page: string, message: TopicMessage): void;
  onGreeted?(page: string): void;
}

/** The signaling socket and the connections to other pages, for one run of a node. */
export class Connections {
  readonly links: WorkerLinks;
  readonly #counters = new Map<string, number>();
  #signaling: SignalingState = { state: 'connecting', detail: null };
  #lastSignaling: Exclude<SignalingState['state'], 'connecting'> = 'none';
  /** The signaling socket that `openSocket` opened in advance for the mesh. */
  #socket: WebSocket | undefined;
  #mesh: PageMesh | null = null;
  #knownPeers: readonly KnownPeer[] | undefined;
  #isClosed = false;

  /** `port` carries link commands to the worker, and link events back. */
  constructor(
    port: MessagePort,
    private readonly deps: ConnectionsDeps,
  ) {
    port.onmessage = ({ data }: MessageEvent<LinkEvent>) => this.#mesh?.onLink(data);
    this.links = new WorkerLinks(port, {
      features: deps.features,
      mayTransfer: deps.network.channel === 'auto',
      isGated: () => deps.messages()?.gatesLinks === true,
      hasNode: () => deps.hasNode(),
      createChannel: () => deps.platform.createChannel(),
    });
  }

  /** The mesh, or null before `open` and after `close`. */
  get mesh(): PageMesh | null {
    return this.#mesh;
  }

  get signaling(): SignalingState {
    return this.#signaling;
  }

  /** How many inputs this page has rejected, by kind. */
  get counters(): ReadonlyMap<string, number> {
    return this.#counters;
  }

  /**
   * Whether this node has stopped exchanging messages with the node of `page`, because their replicas have diverged.
   */
  isApart(page: string): boolean {
    return this.pagesOf(this.deps.apartLinks()).includes(page);
  }

  /** The pages at the other ends of the node's links. */
  pagesOf(links: readonly string[]): string[] {
    return links.flatMap((link) => this.#mesh?.pageOf(link) ?? []);
  }

  /** Connects to the signaling server early, while the worker is still choosing and locking a member to run. */
  openSocket(): void {
    const { platform, network } = this.deps;
    if (network.signalingUrl === null) return;
    try {
      this.#socket = platform.openSocket(network.signalingUrl);
    } catch {
      // Ignore the error here. The mesh will try to open the socket again, and will report the failure.
    }
  }

  /** Connects to the other pages. Does nothing after `close`. */
  open(memberId: string): void {
    if (this.#isClosed) return;
    const { keys, network, platform } = this.deps;
    const { signalingUrl, reconnectMs, iceServers, relay } = network;
    const servers = { iceServers: iceServers.list, renewer: iceServers };
    const hasLargeState = (): boolean =>
      (this.deps.status()?.stateBytes ?? 0) > platform.limits.largeStateBytes;
    this.#mesh = platform.openMesh(
      { keys, memberId, ...servers, signalingUrl, reconnectMs, relay, socket: this.#socket, hasLargeState },
      this.links.host,
      this.#handlers(),
    );
    if (signalingUrl === null) this.#signaling = { state: 'none' };
    this.deps.messages()?.onOpen(this.#mesh, memberId);
  }

  /** Closes all connections, and reconnects with `id` as the member id. Use this only when no node is running. */
  reopen(id: string): void {
    this.close();
    this.#isClosed = false;
    this.#socket = undefined;
    this.open(id);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.deps.messages()?.onClose();
    if (this.#mesh === null) this.#socket?.close();
    this.#mesh?.close();
    this.#mesh = null;
  }

  /** Counts a rejected input, and tells the user about the first of each kind. */
  onRejected(what: string, reason: string): void {
    const counter = `refused-${what}`;
    const count = (this.#counters.get(counter) ?? 0) + 1;
    this.#counters.set(counter, count);
    const verb = what.startsWith('relay-') ? 'Slowed down' : 'Refused';
    if (count === 1) this.deps.onNotice({ level: 'warning', text: `${verb} (${what}): ${reason}.` });
    this.deps.onChange();
  }

  #handlers(): MeshHandlers {
    const { deps } = this;
    const messages = deps.messages();
    return {
      onChange: () => {
        const knownPeers = this.#mesh?.knownPeers();
        if (knownPeers !== this.#knownPeers) deps.onReach();
        this.#knownPeers = knownPeers;
        messages?.onPeers();
        deps.onChange();
      },
      onSignaling: (state) => this.#onSignaling(state),
      onConnected: (page) => messages?.onConnected(page),
      onGreeted: (page, member) => {
        messages?.onGreeted(page, member);
        deps.onGreeted?.(page);
      },
      onMessage: (page, message, link) =>
        messages?.onMessage(page, message, () => link !== null && this.links.use(link)) ?? false,
      onTopic: (page, message) => {
        if (!this.isApart(page)) deps.onTopic?.(page, message);
      },
      onRejected: (what, reason) => this.onRejected(what, reason),
    };
  }

  #onSignaling(state: SignalingState): void {
    const before = this.#lastSignaling;
    this.#signaling = state;
    // Skip `connecting`, so that a notice is still shown if that state comes between `connected` and `lost`.
    if (state.state !== 'connecting') this.#lastSignaling = state.state;
    if (state.state === 'lost' && before === 'connected') {
      this.deps.onNotice({ level: 'warning', text: `The signaling server is lost: ${state.detail}.` });
    }
    if (state.state === 'connected' && before === 'lost') {
      this.deps.onNotice({ level: 'info', text: 'The signaling server is back.' });
    }
    this.deps.onChange();
  }
}
