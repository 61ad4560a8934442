import type { WatchMessage, WatchScope } from '../../../../node/contract/contract.ts';
import type { Watch } from '../../../data/reads/watch.ts';
import { MAX_WATCHES, type RequestOf } from '../../protocol/messages.ts';
import type { SessionContext } from './session-context.ts';

/** The node keeps the changes of a watch for so many ticks while its guest does not ask for more. */
const PATIENCE_TICKS = 5;

interface Feed {
  /** Where the watch would start again. */
  scope: WatchScope;
  /** Null: it waits for its turn, or the guest was too slow. */
  watch: Watch<WatchMessage> | null;
  /** For how many ticks the guest has had a message without asking for more. Null: it waits for one. */
  idleTicks: number | null;
}

/** The watches of one guest. Each has one message on its way, as between a page and its node. */
export class WatchHandler<V> {
  readonly #feeds = new Map<number, Feed>();

  constructor(private readonly served: SessionContext<V>) {}

  open({ id, scope, from, also }: RequestOf<'watch'>): void {
    const hasAlso = [...this.#feeds.values()].some((feed) => feed.scope.also);
    if (this.#feeds.has(id) || this.#feeds.size >= MAX_WATCHES || (also && hasAlso))
      throw new Error('The guest has too many watches.');
    if (!this.served.check(id, [scope, ...(also ?? [])])) return;
    const whole = { ...scope, ...(from !== undefined && { from }), ...(also && { also }) };
    const feed = { scope: whole, watch: null, idleTicks: null };
    this.#feeds.set(id, feed);
    this.#start(id, feed);
  }

  feed({ id, response }: RequestOf<'feed'>): void {
    const feed = this.#feeds.get(id);
    if (feed === undefined) return;
    if (response === 'more') {
      if (feed.idleTicks === null) throw new Error('The guest has asked for more already.');
      feed.idleTicks = null;
      if (feed.watch === null) this.#start(id, feed);
      else this.#pass(id, feed, feed.watch).catch(() => this.served.end());
    } else if (response === 'now') {
      feed.watch?.ask();
    } else if (response !== 'end' && feed.scope.also && this.served.check(id, response)) {
      feed.scope = { ...feed.scope, also: response };
      feed.watch?.watchAlso(response);
    } else {
      this.#feeds.delete(id);
      void feed.watch?.return();
    }
  }

  /** A guest that does not read must not make the node keep changes. Its watch starts again when it asks for more. */
  tick(): void {
    for (const feed of this.#feeds.values()) {
      if (feed.idleTicks === null || (feed.idleTicks += 1) <= PATIENCE_TICKS) continue;
      void feed.watch?.return();
      feed.watch = null;
    }
  }

  close(): void {
    for (const { watch } of this.#feeds.values()) void watch?.return();
    this.#feeds.clear();
  }

  /** The first message may have a whole state, so it waits for its turn. */
  #start(id: number, feed: Feed): void {
    this.served.inTurn(async () => {
      if (this.#feeds.get(id) !== feed) return;
      feed.watch = this.served.data.open(feed.scope, function* (message) {
        yield message;
      });
      // A watch that continues would otherwise hold the turn until a key changes.
      if (feed.scope.from !== undefined) feed.watch.ask();
      await this.#pass(id, feed, feed.watch);
    });
  }

  async #pass(id: number, feed: Feed, watch: Watch<WatchMessage>): Promise<void> {
    await this.served.drained();
    const { value: message } = await watch.next();
    if (message === undefined || this.#feeds.get(id) !== feed) return;
    feed.scope = { ...feed.scope, from: Math.max(message.revision + 1, feed.scope.from ?? 0) };
    feed.idleTicks = 0;
    await this.served.send({ type: 'watch', id, message: this.#filtered(message) });
  }

  #filtered(message: WatchMessage): WatchMessage {
    const isAllowed = ({ key }: { readonly key: string }): boolean => this.served.permit.allows({ key });
    const also = message.also && { also: { ...message.also, items: message.also.items.filter(isAllowed) } };
    return message.type === 'state'
      ? { ...message, ...also, items: message.items.filter(isAllowed) }
      : { ...message, ...also, changes: message.changes.filter(isAllowed) };
  }
}
