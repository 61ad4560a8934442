import type { Message } from '../../topics/channels.ts';

/** A guest forgets the senders that it has not heard for longest. */
const MAX_SENDERS = 1024;

/** A guest that moves may get a channel's message from both members. This finds the second copy. */
export class DuplicateFilter {
  readonly #counts = new Map<string, number>();

  isNew([, , , tab, count]: Message): boolean {
    if (count <= (this.#counts.get(tab) ?? -1)) return false;
    this.#counts.delete(tab);
    this.#counts.set(tab, count);
    const [oldest = ''] = this.#counts.keys();
    if (this.#counts.size > MAX_SENDERS) this.#counts.delete(oldest);
    return true;
  }
}
