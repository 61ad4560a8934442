import type { Instance, SignalData } from 'simple-peer';
import { hasIpAddress, noteCandidate, UNAUTHORIZED, usesTurn, type IceReport } from './ice-report.ts';
import type { MeshWeb } from './mesh-web.ts';
import { untilAnswered } from './network-permission.ts';
import { Path } from '../net/path.ts';

/**
 * The id of the channel for consensus traffic. It is separate from simple-peer's channel so that the page can
 * transfer it to the worker. Both sides create it with this id.
 */
const RAFT_CHANNEL_ID = 100;
/** The timeout for opening a connection. Once it is open, ICE is responsible for detecting failures. */
export const CONNECT_TIMEOUT_MS = 15_000;
/**
 * How long to wait for the first ICE candidate, which normally takes milliseconds. Without a network interface,
 * Chromium would keep gathering forever.
 */
const CANDIDATE_TIMEOUT_MS = 2500;
/**
 * If ICE has not started this long after receiving a candidate, the page checks whether the local network permission is
 * blocking it. ICE normally starts immediately.
 */
const HELD_BACK_MS = 1000;
/** How long to wait for an answer to the permission prompt. The user may miss it, and a new attempt shows it again. */
const ANSWER_TIMEOUT_MS = 120_000;
/** The connection timeout after the user has answered the permission prompt. */
const ANSWERED_MS = 5000;
/**
 * How long to keep gathering ICE candidates after the first one, when all are sent in a single signal. The limit
 * prevents an unresponsive STUN or TURN server from blocking that signal.
 */
const GATHER_TIMEOUT_MS = 2000;
/**
 * Connects the Raft data channel to the worker, or returns null if there is no worker. The function must transfer the
 * channel or attach handlers synchronously, because browsers allow a transfer only in the task that created the
 * channel.
 */
export type AddChannel = (link: string, channel: RTCDataChannel) => 'worker' | 'relay' | null;

export interface ConnectionOptions {
  readonly web: MeshWeb;
  /** The id of this attempt, and of the consensus link over the connection. */
  readonly link: string;
  readonly initiator: boolean;
  readonly iceServers: RTCIceServer[];
  readonly addChannel: AddChannel;
  /**
   * The connection timeout for pairing, in which the user copies codes between devices. If it is set, each side puts
   * all of its ICE candidates into a single signal.
   */
  readonly carriedWithinMs?: number;
}

/** How many messages are buffered until `onControl` is set: enough for a greeting and those that follow it directly. */
const MAX_EARLY = 64;

/**
 * One WebRTC connection to another tab. simple-peer's channel carries control messages. A second channel carries
 * consensus traffic.
 */
export class Connection extends Path {
  onSignal: (data: SignalData) => void = () => undefined;
  /** Called when ICE gets no responses on the path, or gets them again. */
  onDisturbed: (isDisturbed: boolean) => void = () => undefined;
  /** Reports whether the browser lets the page connect in the local network. Called only if ICE does not start. */
  onPermission: (state: PermissionState) => void = () => undefined;
  /** Called if the browser refuses to create a connection, or a TURN server rejects the credentials. */
  onRejected: (what: 'connection' | 'turn', reason: string) => void = () => undefined;
  /** Called when `kind` has changed. */
  onKind: () => void = () => undefined;

  readonly link: string;
  readonly startedAt: number;
  kind: 'direct' | 'turn' = 'direct';
  readonly channel: 'worker' | 'relay' | null = null;
  /** True once the worker has confirmed that it received the Raft data channel. */
  isTaken = false;
  readonly ice = { own: [] as string[], other: [] as string[], errors: [] as IceReport['errors'][number][] };
  readonly #peer: Instance;
  readonly #web: MeshWeb;
  #cancelTimeout: () => void;
  #cancelCandidateCheck: (() => void) | undefined;
  #cancelPermissionCheck: (() => void) | undefined;
  /**
   * Messages that arrived before `onControl` was set. The other end may open first and send its greeting immediately.
   */
  #early: string[] = [];
  #isOpen = false;
  #isDisturbed = false;
  #isClosed = false;
  /** True if the other side has sent an ICE candidate with an IP address, rather than an mDNS name. */
  #knowsIpAddress = false;

  constructor({ web, link, initiator, iceServers, addChannel, carriedWithinMs }: ConnectionOptions) {
    super();
    const { clock } = web;
    this.#web = web;
    this.link = link;
    this.startedAt = clock.now();
    const trickle = carriedWithinMs === undefined;
    const config = { iceServers };
    this.#peer = web.createPeer({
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
      connection.onicecandidateerror = (event) => this.#onIceError(event);
    }
    let hasCandidate = false;
    this.#peer.on('signal', (data) => {
      if (data.type === 'candidate' || !trickle) hasCandidate = true;
      else
        this.#cancelCandidateCheck ??= clock.after(CANDIDATE_TIMEOUT_MS, () => hasCandidate || this.close());
      noteCandidate(this.ice.own, data);
      this.onSignal(data);
    });
    this.#peer.on('connect', () => {
      this.#isOpen = true;
      this.#cancelTimeout();
      // Bypasses simple-peer's stream, which sets two timers for each message.
      withFields(this.#peer)._channel.onmessage = ({ data }) => this.#onData(data);
      // Check again for TURN if ICE switches to another candidate pair. Not every browser fires this event.
      const ice = connection?.sctp?.transport.iceTransport;
      if (ice) ice.onselectedcandidatepairchange = () => void this.#findKind();
      void this.#findKind();
      this.onOpen();
    });
    this.#peer.on('data', (data: unknown) => this.#onData(data));
    this.#peer.on('iceStateChange', (state: unknown) => this.#onIceState(state));
    this.#peer.on('error', ({ message }) => {
      if (connection === undefined) this.onRejected('connection', `the browser cannot create it: ${message}`);
      this.close();
    });
    this.#peer.on('close', () => this.close());
    this.#cancelTimeout = clock.after(carriedWithinMs ?? CONNECT_TIMEOUT_MS, () => this.close());
  }

  /** Delivers the messages that arrived before `onControl` was set. Delivery is deferred until the owner is ready. */
  deliverEarly(): void {
    this.#web.clock.soon(() => {
      for (const text of this.#early.splice(0)) this.onControl?.(text);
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
    noteCandidate(this.ice.other, data);
    this.#knowsIpAddress ||= hasIpAddress(data);
    if (data.type === 'candidate')
      this.#cancelPermissionCheck ??= this.#web.clock.after(HELD_BACK_MS, () => void this.#checkPermission());
    try {
      this.#peer.signal(data);
    } catch {
      this.close();
    }
  }

  get bufferedBytes(): number {
    return this.isOpen ? withFields(this.#peer)._channel.bufferedAmount : 0;
  }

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
    this.#cancelTimeout();
    this.#cancelCandidateCheck?.();
    this.#cancelPermissionCheck?.();
    this.#peer.destroy();
    this.onClose();
  }

  #onIceError({ url, errorCode: code, errorText: text }: RTCPeerConnectionIceErrorEvent): void {
    // Each network interface reports the same error.
    if (this.ice.errors.some((known) => known.url === url && known.code === code)) return;
    this.ice.errors.push({ url, code, text });
    if (code === UNAUTHORIZED) this.onRejected('turn', `${url} rejects the credentials`);
  }

  async #findKind(): Promise<void> {
    const stats = await withFields(this.#peer)
      ._pc?.getStats()
      .catch(() => null);
    const kind = stats && usesTurn(stats) ? 'turn' : 'direct';
    if (kind === this.kind || this.#isClosed) return;
    this.kind = kind;
    this.onKind();
  }

  #onIceState(state: unknown): void {
    const isDisturbed = state === 'disconnected';
    if (isDisturbed === this.#isDisturbed || !this.isOpen) return;
    this.#isDisturbed = isDisturbed;
    this.onDisturbed(isDisturbed);
  }

  /**
   * If ICE has not started, checks and reports the local network permission. The connection timeout is suspended while
   * the browser may be prompting the user.
   */
  async #checkPermission(): Promise<void> {
    if (!this.#isHeldBack()) return;
    const permission = await this.#web.queryNetworkPermission();
    if (permission === null || !this.#isHeldBack()) return;
    this.#reportPermission(permission.state);
    if (permission.state !== 'prompt') return;
    this.#cancelTimeout();
    await untilAnswered(this.#web.clock, permission, ANSWER_TIMEOUT_MS);
    if (this.#isClosed || this.#isOpen) return;
    this.#reportPermission(permission.state);
    this.#cancelTimeout = this.#web.clock.after(ANSWERED_MS, () => this.close());
  }

  /**
   * Reports the permission state. `prompt` is also the default state, so it does not prove that a prompt is blocking
   * ICE: an unresolved mDNS name stalls ICE too. It is therefore reported only if the peer has sent an IP address.
   */
  #reportPermission(state: PermissionState): void {
    if (state !== 'prompt' || this.#knowsIpAddress) this.onPermission(state);
  }

  #isHeldBack(): boolean {
    return !this.#isClosed && withFields(this.#peer)._pc?.iceConnectionState === 'new';
  }

  #onData(data: unknown): void {
    if (typeof data !== 'string' || this.#isClosed) return;
    if (this.onControl !== null) this.onControl(data);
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
