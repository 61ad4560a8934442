import type { Instance, SignalData } from 'simple-peer';
import Peer from 'simple-peer/simplepeer.min.js';
import { queryNetworkPermission, untilAnswered } from './network-permission.ts';

/**
 * The id of the channel for consensus traffic. It is separate from simple-peer's channel so that the page can
 * transfer it to the worker. Both sides create it with this id.
 */
const RAFT_CHANNEL_ID = 100;
/** Limits the time until the connection opens. ICE detects a path that dies later. */
export const CONNECT_TIMEOUT_MS = 15_000;
/**
 * Without a network interface, Chromium gathers candidates forever and finds none. With one, the first candidate
 * comes within milliseconds.
 */
const CANDIDATE_TIMEOUT_MS = 2500;
/** ICE begins at once when it gets a candidate, unless the browser holds it back. */
const HELD_BACK_MS = 1000;
/** The person at the page may not see the browser's question. Another attempt makes the browser ask again. */
const ANSWER_TIMEOUT_MS = 120_000;
/** Limits the time until the connection opens after the answer. */
const ANSWERED_MS = 5000;
/** How long a single signal waits for more candidates after the first one: a server may not answer. */
const GATHER_TIMEOUT_MS = 2000;
/** The control channel takes no more than this at once. Chromium closes a channel whose buffer exceeds 16 MB. */
const MAX_BUFFERED_BYTES = 8 * 1024 * 1024;
/** What every browser takes as one message, if it does not say how much it takes. */
const MESSAGE_BYTES = 64 * 1024;

/**
 * Takes the channel for consensus traffic. It must transfer the channel or attach handlers before it returns, because
 * a browser allows a transfer only in the task that created the channel. Null: there is no worker.
 */
export type AddChannel = (link: string, channel: RTCDataChannel) => 'worker' | 'relay' | null;

export interface ConnectionOptions {
  /** The id of this attempt, and of the consensus link over the connection. */
  readonly link: string;
  readonly initiator: boolean;
  readonly iceServers: RTCIceServer[];
  readonly addChannel: AddChannel;
  /**
   * People carry the signals: there is only one, with all candidates, and the connection must open within this time.
   */
  readonly carriedWithinMs?: number;
}

/** A greeting, and what a page may say right after it. */
const MAX_EARLY = 64;

/**
 * One WebRTC connection to another tab. simple-peer's channel carries control messages. A second channel carries
 * consensus traffic. The owner sets the handlers in the task that creates the connection.
 */
export class Connection {
  onSignal: (data: SignalData) => void = () => undefined;
  onOpen: () => void = () => undefined;
  /** ICE gets no answers on the path, or gets them again. */
  onDisturbed: (isDisturbed: boolean) => void = () => undefined;
  /** Whether the browser lets the page connect in the local network. Only told if ICE does not begin. */
  onPermission: (state: PermissionState) => void = () => undefined;
  /** The browser refuses to create a connection. `onClose` follows. */
  onUnable: (reason: string) => void = () => undefined;
  /** Called once. */
  onClose: () => void = () => undefined;

  readonly link: string;
  readonly startedAt = performance.now();
  /** How frames of consensus travel. Null: there is no worker. */
  readonly channel: 'worker' | 'relay' | null = null;
  /** The worker has received its channel. */
  isTaken = false;
  readonly #peer: Instance;
  #timer: ReturnType<typeof setTimeout>;
  #candidateTimer: ReturnType<typeof setTimeout> | undefined;
  #permissionTimer: ReturnType<typeof setTimeout> | undefined;
  #onControl: ((text: string) => void) | null = null;
  /** What came before anybody listened. The other side may be open earlier, and greets at once. */
  #early: string[] = [];
  #isOpen = false;
  #isDisturbed = false;
  #isClosed = false;

  constructor({ link, initiator, iceServers, addChannel, carriedWithinMs }: ConnectionOptions) {
    this.link = link;
    const trickle = carriedWithinMs === undefined;
    const config = { iceServers };
    this.#peer = new Peer({
      initiator,
      config,
      trickle,
      iceCompleteTimeout: GATHER_TIMEOUT_MS,
      objectMode: true,
    });
    const { _pc: connection } = withFields(this.#peer);
    if (connection !== undefined) {
      const channel = connection.createDataChannel('raft', { negotiated: true, id: RAFT_CHANNEL_ID });
      this.channel = addChannel(link, channel);
    }
    let hasCandidate = false;
    this.#peer.on('signal', (data) => {
      if (data.type === 'candidate' || !trickle) hasCandidate = true;
      else this.#candidateTimer ??= setTimeout(() => hasCandidate || this.close(), CANDIDATE_TIMEOUT_MS);
      this.onSignal(data);
    });
    this.#peer.on('connect', () => {
      this.#isOpen = true;
      clearTimeout(this.#timer);
      // Bypasses simple-peer's stream, which sets two timers for each message.
      withFields(this.#peer)._channel.onmessage = ({ data }) => this.#onData(data);
      this.onOpen();
    });
    this.#peer.on('data', (data: unknown) => this.#onData(data));
    this.#peer.on('iceStateChange', (state: unknown) => this.#onIceState(state));
    this.#peer.on('error', ({ message }) => {
      if (connection === undefined) this.onUnable(message);
      this.close();
    });
    this.#peer.on('close', () => this.close());
    this.#timer = setTimeout(() => this.close(), carriedWithinMs ?? CONNECT_TIMEOUT_MS);
  }

  /** Gets all control messages, also those that came before. */
  set onControl(listener: (text: string) => void) {
    this.#onControl = listener;
    // The listener may not be ready before this task has ended.
    queueMicrotask(() => {
      for (const text of this.#early.splice(0)) listener(text);
    });
  }

  get isOpen(): boolean {
    return this.#isOpen && !this.#isClosed;
  }

  get isDisturbed(): boolean {
    return this.#isDisturbed;
  }

  /** Takes data from the other side's `onSignal`. Invalid data closes the connection. */
  signal(data: SignalData): void {
    if (this.#isClosed) return;
    if (data.type === 'candidate')
      this.#permissionTimer ??= setTimeout(() => void this.#checkPermission(), HELD_BACK_MS);
    try {
      this.#peer.signal(data);
    } catch {
      this.close();
    }
  }

  /** The most bytes that the other side takes as one message. */
  get maxMessageBytes(): number {
    return withFields(this.#peer)._pc?.sctp?.maxMessageSize ?? MESSAGE_BYTES;
  }

  /** Whether the buffer has room for so many more bytes. */
  hasRoomFor(bytes: number): boolean {
    return this.isOpen && withFields(this.#peer)._channel.bufferedAmount + bytes <= MAX_BUFFERED_BYTES;
  }

  /** The caller keeps to `maxMessageBytes`. */
  sendControl(text: string): boolean {
    if (!this.isOpen) return false;
    try {
      this.#peer.send(text);
      return true;
    } catch {
      this.close();
      return false;
    }
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#timer);
    clearTimeout(this.#candidateTimer);
    clearTimeout(this.#permissionTimer);
    this.#peer.destroy();
    this.onClose();
  }

  #onIceState(state: unknown): void {
    const isDisturbed = state === 'disconnected';
    if (isDisturbed === this.#isDisturbed || !this.isOpen) return;
    this.#isDisturbed = isDisturbed;
    this.onDisturbed(isDisturbed);
  }

  /** While the browser asks its user, time does not run out. */
  async #checkPermission(): Promise<void> {
    if (!this.#isHeldBack()) return;
    const permission = await queryNetworkPermission();
    if (permission === null || !this.#isHeldBack()) return;
    this.onPermission(permission.state);
    if (permission.state !== 'prompt') return;
    clearTimeout(this.#timer);
    await untilAnswered(permission, ANSWER_TIMEOUT_MS);
    if (this.#isClosed || this.#isOpen) return;
    this.onPermission(permission.state);
    this.#timer = setTimeout(() => this.close(), ANSWERED_MS);
  }

  #isHeldBack(): boolean {
    return !this.#isClosed && withFields(this.#peer)._pc?.iceConnectionState === 'new';
  }

  #onData(data: unknown): void {
    if (typeof data !== 'string' || this.#isClosed) return;
    if (this.#onControl !== null) this.#onControl(data);
    else if (this.#early.length < MAX_EARLY) this.#early.push(data);
  }
}

/** Fields that simple-peer has and its types leave out. `_channel` is set once the peer has connected. */
interface Fields {
  /**
   * Undefined if the browser refuses to create a connection: there are too many, or a server's address is invalid.
   */
  readonly _pc: RTCPeerConnection | undefined;
  readonly _channel: RTCDataChannel;
}

function withFields(peer: Instance): Instance & Fields {
  return peer as Instance & Fields;
}
