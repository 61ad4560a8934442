import { GUEST_ID } from '../contract/invitation-terms.ts';
import type { ChannelPacket } from './channel-packet.ts';

/**
 * Beyond this limit, the least recently active stream is evicted.
 *
 * That can only let a late value through, so a guest that invents tab ids cannot block another.
 */
const MAX_STREAMS = 4096;

/**
 * Drops late and duplicate channel values that a guest sends or receives. When a guest switches members, both may
 * forward its values (docs/decisions/guests.md). Order matters only within a stream: one tab's values on one channel.
 *
 * Channels are ordered separately, because a cursor position does not supersede a chat message. A tab that opens during
 * a stall may receive old values first, but never after newer ones.
 */
export class SenderOrder {
  /** The `count` of each stream's last value, least recently active stream first. */
  readonly #lastCounts = new Map<string, number>();
  readonly #isGuest: boolean;

  constructor(selfId: string) {
    this.#isGuest = GUEST_ID.test(selfId);
  }

  accepts({ channel, from, tab, count }: ChannelPacket): boolean {
    // Values between members overtake each other only when their route changes. Dropping them would lose messages.
    if (!this.#isGuest && !GUEST_ID.test(from)) return true;
    const stream = `${tab}/${channel}`;
    const lastCount = this.#lastCounts.get(stream) ?? -1;
    if (count <= lastCount) return false;
    this.#lastCounts.delete(stream);
    this.#lastCounts.set(stream, count);
    const [oldest] = this.#lastCounts.keys();
    if (oldest !== undefined && this.#lastCounts.size > MAX_STREAMS) this.#lastCounts.delete(oldest);
    return true;
  }
}
