import type { ChannelPacket } from '../../topics/channel-packet.ts';

/** A guest forgets the senders that it has not heard for longest. */
const MAX_SENDERS = 1024;

/** A guest that moves may get a channel's value from both members. This finds the second copy. */
export class DuplicateFilter {
  /** The `count` of each tab's last value. The tab that was heard longest ago is first. */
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
