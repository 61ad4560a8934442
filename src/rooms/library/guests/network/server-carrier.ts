import { HOST_PREFIX } from '../../../../../signaling/protocol/messages.ts';
import { fromBase64Url, toBase64Url } from '../../../../shared/base/base64url.ts';
import { SignalingClient, type SignalingClientOptions } from '../../../../tab/net/signaling-client.ts';
import type { Web } from '../../../../tab/net/web.ts';
import { MAX_WAITING_BYTES, type PayloadCarrier, type CarrierHandlers } from './carrier.ts';
import type { GuestNetworkOptions } from './network.ts';
import type { Bytes } from './noise.ts';
import { SocketBacklog } from './socket-backlog.ts';
import { JobLimiter } from './job-limiter.ts';

/** Keeps text messages below the server's default rate limits. The server closes connections that exceed them. */
const TEXT_RATE = { atOnce: 1, perSecond: 40, burst: 400 };
const MAX_WAITING_TEXTS = 64;
/** The maximum number of peers with queued messages. It is higher than the number of peers that a room can have. */
const MAX_WAITING_PEERS = 1024;

/**
 * Carries payloads through the signaling server. It uses binary relay frames, or rate-limited text messages if the
 * server has no relay.
 */
export class ServerCarrier implements PayloadCarrier {
  readonly kind = 'server';
  readonly members = new Set<string>();
  state: 'connecting' | 'connected' | 'lost' = 'connecting';
  #hasRelay = false;
  readonly #client: SignalingClient;
  readonly #textLimiter: JobLimiter;
  /** The queued payloads for each peer, used only if the server has no relay. Empty queues are removed. */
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
          // Leave the `connected` state to `onPeers`, which is called next and also has the list of members.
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

  /**
   * Handles a peer joining or leaving. In both cases, its payloads in flight are reported as lost, because a peer that
   * joins again has a new socket.
   */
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
   * Sends a relay frame, or returns false if too much is buffered for this peer. All guests share the socket, and
   * without this limit one could fill its buffer by acknowledging messages that it has not received.
   */
  #sendFrame(peer: string, payload: Bytes): boolean {
    this.#backlog.forgetSent(this.#client.bufferedBytes);
    if (this.#backlog.bytesOf(peer) > MAX_WAITING_BYTES) return false;
    // A frame consists of one length byte, the peer's name and the payload.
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

  /** Sends one queued message. Peers are served round-robin. */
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
