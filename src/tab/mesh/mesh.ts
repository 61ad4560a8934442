import { messageOf } from '../../core/common/error-text.ts';
import { createId } from '../../shared/base/base64url.ts';
import type { IceServers } from '../webrtc/ice-servers.ts';
import { Connection } from '../webrtc/connection.ts';
import { LocalNetwork } from './paths/local-network.ts';
import type { MeshWeb } from '../webrtc/mesh-web.ts';
import {
  isTopicMessage,
  MAX_KNOWN_PAGES,
  MAX_PAGES,
  parseSignal,
  type ControlMessage,
  type MeshMessage,
  type SignalMessage,
  type TopicMessage,
} from './messages/messages.ts';
import { Neighbourhood } from './topology/neighbourhood.ts';
import { LastWords } from './remote/last-words.ts';
import { Remote } from './remote/remote.ts';
import type { LinkHost, LinkState, RemoteContext } from './remote/remote-context.ts';
import { seal, unseal, type ClusterKeys } from '../net/secret.ts';
import { SignalingClient, type SignalingState } from '../net/signaling-client.ts';
import { ControlRouter, type KnownPeer } from './topology/control-router.ts';
import type { KnownMember, ObserverPlace } from './topology/topology.ts';

export interface MeshOptions {
  readonly keys: ClusterKeys;
  readonly memberId: string;
  readonly iceServers: RTCIceServer[];
  /** Renews `iceServers` before their credentials expire. Omit it if they never expire. */
  readonly renewer?: Pick<IceServers, 'isFresh' | 'renew' | 'offer'>;
  /** The signaling server's URL. If null, only tabs of this browser can find each other. */
  readonly signalingUrl: string | null;
  readonly reconnectMs: readonly [number, number];
  /** Set to false to disable relaying through the signaling server. */
  readonly relay?: boolean | undefined;
  /** A socket to `signalingUrl` that was opened in advance. The mesh owns it. */
  readonly socket?: WebSocket | undefined;
  /**
   * Whether the cluster's data is so large that the mesh should wait briefly for WebRTC before using the relay.
   * Default: false.
   */
  readonly hasLargeState?: () => boolean;
  /** This page's id. Defaults to a random id. */
  readonly page?: string;
  /** Selects the pages to connect to. By default, the mesh connects to the pages that its member needs. */
  readonly isWanted?: (page: string) => boolean;
}

export interface MeshHandlers {
  onChange(): void;
  onSignaling(state: SignalingState): void;
  /** Called when a connection to `page` opens, so that the handler can send its initial messages. */
  onConnected(page: string): void;
  /** Called when `page` sends its greeting, the first message on every connection, which names the member it runs. */
  onGreeted?(page: string, memberId: string): void;
  /**
   * Handles a message that is not about connections, and returns false if its type is unknown. `link` identifies the
   * connection that carried it, and is null if a third page or the server forwarded it.
   */
  onMessage?(page: string, message: object, link: string | null): boolean;
  onTopic?(page: string, message: TopicMessage): void;
  /** Reports a rejected message or another connection problem. `what` is the category under which it is counted. */
  onRejected(what: string, reason: string): void;
}

export interface PeerView {
  readonly page: string;
  readonly memberId: string | null;
  readonly state: 'connecting' | 'connected' | 'failed';
  /** True if the page was refused, because it runs an unsupported release. Its `state` stays `failed`. */
  readonly isTooOld: boolean;
  /** How many attempts to connect have failed in a row. */
  readonly failures: number;
  readonly expectsPath: Remote['expectsPath'];
  readonly link: Remote['link'];
  /** True if the other page is known to be in the same browser as this one. */
  readonly isLocal: boolean;
  /** The browser's local network permission. Null if it has not affected this connection. */
  readonly permission: PermissionState | null;
  /** The ICE diagnostics, or null if no WebRTC attempt has produced any. */
  readonly ice: Remote['ice'];
}

/**
 * At most this many connections are set up at once. The others wait, so that many tabs that arrive together do not
 * stall this one.
 */
const MAX_TRYING = 8;

/**
 * The time allowed for a page to join the signaling room. Other tabs may learn of it earlier, but the server drops
 * signals for it until it has joined.
 */
const JOINING_MS = 1000;

/** All connections of this page to the other tabs of its cluster. */
export class Mesh {
  /** This page's id. Every page has a new one, while a member keeps its id across reloads. */
  readonly self: string;
  readonly #remotes = new Map<string, Remote>();
  /** The pages that the signaling server lists in this room. The server relays signals only to these. */
  readonly #listed = new Set<string>();
  /** The open pages of this browser. */
  readonly #here = new Set<string>();
  /** Pages that have said goodbye. The mesh does not reconnect to them, even if the server or other tabs list them. */
  readonly #dismissed = new Set<string>();
  /** Pages that were disconnected because another page announced that it runs the same member. */
  readonly #superseded = new Set<string>();
  readonly #router: ControlRouter;
  readonly #neighbourhood: Neighbourhood;
  /** Connections that are being set up with pairing codes, and are not open yet. */
  readonly #carried = new Set<Connection>();
  /** The connection to the signaling server, or null if no server is configured. */
  readonly #signaling: SignalingClient | null;
  readonly #local: LocalNetwork;
  readonly #lastWords: LastWords;
  readonly #context: RemoteContext;
  #signalingState: SignalingState = { state: 'connecting', detail: null };
  /** Promise chains that keep outgoing and incoming signals in order during asynchronous encryption and decryption. */
  #sealing = Promise.resolve();
  #unsealing = Promise.resolve();
  /** Cancels the grace period in which other pages may still be reconnecting to the server. Undefined outside it. */
  #cancelRejoining: (() => void) | undefined;
  #rejoiningEndsAt = -Infinity;
  /** True if this page has failed to reach the signaling server since it last joined the room. */
  #hasLostServer = false;
  #isDirectBlocked: (page: string) => boolean = () => false;
  #isClosed = false;
  readonly #stopListening: () => void;

  constructor(
    private readonly web: MeshWeb,
    private readonly options: MeshOptions,
    host: LinkHost,
    private readonly handlers: MeshHandlers,
  ) {
    this.self = options.page ?? createId(web.crypto);
    this.#router = new ControlRouter(this.self, {
      clock: web.clock,
      remote: (page) => this.#remotes.get(page),
      connected: () => this.#connected(),
      needs: (page) => this.#needs(page),
      hears: (memberId) => this.#neighbourhood.hears(memberId),
      onMessage: (page, message) => this.#onForwarded(page, message),
    });
    this.#neighbourhood = new Neighbourhood(
      this.self,
      { memberId: options.memberId, isSmall: options.isWanted !== undefined },
      {
        clock: web.clock,
        remotes: () => this.#remotes.values(),
        memberOf: (page) => this.#router.memberOf(page),
        isAnnounced: () => this.#signalingState.state === 'connected',
      },
    );
    this.#local = new LocalNetwork(web, options.keys.clusterId, this.self, {
      onHere: (page) => this.#onHere(page),
      onOpen: (page, link) => this.#remotes.get(page)?.onLocalOpen(link),
      onControl: (page, link, text) => this.#remotes.get(page)?.onLocalControl(link, text),
      onClose: (page, link) => this.#remotes.get(page)?.onLink(link, 'closed'),
      onRejected: () => handlers.onRejected('local', 'a message within this browser does not parse'),
    });
    this.#lastWords = new LastWords({
      keys: options.keys,
      self: this.self,
      relay: (page, payload) => this.#signaling?.relay(page, payload),
    });
    this.#context = {
      web,
      self: this.self,
      memberId: options.memberId,
      keys: options.keys,
      iceServers: options.iceServers,
      host,
      local: this.#local,
      signalPath: (page) => this.#signalPath(page),
      mayUseWebRtc: (page) => web.hasWebRtc() && !this.#isDirectBlocked(page),
      hasRelay: (page) => 'hasRelay' in this.#signalingState && this.#listed.has(page),
      hasLargeState: () => options.hasLargeState?.() === true,
      needs: (page) => this.#needs(page),
      sendSignal: (page, message) => this.#sendSignal(page, message),
      sendCircuit: (page, payload) => this.#signaling?.sendCircuit(page, payload),
      onControl: (page, message) => this.#onControl(page, message),
      onOther: (page, message, link) => {
        if (handlers.onMessage?.(page, message, link) !== true)
          this.send(page, { type: 'unknown', what: String(message.type).slice(0, 32) });
        handlers.onChange();
      },
      onRejected: (what, reason) => handlers.onRejected(what, reason),
      onConnected: (page) => {
        const remote = this.#remotes.get(page);
        if (remote !== undefined) this.#lastWords.prepare(remote);
        handlers.onConnected(page);
      },
      onDisturbed: () => this.#signaling?.check(),
      onLost: (page) => this.#onLost(page),
      onChange: () => {
        this.#router.onConnections();
        handlers.onChange();
      },
    };
    this.#signaling = this.#openSignaling();
    this.#stopListening = web.listen('online', () => {
      for (const remote of this.#remotes.values()) remote.onOnline();
    });
  }

  /** The pages that this page is connected to or needs a connection to. */
  peers(): PeerView[] {
    const remotes = [...this.#remotes.values()];
    return remotes
      .filter(({ isConnected, page }) => isConnected || this.#needs(page))
      .map((remote) => ({
        page: remote.page,
        memberId: remote.memberId,
        state: remote.isConnected ? 'connected' : remote.hasFailed ? 'failed' : 'connecting',
        isTooOld: remote.isTooOld,
        failures: remote.failures,
        expectsPath: remote.expectsPath,
        link: remote.link,
        isLocal: remote.isLocal,
        permission: remote.permission,
        ice: remote.ice,
      }));
  }

  /**
   * Sends plain data with a `type`, possibly through a third page in a large cluster. Returns false if it was not sent.
   */
  send(page: string, message: object): boolean {
    const remote = this.#remotes.get(page);
    if (remote?.memberId === null && isTopicMessage(message) && message.lossy && this.#needs(page)) {
      remote.sendWhenGreeted(message);
      return true;
    }
    if (remote?.isConnected !== true) return this.#router.forward(page, message);
    return (!isTopicMessage(message) || remote.memberId !== null) && remote.send(message);
  }

  /** Whether `page` has sent this page a greeting that was accepted. */
  hasGreeted(page: string): boolean {
    return typeof this.#remotes.get(page)?.memberId === 'string';
  }

  /** Closes the connection to a page that has left, and prevents reconnecting to it. */
  dismiss(page: string): void {
    if (this.#dismissed.size >= MAX_KNOWN_PAGES) this.#dismissed.clear();
    this.#dismissed.add(page);
    const remote = this.#remotes.get(page);
    if (remote !== undefined) this.#forget(remote);
  }

  /** Prepares the message that `leaveRoom` sends to each connected page, through the signaling server. */
  setLastWords(message: Record<string, unknown>): void {
    this.#lastWords.set(message, this.#remotes.values());
  }

  /** Disables WebRTC with the pages for which `isBlocked` returns true. Apps use this in their tests. */
  blockDirect(isBlocked: (page: string) => boolean): void {
    this.#isDirectBlocked = isBlocked;
    for (const remote of [...this.#remotes.values()]) remote.review();
  }

  /**
   * Leaves the signaling room, so that new tabs no longer find this page. Circuits close, but other paths stay open.
   */
  leaveRoom(): void {
    for (const remote of [...this.#remotes.values()]) this.#lastWords.say(remote);
    this.#signaling?.close();
  }

  /** Calls back once a page of this browser has closed its mesh, or has crashed. */
  whenGone(page: string, callback: () => void): void {
    if (!this.#isClosed) this.#local.onGone(page, callback);
  }

  /**
   * Returns the member id of each page that the signaling server lists, or null for a page whose member is unknown. An
   * extra null is appended while other pages may still be reconnecting to the server.
   */
  listedMembers(): (string | null)[] {
    const members = [...this.#listed]
      .filter((page) => this.#remotes.has(page))
      .map((page) => this.#router.memberOf(page));
    return this.#cancelRejoining === undefined ? members : [...members, null];
  }

  /** Calls back once `listedMembers` is known to be current, or this page is known to have no signaling server. */
  confirmList(callback: () => void): void {
    if (this.#signaling === null) callback();
    else this.#signaling.confirm(callback);
  }

  /** Whether the page is open in this browser or listed by the signaling server, even if it has been dismissed. */
  isPresent(page: string): boolean {
    return this.#here.has(page) || (this.#signalingState.state === 'connected' && this.#listed.has(page));
  }

  /** Returns the page at the other end of a link, or undefined if the link has closed. */
  pageOf(link: string): string | undefined {
    return this.#connected().find((remote) => remote.hasLink(link))?.page;
  }

  /** The pages that have an open control channel. */
  connectedPages(): string[] {
    return this.#connected().map(({ page }) => page);
  }

  #connected(): Remote[] {
    return [...this.#remotes.values()].filter((remote) => remote.isConnected);
  }

  /** Returns all pages that `send` can reach, directly or through a third page. */
  knownPeers(): readonly KnownPeer[] {
    return this.#router.knownPeers();
  }

  /** Sets the members, as this tab's node reports them. */
  setMembers(members: readonly KnownMember[], place: ObserverPlace): void {
    if (this.#neighbourhood.setMembers(members, place)) this.#router.update();
  }

  /**
   * Whether the member is reachable through another node. Always false if this page needs a direct connection to it.
   */
  isHeardByOthers(memberId: string): boolean {
    return this.#router.isHeardByOthers(memberId);
  }

  /** Handles the worker's report about a link. */
  onLink({ type, link }: { readonly type: LinkState; readonly link: string }): void {
    for (const remote of this.#remotes.values()) remote.onLink(link, type);
    for (const connection of this.#carried) {
      if (connection.link !== link) continue;
      if (type === 'taken') connection.isTaken = true;
      if (type === 'closed') connection.close();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#stopListening();
    this.#cancelRejoining?.();
    this.#neighbourhood.close();
    this.#router.close();
    this.#signaling?.close();
    for (const connection of this.#carried) connection.close();
    for (const remote of this.#remotes.values()) remote.close();
    this.#remotes.clear();
    this.#local.close();
  }

  // ── Connections without signaling ─────────────────────────────────────────────────────────────

  /**
   * Creates a connection whose signals the user copies to another device. Once it opens, `adopt` adds it to the mesh.
   * If it closes first, `giveUp` releases its link.
   */
  createCarried(initiator: boolean, carriedWithinMs: number): Connection {
    if (this.#isClosed) throw new Error('This tab has left its cluster.');
    const { web, iceServers, host } = this.#context;
    const { addChannel } = host;
    const link = createId(web.crypto);
    const connection = new Connection({ web, link, initiator, iceServers, addChannel, carriedWithinMs });
    this.#carried.add(connection);
    return connection;
  }

  adopt(page: string, connection: Connection): void {
    const remote = this.#remote(page);
    if (remote === null) {
      connection.close();
      return;
    }
    this.#carried.delete(connection);
    remote.adopt(connection);
  }

  giveUp(connection: Connection): void {
    if (this.#carried.delete(connection)) this.#context.host.removeLink(connection.link);
  }

  #openSignaling(): SignalingClient | null {
    const { signalingUrl, reconnectMs, keys, relay = true, renewer, socket } = this.options;
    if (signalingUrl === null) {
      this.#signalingState = { state: 'none' };
      return null;
    }
    const options = { url: signalingUrl, room: keys.clusterId, peer: this.self, reconnectMs, relay, socket };
    return new SignalingClient(this.web, options, {
      onState: (state) => {
        this.#signalingState = state;
        if (state.state === 'lost') this.#hasLostServer = true;
        // A page that loaded while the server was down has never been listed, so `#onPeers` cannot miss it.
        if (state.state === 'connected' && this.#hasLostServer) this.#awaitRejoining(0);
        for (const page of this.#listed) this.#endCircuit(page);
        this.handlers.onSignaling(state);
      },
      onPeers: (pages, hangMs) => this.#onPeers(pages, hangMs),
      onPeerJoined: (page) => this.#onListed(page),
      onPeerLeft: (page) => this.#onUnlisted(page),
      onRelayed: (page, payload) => this.#onRelayed(page, payload),
      onCircuit: (page, payload) => this.#remotes.get(page)?.onCircuit(payload),
      onIceServers: (servers) => {
        try {
          renewer?.offer(servers);
        } catch (error) {
          this.handlers.onRejected('signaling', `the server’s ${messageOf(error)}`);
        }
      },
      onRejected: (code, reason) => {
        // Report each relay rate limit under its own code, so that it gets a separate counter and warning.
        if (code !== 'no-such-peer')
          this.handlers.onRejected(code.startsWith('relay-') ? code : 'signaling', reason);
      },
    });
  }

  // ── Pages of the cluster ──────────────────────────────────────────────────────────────────────

  #remote(page: string): Remote | null {
    const known = this.#remotes.get(page);
    if (known !== undefined) return known;
    if (page === this.self || this.#isClosed || this.#dismissed.has(page)) return null;
    if (this.options.isWanted?.(page) === false) return null;
    // With `isWanted`, this page connects to every page that it tracks, so the limit is lower.
    const limit = this.options.isWanted === undefined ? MAX_KNOWN_PAGES : MAX_PAGES;
    if (this.#remotes.size >= limit) {
      this.handlers.onRejected('signaling', `more than ${limit} tabs`);
      return null;
    }
    const remote = new Remote(page, this.#context);
    this.#remotes.set(page, remote);
    return remote;
  }

  #onPeers(pages: readonly string[], hangMs: number): void {
    const missing = [...this.#listed].filter((page) => !pages.includes(page));
    if (missing.length > 0 || hangMs > 0) this.#awaitRejoining(hangMs);
    this.#hasLostServer = false;
    for (const page of missing) this.#onUnlisted(page);
    for (const page of pages) this.#onListed(page);
  }

  /**
   * Starts a grace period for pages that are missing from the server's list. After a server restart, they may still be
   * open, and waiting for an attempt that hangs for `hangMs` and then for their reconnect delay. A grace period is never
   * shortened.
   */
  #awaitRejoining(hangMs: number): void {
    const { clock } = this.web;
    const graceMs = hangMs + this.options.reconnectMs[1] + JOINING_MS;
    if (clock.now() + graceMs < this.#rejoiningEndsAt) return;
    this.#rejoiningEndsAt = clock.now() + graceMs;
    this.#cancelRejoining?.();
    this.#cancelRejoining = clock.after(graceMs, () => {
      this.#cancelRejoining = undefined;
      this.handlers.onChange();
    });
  }

  #onListed(page: string): void {
    if (this.#dismissed.has(page)) this.#listed.add(page);
    this.#onAttendanceChange(page);
    const remote = this.#remote(page);
    if (remote === null) return;
    this.#endCircuit(page);
    this.#listed.add(page);
    this.#neighbourhood.reach(remote);
    this.handlers.onChange();
  }

  #onUnlisted(page: string): void {
    this.#listed.delete(page);
    this.#endCircuit(page);
    // Probe the link, because the tab may have crashed. An idle node would not notice until its next periodic ping.
    const link = this.#remotes.get(page)?.link;
    if (link) this.#context.host.probeLink(link.id);
    this.#forgetIfGone(page);
    this.#onAttendanceChange(page);
  }

  /** Calls `onChange` when a dismissed page appears or leaves, because such a page has no connection to trigger it. */
  #onAttendanceChange(page: string): void {
    if (this.#dismissed.has(page) && !this.#isClosed) this.handlers.onChange();
  }

  /** Closes the circuit to a page. Called when either page loses its signaling socket. */
  #endCircuit(page: string): void {
    this.#remotes.get(page)?.onCircuit(new Uint8Array());
  }

  #onHere(page: string): void {
    const remote = this.#remote(page);
    if (remote === null || remote.isLocal) return;
    remote.onHere();
    this.#here.add(page);
    // Watch the page's Web Lock, which is released as soon as the page is gone. ICE would take half a minute to notice.
    this.#local.onGone(page, () => {
      this.#here.delete(page);
      // Look up the `Remote` again, because it may have been dropped and recreated in the meantime.
      this.#forget(this.#remotes.get(page) ?? remote);
      this.#onAttendanceChange(page);
    });
    if (!this.#listed.has(page) && !remote.isConnected) this.#neighbourhood.reach(remote, this.#joiningMs);
  }

  get #joiningMs(): number {
    return this.#signalingState.state === 'connected' ? JOINING_MS : 0;
  }

  #onLost(page: string): void {
    if (this.#isClosed) return;
    this.#neighbourhood.forget(page);
    this.#router.onLost(page);
    // Forget the pages that were known only through the lost page.
    for (const known of [...this.#remotes.keys()]) this.#forgetIfGone(known);
    this.#neighbourhood.review();
  }

  /**
   * Forgets a page that has left: neither the server, nor this browser, nor another page lists it, and no connection
   * to it is open.
   */
  #forgetIfGone(page: string): void {
    const remote = this.#remotes.get(page);
    if (remote === undefined || this.#listed.has(page) || remote.isLocal || remote.isConnected) return;
    if (this.#router.introductions.introducersOf(page).length === 0) this.#forget(remote);
  }

  #needs(page: string): boolean {
    return this.#neighbourhood.needs(page, this.#remotes.get(page)?.isConnected === true);
  }

  #onIntroduced(newPages: readonly string[]): void {
    for (const page of newPages) {
      const isKnown = this.#remotes.has(page);
      const remote = this.#remote(page);
      if (remote !== null && (!isKnown || remote.hasFailed))
        this.#neighbourhood.reach(remote, this.#joiningMs);
    }
    for (const page of [...this.#remotes.keys()]) this.#forgetIfGone(page);
    this.#neighbourhood.review();
    this.handlers.onChange();
  }

  #forget(remote: Remote): void {
    this.#remotes.delete(remote.page);
    remote.close();
    this.#onLost(remote.page);
    this.handlers.onChange();
  }

  // ── Signals ───────────────────────────────────────────────────────────────────────────────────

  /** The connected pages, without those that seem to be cut off. */
  #heardPages(): string[] {
    return this.connectedPages().filter((page) => this.#remotes.get(page)?.isDoubted === false);
  }

  /**
   * Returns the pages that could relay a signal to `page`: those known to be connected to it or, if there are none, all
   * responsive pages.
   */
  #relays(page: string): string[] {
    const heard = this.#heardPages().filter((other) => other !== page);
    const introducers = this.#router.introductions
      .introducersOf(page)
      .filter((other) => heard.includes(other));
    return introducers.length > 0 ? introducers : heard;
  }

  #signalPath(page: string): 'server' | 'tabs' | 'pending' | 'none' {
    const { renewer } = this.options;
    if (renewer?.isFresh === false) {
      void renewer.renew();
      return 'pending';
    }
    const trying = [...this.#remotes.values()].filter((remote) => remote.page !== page && remote.isTrying);
    if (trying.length >= MAX_TRYING) return 'pending';
    const { state } = this.#signalingState;
    if (state === 'connected' && this.#listed.has(page)) return 'server';
    if (this.#relays(page).length > 0) return 'tabs';
    return state === 'connecting' ? 'pending' : 'none';
  }

  #sendSignal(page: string, message: SignalMessage): void {
    const envelope = { from: this.self, to: page };
    this.#sealing = this.#next(this.#sealing, async () => {
      const payload = await seal(this.options.keys, envelope, message);
      if (this.#listed.has(page) && this.#signaling?.relay(page, payload) === true) return;
      // Send the signal through another tab. That tab may be unable to reach `page`, so choose randomly: a retry
      // is then likely to use a different tab.
      const relays = this.#relays(page);
      const [random = 0] = this.web.crypto.getRandomValues(new Uint8Array(1));
      const relay = relays[random % relays.length];
      if (relay !== undefined) this.send(relay, { type: 'relay', ...envelope, payload });
    });
  }

  #onRelayed(from: string, payload: string): void {
    this.#unsealing = this.#next(this.#unsealing, async () => {
      const message = parseSignal(await unseal(this.options.keys, { from, to: this.self }, payload));
      await this.options.renewer?.renew(); // Answering the signal may need fresh ICE servers.
      if (message === null) this.handlers.onRejected('signal', `a signal from ${from} is forged or damaged`);
      else if (message.type !== 'last-words') this.#remote(from)?.onSignal(message);
      else if (!this.#isClosed) this.#onForwarded(from, message.message);
    });
  }

  /** Runs `work` after `before`. A failure is reported and does not stop the queue. */
  async #next(before: Promise<void>, work: () => Promise<void>): Promise<void> {
    await before;
    await work().catch((error: unknown) => this.handlers.onRejected('signal', messageOf(error)));
  }

  #onControl(page: string, message: MeshMessage): void {
    switch (message.type) {
      case 'relay':
        this.#onRelay(page, message);
        return;
      case 'pages':
        // A buffered list can follow its sender's goodbye. Nothing would withdraw it, so its pages would be dialed for ever.
        if (this.#remotes.has(page)) this.#onIntroduced(this.#router.onPages(page, message));
        return;
      case 'forward':
        this.#router.onForward(page, message);
        return;
      case 'probe':
        this.send(page, { type: 'echo' });
        return;
      case 'topic':
        this.handlers.onTopic?.(page, message);
        return;
      case 'spare':
        this.#neighbourhood.onSpare(page, message.isSpare);
        return;
      case 'unknown': {
        const why = `another tab runs an older release, which does not know “${message.what}”; reload that tab`;
        this.handlers.onRejected('release', why);
        return;
      }
      case 'hello':
        this.#hangUpOlder(page, message.memberId);
        this.#neighbourhood.forget(page);
        this.#router.onGreeted(page);
        this.#neighbourhood.review();
        this.handlers.onGreeted?.(page, message.memberId);
        this.handlers.onChange();
    }
  }

  #onForwarded(page: string, message: object): void {
    if (isTopicMessage(message)) {
      this.#onControl(page, message);
      return;
    }
    this.handlers.onMessage?.(page, message, null);
    this.handlers.onChange();
  }

  /**
   * Disconnects other pages that run `memberId`, because a member's previous page has usually closed when a new one
   * appears. Each page is disconnected only once: if it reconnects, it runs a duplicate of the member and is kept.
   */
  #hangUpOlder(page: string, memberId: string): void {
    if (this.#superseded.has(page)) return;
    if (this.#superseded.size >= MAX_KNOWN_PAGES) this.#superseded.clear();
    for (const remote of this.#remotes.values()) {
      if (remote.page === page || remote.memberId !== memberId || this.#superseded.has(remote.page)) continue;
      this.#superseded.add(remote.page);
      this.#forget(remote);
    }
  }

  /**
   * Handles a signal addressed to this page, or passes it on. Only signals that come directly from their original
   * sender are passed on, so that each crosses at most one intermediate page.
   */
  #onRelay(page: string, message: Extract<ControlMessage, { type: 'relay' }>): void {
    if (message.to === this.self) this.#onRelayed(message.from, message.payload);
    else if (message.from === page) this.#remotes.get(message.to)?.send(message);
  }
}
