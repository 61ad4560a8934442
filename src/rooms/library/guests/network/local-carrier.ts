import { HOST_PREFIX } from '../../../../../signaling/protocol/messages.ts';
import { sleep } from '../../../../shared/base/clock.ts';
import type { Web } from '../../../../tab/net/web.ts';
import type { PayloadCarrier, CarrierHandlers } from './carrier.ts';
import type { Bytes } from './noise.ts';

/**
 * How long a page keeps its Web Lock after closing the carrier. Peers treat the lock's release as a disconnect, so this
 * delay lets the last payloads arrive first.
 */
const LINGER_MS = 1000;
const MAX_PEERS = 1024;

/** The discovery messages. Each broadcast is `[sender, content]`, where `content` is a `Word` or a binary payload. */
type Word = 'who' | 'here' | 'bye';

/**
 * Carries payloads between the pages of one browser. Each page receives payloads on its own `BroadcastChannel`. A
 * shared channel is used for discovery: guests send `who`, and members send `here` and `bye`.
 *
 * Each page holds a Web Lock named after its id, and its peers request the same lock. When a peer acquires it, the page
 * has closed or crashed. This carrier therefore does not work without Web Locks.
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

  /**
   * Announces this page and handles messages until the carrier closes. The page must already hold its Web Lock, or
   * peers would acquire the lock and conclude that the page is gone.
   */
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

  /**
   * Opens a channel to the peer, and requests the peer's Web Lock to detect when it closes. Returns false if there are
   * too many peers or the carrier is closed.
   */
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
      // Ignore the error. Either the carrier was closed, or the browser denies Web Locks because site data is blocked.
    }
  }

  #nameOf(peer: string): string {
    return `tabraft/${this.room}/${peer}`;
  }
}
