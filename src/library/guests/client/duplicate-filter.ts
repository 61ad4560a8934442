import type { ChannelPacket } from '../../topics/channel-packet.ts';

/** Beyond this limit, the least recently active sender is evicted. */
const MAX_SENDERS = 1024;

/** Detects duplicate channel messages. A guest that switches members may receive a message from both. */
export class DuplicateFilter {
  /** The `count` of each tab's last message, least recently active tab first. */
  readonly #lastCounts = new Map<string, number>();

  isNew({ tab, count }: ChannelPacket): boolean {
    const lastCount = this.#lastCounts.get(tab) ?? -1;
    if (count <= lastCount) return false;
    this.#lastCounts.delete(tab);
    this.#lastCounts.set(tab, count);
    const [oldest] = this.#lastCounts.keys();
    if (oldest !== undefined && this.#lastCounts.size > MAX_SENDERS) this.#lastCounts.delete(oldest);
    return true;
  }
}
