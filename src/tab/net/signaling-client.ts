import { backoffMs } from '../../shared/base/backoff.ts';
import { readCircuitFrame, writeCircuitFrame } from '../../../signaling/protocol/circuit-frames.ts';
import {
  parseServerMessage,
  type ClientMessage,
  type Ice,
  type RefusalCode,
  type ServerMessage,
} from '../../../signaling/protocol/messages.ts';
import type { Web } from './web.ts';

export interface SignalingClientOptions {
  readonly url: string;
  readonly room: string;
  /** This page's id in the room. Every page has a new one. */
  readonly peer: string;
  /** The shortest and the longest pause before a reconnect. The pause doubles with each failure. */
  readonly reconnectMs: readonly [number, number];
  /** True if this page accepts circuits through the server's relay. */
  readonly relay: boolean;
  /** The key that authorizes this page to join a guests' signaling room as a host, a member that serves them. */
  readonly key?: string | undefined;
  /** A socket to `url` that was opened in advance. The first attempt uses it, unless it has closed. */
  readonly socket?: WebSocket | undefined;
}

export type SignalingState =
  /** No server is configured. */
  | { readonly state: 'none' }
  | { readonly state: 'connecting'; readonly detail: string | null }
  /** The page has joined the room. `hasRelay` is set if both the page and the server have the relay enabled. */
  | { readonly state: 'connected'; readonly hasRelay?: true }
  /**
   * The connection has failed. `refusal` says why the server rejected the join, and is null for other failures.
   * `mayBeSlow` is set until an attempt with the longer timeout has failed too.
   */
  | {
      readonly state: 'lost';
      readonly detail: string;
      readonly refusal: 'full' | 'other' | null;
      readonly mayBeSlow?: true;
    };

export interface SignalingHandlers {
  onState(state: SignalingState): void;
  /**
   * Called with all other pages in the room, each time this page joins it. `hangMs` is how long their attempts to
   * connect may still hang, which is 0 unless the server has been silent since this page last joined.
   */
  onPeers(peers: readonly string[], hangMs: number): void;
  onPeerJoined(peer: string): void;
  onPeerLeft(peer: string): void;
  onRelayed(from: string, payload: string): void;
  onCircuit(from: string, payload: Uint8Array<ArrayBuffer>): void;
  /** The server's STUN and TURN servers. Called before `onPeers`, and again before their credentials expire. */
  onIceServers(servers: RTCIceServer[]): void;
  /** Called when the server sends an invalid message or rejects a request. */
  onRejected(code: RefusalCode | 'unparsable', reason: string): void;
}

/** `WebSocket.OPEN`. The `CLOSING` and `CLOSED` states have higher values. */
const OPEN = 1;

/** The timeout for opening the socket. It applies again to the server's confirmation of the join. */
const JOIN_TIMEOUT_MS = 10_000;
/** The longer timeout used after a socket has failed to open in time. Opening takes three round trips. */
const SLOW_OPEN_MS = 25_000;
/** How often the page pings the server to detect a dead socket, for example after sleep or a network change. */
const PING_PERIOD_MS = 10_000;
const PONG_TIMEOUT_MS = 5000;
/** The ping timeout after a suspected network change. It is short because an unnecessary reconnect is cheap. */
const CHECK_TIMEOUT_MS = 1500;

/** The minimum ping timeout, as a multiple of the last round-trip time. */
const PONG_ROUND_TRIPS = 3;
/**
 * A socket that closes after working for this long is reopened immediately, without reporting `lost`, because proxies
 * may close healthy sockets.
 */
const STABLE_MS = 5000;

/** How long after a server announces its shutdown the page waits for a replacement server before reporting `lost`. */
const HAND_OVER_MS = 10_000;
/** The server keeps the connection open after these refusals, so they are never the reason for a disconnect. */
const ROUTINE_REFUSALS: ReadonlySet<RefusalCode> = new Set([
  'no-such-peer',
  'peer-busy',
  'rate-limited',
  'relay-room-rate',
  'relay-address-rate',
  'relay-server-rate',
]);

/**
 * Keeps this page in its room. It reconnects with backoff whenever the socket closes.
 *
 * The socket can stay in the page, because browsers do not throttle a hidden page's message events.
 */
export class SignalingClient {
  #socket: WebSocket | null = null;
  /** When this page joined the signaling room, or null if it is not in the room. */
  #joinedAt: number | null = null;
  /** When the unanswered join or ping was sent. */
  #askedAt: number | null = null;
  #roundTripMs = 0;
  #isClosed = false;
  #retries = 0;
  #cancelTimer: (() => void) | null = null;
  #lastRejection: string | null = null;
  /** The reason why the server rejected the join on the latest socket, or null. */
  #rejection: 'full' | 'other' | null = null;
  #handOverUntilMs = -Infinity;
  #openTimeoutMs = JOIN_TIMEOUT_MS;
  /**
   * True if anything has arrived since the last ping. That shows the socket is alive even if the pong is queued behind
   * guests' frames.
   */
  #hasHeard = false;
  /** True if opening a socket, joining or a ping has timed out since this page last joined the room. */
  #hasTimedOut = false;
  /** The callback of the pending `confirm`. */
  #onConfirmed: (() => void) | null = null;
  readonly #stopListening: () => void;

  constructor(
    private readonly web: Web,
    private readonly options: SignalingClientOptions,
    private readonly handlers: SignalingHandlers,
  ) {
    this.#stopListening = web.listen('online', () => this.check());
    const { socket } = options;
    if (socket !== undefined && socket.readyState <= OPEN) this.#use(socket);
    else this.#dial();
  }

  get #isJoined(): boolean {
    return this.#joinedAt !== null;
  }

  /** Sends a signal through the server, without guaranteeing delivery. Returns false if not connected. */
  relay(to: string, payload: string): boolean {
    return this.#isJoined && this.#send({ type: 'relay', to, payload });
  }

  /** Sends a circuit payload, or drops it if not connected. The receiver closes a circuit that has lost a payload. */
  sendCircuit(to: string, payload: Uint8Array): void {
    if (this.#isJoined && this.#socket?.readyState === OPEN)
      this.#socket.send(writeCircuitFrame(to, payload));
  }

  /** The bytes that the socket has not sent yet. */
  get bufferedBytes(): number {
    return this.#socket?.bufferedAmount ?? 0;
  }

  /**
   * Pings the server with a short timeout, or reconnects now if there is no socket. Call this after a network change.
   */
  check(): void {
    if (this.#isJoined) this.#ping(CHECK_TIMEOUT_MS);
    else this.#dialAtOnce();
  }

  /**
   * Calls back once the server has answered again, or the page is no longer in the room. Until then, the socket may be
   * dead. A later call replaces the callback.
   */
  confirm(callback: () => void): void {
    this.#onConfirmed = callback;
    if (!this.#isJoined) this.#endConfirming();
    else if (this.#askedAt === null) this.#ping(PONG_TIMEOUT_MS);
  }

  #endConfirming(): void {
    const callback = this.#onConfirmed;
    this.#onConfirmed = null;
    callback?.();
  }

  close(): void {
    this.#isClosed = true;
    this.#stopListening();
    this.#cancelTimer?.();
    if (this.#isJoined) this.#send({ type: 'leave' });
    this.#joinedAt = null;
    this.#socket?.close();
  }

  #dialAtOnce(): void {
    if (this.#socket !== null || this.#isClosed) return;
    this.#retries = 0;
    this.#dial();
  }

  #dial(): void {
    this.#cancelTimer?.();
    const socket = this.#openSocket();
    if (socket !== null) {
      this.#use(socket);
      return;
    }
    // The browser blocked the URL. Do not retry, because mixed-content and CSP blocks last for the life of the page.
    // Suggest the socket's origin for `connect-src`: a CSP source cannot have a query, and `https:` does not cover
    // `wss:`.
    const { origin } = new URL(this.options.url);
    const detail = `the browser blocks it. A page at https: needs wss:, and a Content-Security-Policy needs connect-src ${origin}`;
    this.handlers.onState({ state: 'lost', detail, refusal: null });
  }

  /**
   * Opens the socket, or returns null if the browser blocks the URL. For a CSP block, Chromium does not throw, but
   * returns an already closed socket that never fires `close`.
   */
  #openSocket(): WebSocket | null {
    try {
      const socket = this.web.openSocket(this.options.url);
      return socket.readyState > OPEN ? null : socket;
    } catch {
      return null;
    }
  }

  #use(socket: WebSocket): void {
    socket.binaryType = 'arraybuffer';
    this.#socket = socket;
    this.#lastRejection = null;
    this.#rejection = null;
    this.#setTimer(this.#openTimeoutMs, () => {
      const mayBeSlow = this.#openTimeoutMs < SLOW_OPEN_MS;
      this.#openTimeoutMs = SLOW_OPEN_MS;
      this.#onTimeout(mayBeSlow);
    });
    socket.onopen = () => this.#join();
    socket.onmessage = ({ data }) => {
      if (socket === this.#socket) this.#onFrame(data);
    };
    socket.onclose = () => {
      if (socket === this.#socket) this.#onClose();
    };
    if (socket.readyState === OPEN) this.#join();
  }

  #join(): void {
    const { room, peer, relay, key } = this.options;
    this.#askedAt = this.web.clock.now();
    this.#setTimer(JOIN_TIMEOUT_MS, () => this.#onTimeout());
    this.#send({ type: 'join', room, peer, key, ...(relay && { circuits: true }) });
  }

  #onTimeout(mayBeSlow = false): void {
    this.#hasTimedOut = true;
    this.#abandon(mayBeSlow);
  }

  /** Drops a socket without waiting for its closing handshake, which takes minutes if the socket is dead. */
  #abandon(mayBeSlow = false): void {
    this.#socket?.close();
    this.#onClose(mayBeSlow);
  }

  #onClose(mayBeSlow = false): void {
    const now = this.web.clock.now();
    const wasCut = now - (this.#joinedAt ?? now) >= STABLE_MS && this.#lastRejection === null;
    this.#socket = null;
    this.#joinedAt = null;
    if (this.#isClosed) return;
    this.#endConfirming();
    if (wasCut || (now < this.#handOverUntilMs && this.#rejection === null)) {
      this.handlers.onState({ state: 'connecting', detail: null });
    } else {
      const why = this.#lastRejection ?? `${this.options.url} does not answer`;
      this.handlers.onState({
        state: 'lost',
        detail: why,
        refusal: this.#rejection,
        ...(mayBeSlow && { mayBeSlow }),
      });
    }
    if (wasCut) {
      this.#dialAtOnce();
      return;
    }
    const [first, most] = this.options.reconnectMs;
    this.#setTimer(backoffMs({ first, most }, this.#retries), () => this.#dial());
    this.#retries += 1;
  }

  #onFrame(data: unknown): void {
    this.#hasHeard = true;
    if (data instanceof ArrayBuffer && this.options.relay) {
      const { peer, payload } = readCircuitFrame(new Uint8Array(data));
      this.handlers.onCircuit(peer, payload);
      return;
    }
    const parsed = parseServerMessage(typeof data === 'string' ? data : '');
    if (parsed.ok) this.#onMessage(parsed.message);
    // Ignore unknown message types, which a newer server may send.
    else if (!parsed.isUnknown) this.handlers.onRejected('unparsable', parsed.reason);
  }

  #onMessage(message: ServerMessage): void {
    switch (message.type) {
      case 'joined':
        this.#joinedAt = this.web.clock.now();
        this.#onResponse();
        this.#retries = 0;
        this.#openTimeoutMs = JOIN_TIMEOUT_MS;
        this.#onIce(message.ice);
        // Do this first, or it would cancel the timeout of a ping that a handler sends.
        this.#schedulePing();
        this.handlers.onState({
          state: 'connected',
          ...(message.circuits === true && this.options.relay && { hasRelay: true }),
        });
        this.handlers.onPeers(message.peers, this.#hasTimedOut ? SLOW_OPEN_MS : 0);
        this.#hasTimedOut = false;
        return;
      case 'peer-joined':
        this.handlers.onPeerJoined(message.peer);
        return;
      case 'peer-left':
        this.handlers.onPeerLeft(message.peer);
        return;
      case 'relayed':
        this.handlers.onRelayed(message.from, message.payload);
        return;
      case 'pong':
        this.#onResponse();
        this.#onIce(message.ice);
        this.#schedulePing();
        this.#endConfirming();
        return;
      case 'refused':
        if (message.code === 'unknown-type') return;
        if (!ROUTINE_REFUSALS.has(message.code)) this.#lastRejection = message.reason;
        if (message.code === 'shutting-down' && this.#isJoined) {
          this.#handOverUntilMs = this.web.clock.now() + HAND_OVER_MS;
          return;
        }
        this.handlers.onRejected(message.code, message.reason);
        // The server rejected the join, for example because the room is full. The server leaves the socket open, so
        // close it here and retry with backoff.
        if (!this.#isJoined) {
          if (message.code === 'room-full') this.#rejection = 'full';
          else if (message.code !== 'shutting-down') this.#rejection = 'other';
          this.#abandon();
        }
        return;
    }
  }

  /** Measures the round trip, ignoring unsolicited pongs. It is capped, because a frozen page would overestimate it. */
  #onResponse(): void {
    if (this.#askedAt !== null)
      this.#roundTripMs = Math.min(this.web.clock.now() - this.#askedAt, JOIN_TIMEOUT_MS);
    this.#askedAt = null;
  }

  #onIce(ice: Ice | undefined): void {
    if (ice === undefined) return;
    const { servers, stunPort } = ice;
    const stun =
      stunPort === undefined ? [] : [{ urls: `stun:${new URL(this.options.url).hostname}:${stunPort}` }];
    this.handlers.onIceServers([...stun, ...servers]);
  }

  #schedulePing(): void {
    this.#setTimer(PING_PERIOD_MS, () => this.#ping(PONG_TIMEOUT_MS));
  }

  #ping(timeoutMs: number): void {
    this.#send({ type: 'ping' });
    this.#askedAt ??= this.web.clock.now();
    this.#hasHeard = false;
    this.#setTimer(Math.max(timeoutMs, PONG_ROUND_TRIPS * this.#roundTripMs), () => {
      if (this.#hasHeard) {
        this.#ping(timeoutMs);
        return;
      }
      this.#lastRejection = 'the server has stopped answering';
      this.#onTimeout();
    });
  }

  #send(message: ClientMessage): boolean {
    if (this.#socket?.readyState !== OPEN) return false;
    this.#socket.send(JSON.stringify(message));
    return true;
  }

  #setTimer(delayMs: number, callback: () => void): void {
    this.#cancelTimer?.();
    this.#cancelTimer = this.web.clock.after(delayMs, callback);
  }
}
