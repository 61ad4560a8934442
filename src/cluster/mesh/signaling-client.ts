import { readCircuitFrame, writeCircuitFrame } from '../../../signaling/circuit-frames.ts';
import {
  parseServerMessage,
  type ClientMessage,
  type Ice,
  type RefusalCode,
  type ServerMessage,
} from '../../../signaling/protocol.ts';

export interface SignalingOptions {
  readonly url: string;
  readonly room: string;
  /** This page's id in the room. Every page has a new one. */
  readonly peer: string;
  /** The shortest and the longest pause before a reconnect. The pause doubles with each failure. */
  readonly reconnectMs: readonly [number, number];
  /** This page takes part in circuits. */
  readonly relay: boolean;
  /** Proves that this page may be a host in a room for guests. */
  readonly key?: string | undefined;
}

export type SignalingState =
  /** No server is configured. */
  | { readonly state: 'none' }
  | { readonly state: 'connecting'; readonly detail: string | null }
  /** `hasRelay`: both this page and the server take part in circuits. */
  | { readonly state: 'connected'; readonly hasRelay?: true }
  /** `refusal`: the server responds, but does not let this page in. */
  | { readonly state: 'lost'; readonly detail: string; readonly refusal: 'full' | 'other' | null };

export interface SignalingHandlers {
  onState(state: SignalingState): void;
  /** All other pages in the room. Called each time this page joins. */
  onPeers(peers: readonly string[]): void;
  onPeerJoined(peer: string): void;
  onPeerLeft(peer: string): void;
  onRelayed(from: string, payload: string): void;
  onCircuit(from: string, payload: Uint8Array<ArrayBuffer>): void;
  /** The server's STUN and TURN servers. Called before `onPeers`, and again before their credentials expire. */
  onIceServers(servers: RTCIceServer[]): void;
  /** The server sent an invalid message, or rejected a request. */
  onRejected(code: RefusalCode | 'unparsable', reason: string): void;
}

/** Limits the time from dialling until the server confirms the join. */
const JOIN_TIMEOUT_MS = 10_000;
/** A socket is dead if no response to a ping comes in time, for example after sleep or a network change. */
const PING_PERIOD_MS = 10_000;
const PONG_TIMEOUT_MS = 5000;
/** The timeout of a ping after a sign that the network has changed. A reconnect costs little. */
const CHECK_TIMEOUT_MS = 1500;

/** When a server stops, another one or its next process takes over. The page shows no loss within this time. */
const HAND_OVER_MS = 10_000;

/** Keeps this page in its room. It reconnects with backoff whenever the socket closes. */
export class SignalingClient {
  #socket: WebSocket | null = null;
  #isJoined = false;
  #isClosed = false;
  #pauseMs: number;
  #timer: ReturnType<typeof setTimeout> | null = null;
  #lastRejection: string | null = null;
  /** The server has rejected the join. */
  #rejection: 'full' | 'other' | null = null;
  #handOverUntilMs = -Infinity;
  /** Something has arrived since the last ping. The pong may wait behind the frames of many guests. */
  #hasHeard = false;
  readonly #dialNow = (): void => this.#dialAtOnce();

  constructor(
    private readonly options: SignalingOptions,
    private readonly handlers: SignalingHandlers,
  ) {
    this.#pauseMs = options.reconnectMs[0];
    addEventListener('online', this.#dialNow);
    this.#dial();
  }

  /** False: there is no connection. True does not mean that the message arrives. */
  relay(to: string, payload: string): boolean {
    return this.#isJoined && this.#send({ type: 'relay', to, payload });
  }

  /** A payload that is lost closes its circuit. */
  sendCircuit(to: string, payload: Uint8Array): void {
    if (this.#isJoined && this.#socket?.readyState === WebSocket.OPEN)
      this.#socket.send(writeCircuitFrame(to, payload));
  }

  /** The bytes that the socket has not sent yet. */
  get bufferedBytes(): number {
    return this.#socket?.bufferedAmount ?? 0;
  }

  /** Finds out soon whether the socket still works, because the network may have changed. */
  check(): void {
    if (this.#isJoined) this.#ping(CHECK_TIMEOUT_MS);
    else this.#dialAtOnce();
  }

  close(): void {
    this.#isClosed = true;
    removeEventListener('online', this.#dialNow);
    this.#setTimer(null);
    if (this.#isJoined) this.#send({ type: 'leave' });
    this.#isJoined = false;
    this.#socket?.close();
  }

  #dialAtOnce(): void {
    if (this.#socket !== null || this.#isClosed) return;
    this.#pauseMs = this.options.reconnectMs[0];
    this.#dial();
  }

  #dial(): void {
    this.#setTimer(null);
    let socket: WebSocket;
    try {
      socket = new WebSocket(this.options.url);
    } catch (error) {
      this.handlers.onState({
        state: 'lost',
        detail: `${this.options.url} cannot be dialled: ${String(error)}`,
        refusal: null,
      });
      return;
    }
    socket.binaryType = 'arraybuffer';
    this.#socket = socket;
    this.#lastRejection = null;
    this.#rejection = null;
    this.#setTimer(JOIN_TIMEOUT_MS, () => this.#abandon());
    socket.addEventListener('open', () => {
      const { room, peer, relay, key } = this.options;
      this.#send({ type: 'join', room, peer, key, ...(relay && { circuits: true }) });
    });
    socket.addEventListener('message', ({ data }) => {
      if (socket === this.#socket) this.#onFrame(data);
    });
    socket.addEventListener('close', () => {
      if (socket === this.#socket) this.#onClose();
    });
  }

  /** Drops a socket without waiting for its closing handshake, which takes minutes if the socket is dead. */
  #abandon(): void {
    this.#socket?.close();
    this.#onClose();
  }

  #onClose(): void {
    this.#socket = null;
    this.#isJoined = false;
    if (this.#isClosed) return;
    if (performance.now() < this.#handOverUntilMs && this.#rejection === null) {
      this.handlers.onState({ state: 'connecting', detail: null });
    } else {
      const why = this.#lastRejection ?? `${this.options.url} does not answer`;
      this.handlers.onState({ state: 'lost', detail: why, refusal: this.#rejection });
    }
    this.#setTimer(this.#pauseMs, () => this.#dial());
    this.#pauseMs = Math.min(this.#pauseMs * 2, this.options.reconnectMs[1]);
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
    // A newer server may send message types that this page does not know.
    else if (!parsed.isUnknown) this.handlers.onRejected('unparsable', parsed.reason);
  }

  #onMessage(message: ServerMessage): void {
    switch (message.type) {
      case 'joined':
        this.#isJoined = true;
        this.#pauseMs = this.options.reconnectMs[0];
        this.#onIce(message.ice);
        this.handlers.onState({
          state: 'connected',
          ...(message.circuits === true && this.options.relay && { hasRelay: true }),
        });
        this.handlers.onPeers(message.peers);
        this.#schedulePing();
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
        this.#onIce(message.ice);
        this.#schedulePing();
        return;
      case 'refused':
        if (message.code === 'unknown-type') return;
        this.#lastRejection = message.reason;
        if (message.code === 'shutting-down' && this.#isJoined) {
          this.#handOverUntilMs = performance.now() + HAND_OVER_MS;
          return;
        }
        this.handlers.onRejected(message.code, message.reason);
        // The server rejected the join: the room is full, or there are too many rooms. It leaves the socket open, but
        // the socket is useless.
        if (!this.#isJoined) {
          if (message.code === 'room-full') this.#rejection = 'full';
          else if (message.code !== 'shutting-down') this.#rejection = 'other';
          this.#abandon();
        }
        return;
    }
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
    this.#hasHeard = false;
    this.#setTimer(timeoutMs, () => {
      if (this.#hasHeard) {
        this.#ping(timeoutMs);
        return;
      }
      this.#lastRejection = 'the server has stopped answering';
      this.#abandon();
    });
  }

  #send(message: ClientMessage): boolean {
    if (this.#socket?.readyState !== WebSocket.OPEN) return false;
    this.#socket.send(JSON.stringify(message));
    return true;
  }

  #setTimer(delayMs: number | null, callback: () => void = () => undefined): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = delayMs === null ? null : setTimeout(callback, delayMs);
  }
}
