import { HOST_PREFIX } from '../../../../signaling/protocol/messages.ts';
import { fromBase64Url, toBase64Url } from '../../../shared/base/base64url.ts';
import { SignalingClient, type SignalingClientOptions } from '../../../tab/net/signaling-client.ts';
import type { Web } from '../../../tab/net/web.ts';
import { MAX_WAITING_BYTES, type PayloadCarrier, type CarrierHandlers } from './carrier.ts';
import type { GuestNetworkOptions } from './network.ts';
import type { Bytes } from './noise.ts';
import { SocketBacklog } from './socket-backlog.ts';
import { JobLimiter } from './job-limiter.ts';

/** Keeps text messages below the server's default rate limits. The server closes connections that exceed them. */
const TEXT_RATE = { atOnce: 1, perSecond: 40, burst: 400 };
const MAX_WAITING_TEXTS = 64;
/** Exceeds the maximum number of peers in a room. */
const MAX_WAITING_PEERS = 1024;

/** Carries payloads through the signaling server: as frames of its relay, or as paced text messages if it has none. */
export class ServerCarrier implements PayloadCarrier {
  readonly kind = 'server';
  readonly members = new Set<string>();
  state: 'connecting' | 'connected' | 'lost' = 'connecting';
  #hasRelay = false;
  readonly #client: SignalingClient;
  readonly #textLimiter: JobLimiter;
  /** Without a relay: the payloads that wait for each peer. No list is empty. */
  readonly #texts = new Map<string, string[]>();
  readonly #backlog = new SocketBacklog();

  constructor(
    web: Web,
    place: Pick<SignalingClientOptions, 'url' | 'room' | 'peer' | 'key'>,
    private readonly options: GuestNetworkOptions,
    private readonly handlers: CarrierHandlers,
  ) {
    this.#textLimiter = new JobLimiter(web.clock, TEXT_RATE);
    const onPayload = (peer: string, payload: Bytes | null): void => {
      // The server sends an empty frame when it has dropped one.
      if (payload !== null && payload.length > 0) handlers.onPayload(this, peer, payload);
      else this.#lose(peer);
    };
    // Request the relay even with `relay: false`. The other end learns of that option only during the handshake, which
    // already uses relay frames.
    this.#client = new SignalingClient(
      web,
      { ...place, reconnectMs: options.reconnectMs, relay: true },
      {
        onState: (state) => {
          this.#hasRelay = 'hasRelay' in state;
          // `onPeers` follows at once, and reports the connection together with its members.
          if (state.state === 'connected') return;
          this.state = state.state === 'lost' ? 'lost' : 'connecting';
          this.members.clear();
          this.#texts.clear();
          handlers.onAllLost(this);
          handlers.onChange();
        },
        onPeers: (peers) => {
          this.state = 'connected';
          for (const peer of peers) if (peer.startsWith(HOST_PREFIX)) this.members.add(peer);
          handlers.onChange();
        },
        onPeerJoined: (peer) => this.#onPeerChange(peer, 'joined'),
        onPeerLeft: (peer) => this.#onPeerChange(peer, 'left'),
        onRelayed: (peer, text) => onPayload(peer, fromBase64Url(text)),
        onCircuit: onPayload,
        onIceServers: (servers) => {
          try {
            options.iceServers.offer(servers);
          } catch {
            // Ignore an invalid list, and keep the previous ICE servers.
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

  /** Reports the peer's payloads as lost for both events, because a peer that rejoins has a new socket. */
  #onPeerChange(peer: string, change: 'joined' | 'left'): void {
    const isMember = peer.startsWith(HOST_PREFIX);
    if (isMember && change === 'joined') this.members.add(peer);
    else this.members.delete(peer);
    if (change === 'joined') this.handlers.onJoined(peer);
    this.#lose(peer);
    if (isMember) this.handlers.onChange();
  }

  #lose(peer: string): void {
    this.#texts.delete(peer);
    this.handlers.onLost(this, peer);
  }

  /**
   * All guests share the socket, so limit each one. A guest could otherwise fill the buffer by acknowledging messages
   * that it has not received.
   */
  #sendFrame(peer: string, payload: Bytes): boolean {
    this.#backlog.forgetSent(this.#client.bufferedBytes);
    if (this.#backlog.bytesOf(peer) > MAX_WAITING_BYTES) return false;
    // A frame has the length of the peer's name, that name, and the payload.
    this.#backlog.add(peer, 1 + peer.length + payload.length);
    this.#client.sendCircuit(peer, payload);
    return true;
  }

  #sendText(peer: string, text: string): boolean {
    const waiting = this.#texts.get(peer);
    if (waiting === undefined) {
      if (this.#texts.size >= MAX_WAITING_PEERS) return false;
      this.#texts.set(peer, [text]);
      this.#textLimiter.add(this.#sendNextText);
    } else {
      if (waiting.length >= MAX_WAITING_TEXTS) return false;
      waiting.push(text);
    }
    return true;
  }

  /** The peers take turns: the first one sends one text, and moves to the end. */
  readonly #sendNextText = (): void => {
    const [first] = this.#texts;
    if (first !== undefined) {
      const [peer, texts] = first;
      this.#client.relay(peer, texts.shift() ?? '');
      this.#texts.delete(peer);
      if (texts.length > 0) this.#texts.set(peer, texts);
    }
    this.#textLimiter.end(this.#sendNextText);
    if (this.#texts.size > 0) this.#textLimiter.add(this.#sendNextText);
  };
}
