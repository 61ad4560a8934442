import { GUEST_ID } from '../contract/invitation-terms.ts';
import type { ChannelPacket } from './channel-packet.ts';

/** Beyond this limit, the least recently active sender is evicted. */
const MAX_SENDERS = 1024;

/**
 * Drops late and duplicate channel values that a guest sends or receives. When a guest switches members, both may
 * forward its values (docs/decisions/guests.md).
 */
export class SenderOrder {
  /** The `count` of each tab's last value, least recently active tab first. */
  readonly #lastCounts = new Map<string, number>();
  readonly #isGuest: boolean;

  constructor(selfId: string) {
    this.#isGuest = GUEST_ID.test(selfId);
  }

  accepts({ from, tab, count }: ChannelPacket): boolean {
    if (!this.#isGuest && !GUEST_ID.test(from)) return true;
    const lastCount = this.#lastCounts.get(tab) ?? -1;
    if (count <= lastCount) return false;
    this.#lastCounts.delete(tab);
    this.#lastCounts.set(tab, count);
    const [oldest] = this.#lastCounts.keys();
    if (oldest !== undefined && this.#lastCounts.size > MAX_SENDERS) this.#lastCounts.delete(oldest);
    return true;
  }
}
