import { HOST_PREFIX } from '../../../../signaling/protocol/messages.ts';
import { fromBase64Url, toBase64Url } from '../../../base/base64url.ts';
import { SignalingClient, type SignalingOptions } from '../../net/signaling-client.ts';
import type { Web } from '../../net/web.ts';
import { MAX_WAITING_BYTES, type PayloadCarrier, type CarrierHandlers } from './carrier.ts';
import type { GuestNetworkOptions } from './network.ts';
import type { Bytes } from './noise.ts';
import { JobLimiter } from './job-limiter.ts';

/** Below the server's default limits for text messages. It closes a connection that exceeds them. */
const TEXT_RATE = { atOnce: 1, perSecond: 40, burst: 400 };
const MAX_WAITING_TEXTS = 64;
/** More than a room holds. */
const MAX_WAITING_PEERS = 1024;

/** Carries payloads through the signaling server: as frames of its relay, or as paced text messages if it has none. */
export class ServerCarrier implements PayloadCarrier {
  readonly kind = 'server';
  readonly hosts = new Set<string>();
  state: 'connecting' | 'connected' | 'lost' = 'connecting';
  #hasRelay = false;
  readonly #client: SignalingClient;
  readonly #turns: JobLimiter;
  readonly #texts = new Map<string, string[]>();
  /** The frames that the socket may not have sent yet, oldest first. */
  readonly #frames: [peer: string, bytes: number][] = [];
  #frameBytes = 0;
  readonly #frameBytesOf = new Map<string, number>();

  constructor(
    web: Web,
    place: Pick<SignalingOptions, 'url' | 'room' | 'peer' | 'key'>,
    private readonly options: GuestNetworkOptions,
    private readonly handlers: CarrierHandlers,
  ) {
    this.#turns = new JobLimiter(web.clock, TEXT_RATE);
    const onPayload = (peer: string, payload: Bytes | null): void => {
      // The server sends an empty frame when it has dropped one.
      if (payload?.length) handlers.onPayload(this, peer, payload);
      else this.#lose(peer);
    };
    // A page with `relay: false` also uses frames, because the other end cannot know that before the handshake.
    this.#client = new SignalingClient(
      web,
      { ...place, reconnectMs: options.reconnectMs, relay: true },
      {
        onState: (state) => {
          this.#hasRelay = 'hasRelay' in state;
          // `onPeers` follows at once, and reports the connection together with its hosts.
          if (state.state === 'connected') return;
          this.state = state.state === 'lost' ? 'lost' : 'connecting';
          this.hosts.clear();
          this.#texts.clear();
          handlers.onLost(this, null);
          handlers.onChange();
        },
        onPeers: (peers) => {
          this.state = 'connected';
          for (const peer of peers) if (peer.startsWith(HOST_PREFIX)) this.hosts.add(peer);
          handlers.onChange();
        },
        onPeerJoined: (peer) => this.#onPresence(peer, 'add'),
        onPeerLeft: (peer) => this.#onPresence(peer, 'delete'),
        onRelayed: (peer, text) => onPayload(peer, fromBase64Url(text)),
        onCircuit: onPayload,
        onIceServers: (servers) => {
          try {
            options.iceServers.offer(servers);
          } catch {
            // The previous servers stay.
          }
        },
        onRejected: () => undefined,
      },
    );
  }

  get allowsData(): boolean {
    return this.#hasRelay && this.options.relay !== false;
  }

  send(peer: string, payload: Bytes): boolean {
    if (this.state !== 'connected') return false;
    return this.#hasRelay ? this.#sendFrame(peer, payload) : this.#sendText(peer, toBase64Url(payload));
  }

  close(): void {
    this.#texts.clear();
    this.#client.close();
  }

  /** A peer that joins again has a new socket, so both events end its wires. */
  #onPresence(peer: string, change: 'add' | 'delete'): void {
    const isHost = peer.startsWith(HOST_PREFIX);
    if (isHost) this.hosts[change](peer);
    this.#lose(peer);
    if (isHost) this.handlers.onChange();
  }

  #lose(peer: string): void {
    this.#texts.delete(peer);
    this.handlers.onLost(this, peer);
  }

  /** All guests share the socket. One that confirms texts before it has got them must not fill the socket's buffer. */
  #sendFrame(peer: string, payload: Bytes): boolean {
    const { bufferedBytes } = this.#client;
    for (let oldest; (oldest = this.#frames[0]) && this.#frameBytes - oldest[1] >= bufferedBytes;) {
      this.#frames.shift();
      this.#count(oldest[0], -oldest[1]);
    }
    if ((this.#frameBytesOf.get(peer) ?? 0) > MAX_WAITING_BYTES) return false;
    const bytes = 1 + peer.length + payload.length;
    this.#frames.push([peer, bytes]);
    this.#count(peer, bytes);
    this.#client.sendCircuit(peer, payload);
    return true;
  }

  #count(peer: string, bytes: number): void {
    this.#frameBytes += bytes;
    const sum = (this.#frameBytesOf.get(peer) ?? 0) + bytes;
    if (sum === 0) this.#frameBytesOf.delete(peer);
    else this.#frameBytesOf.set(peer, sum);
  }

  #sendText(peer: string, text: string): boolean {
    const waiting = this.#texts.get(peer);
    if (waiting !== undefined) return waiting.length < MAX_WAITING_TEXTS && waiting.push(text) > 0;
    if (this.#texts.size >= MAX_WAITING_PEERS) return false;
    this.#texts.set(peer, [text]);
    this.#turns.add(this.#sendNextText);
    return true;
  }

  /** The peers take turns: the first one sends one text, and moves to the end. */
  readonly #sendNextText = (): void => {
    for (const [peer, texts] of this.#texts) {
      this.#client.relay(peer, texts.shift() ?? '');
      this.#texts.delete(peer);
      if (texts.length > 0) this.#texts.set(peer, texts);
      break;
    }
    this.#turns.end(this.#sendNextText);
    if (this.#texts.size > 0) this.#turns.add(this.#sendNextText);
  };
}
