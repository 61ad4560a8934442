import { HOST_PREFIX } from '../../../../signaling/protocol/messages.ts';
import { sleep } from '../../../shared/base/clock.ts';
import type { Web } from '../../../tab/net/web.ts';
import type { PayloadCarrier, CarrierHandlers } from './carrier.ts';
import type { Bytes } from './noise.ts';

/** A page keeps its lock for this long after it has closed the carrier, so that its last payloads arrive first. */
const LINGER_MS = 1000;
const MAX_PEERS = 1024;

/** A message is `[sender, content]`. Its content is a payload, or one of these. */
type Word = 'who' | 'here' | 'bye';

/**
 * Carries payloads between the pages of one browser. Each page reads a channel of its own. On the room's channel, guests
 * ask `who`, and members say `here` and `bye`.
 *
 * Each page holds a Web Lock named after itself. Another page that is granted this lock knows that the page is gone, even
 * after a crash. A browser that offers no locks has no local path.
 */
export class LocalCarrier implements PayloadCarrier {
  readonly kind = 'local';
  readonly allowsData = true;
  readonly members = new Set<string>();
  /** The channel to each known peer. This page waits for each peer's Web Lock to detect when it closes. */
  readonly #peers = new Map<string, BroadcastChannel>();
  readonly #closing = new AbortController();

  constructor(
    private readonly web: Web,
    private readonly room: string,
    private readonly self: string,
    private readonly handlers: CarrierHandlers,
  ) {
    void this.#withLock(self, async () => this.#run());
  }

  send(peer: string, payload: Bytes): boolean {
    const channel = this.#peers.get(peer);
    channel?.postMessage([this.self, payload]);
    return channel !== undefined;
  }

  close(): void {
    this.#closing.abort();
    for (const channel of this.#peers.values()) channel.close();
    this.#peers.clear();
  }

  /** Runs while this page holds its lock. The page must not announce itself earlier. */
  async #run(): Promise<void> {
    const { signal } = this.#closing;
    if (signal.aborted) return;
    const isMember = this.self.startsWith(HOST_PREFIX);
    const roomChannel = this.web.openBroadcast(this.#nameOf(''));
    const ownChannel = this.web.openBroadcast(this.#nameOf(this.self));
    const say = (word: Word): void => roomChannel.postMessage([this.self, word]);
    const onMessage = ({ data }: MessageEvent): void => {
      const [peer, content] = Array.isArray(data) ? (data as unknown[]) : [];
      // Guests talk only to members, and members only to guests.
      if (typeof peer !== 'string' || peer.startsWith(HOST_PREFIX) === isMember) return;
      if (content instanceof Uint8Array) this.#onPayload(peer, content);
      else if (isMember) say('here');
      else this.#setMember(peer, content === 'here' && this.#watch(peer));
    };
    roomChannel.onmessage = onMessage;
    ownChannel.onmessage = onMessage;
    say(isMember ? 'here' : 'who');

    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    if (isMember) say('bye');
    roomChannel.close();
    ownChannel.close();
    await sleep(this.web.clock, LINGER_MS);
  }

  #onPayload(peer: string, payload: Uint8Array): void {
    if (this.#watch(peer)) this.handlers.onPayload(this, peer, payload.slice());
  }

  /** Starts to wait for the peer's lock. False: there are too many peers, or the carrier is closed. */
  #watch(peer: string): boolean {
    if (this.#peers.has(peer)) return true;
    if (this.#peers.size >= MAX_PEERS || this.#closing.signal.aborted) return false;
    const channel = this.web.openBroadcast(this.#nameOf(peer));
    this.#peers.set(peer, channel);
    void this.#withLock(peer, () => undefined).then(() => {
      channel.close();
      if (!this.#peers.delete(peer)) return;
      this.#setMember(peer, false);
      this.handlers.onLost(this, peer);
    });
    return true;
  }

  #setMember(peer: string, isHere: boolean): void {
    if (this.members.has(peer) === isHere) return;
    if (isHere) this.members.add(peer);
    else this.members.delete(peer);
    this.handlers.onChange();
  }

  async #withLock(peer: string, use: () => unknown): Promise<void> {
    try {
      await this.web.withLock(this.#nameOf(peer), this.#closing.signal, use);
    } catch {
      // The carrier is closed, or the browser blocks locks together with site data.
    }
  }

  #nameOf(peer: string): string {
    return `tabraft/${this.room}/${peer}`;
  }
}
