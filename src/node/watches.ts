import type { StoredChange } from '../core/kv/history.ts';
import type { KeyValueListener, KeyValueMachine } from '../core/kv/machine.ts';
import { boundsOfPrefix } from '../core/kv/range.ts';
import type { WatchAnswer, WatchMessage, WatchScope } from './contract.ts';
import { itemView } from './item-view.ts';

/** The node's end of the way to a reader. */
export type WatchPort = Pick<MessagePort, 'onmessage' | 'postMessage' | 'close'>;

/** Sends changes to pages when this node applies them. Watches cause no traffic in the cluster. */
export class Watches implements KeyValueListener {
  readonly #watches = new Set<Watch>();

  constructor(
    private readonly values: KeyValueMachine,
    private readonly soon: (callback: () => void) => void,
  ) {}

  add(scope: WatchScope, port: WatchPort): void {
    const watch = new Watch(scope, port, this.values, () => this.#watches.delete(watch));
    this.#watches.add(watch);
    watch.tell();
  }

  onSet(key: string): void {
    for (const watch of this.#watches) if (watch.notice(key)) this.soon(() => watch.tell());
  }

  onRestored(before: number): void {
    for (const watch of this.#watches) {
      watch.onRestored(before);
      this.soon(() => watch.tell());
    }
  }

  close(): void {
    for (const watch of this.#watches) watch.close();
  }
}

/** Reads from the machine's history, so changes that wait for a slow reader take no memory of their own. */
class Watch {
  /** The reader knows all changes before this revision, or does not want them. */
  #next = 0;
  /** There may be something to tell. */
  #isDue = true;
  /** The reader is ready for the next message. */
  #isReady = true;

  constructor(
    private readonly scope: WatchScope,
    private readonly port: WatchPort,
    private readonly values: KeyValueMachine,
    private readonly onEnd: () => void,
  ) {
    // The history never reaches back to 0, so the reader gets the state.
    if (values.hasRevisions) this.#next = scope.from ?? 0;
    port.onmessage = ({ data }: MessageEvent<WatchAnswer>) => {
      if (data === 'end') {
        this.close();
        return;
      }
      this.#isReady = true;
      this.tell();
    };
  }

  /** A key has changed. Returns whether the caller should plan a message. */
  notice(key: string): boolean {
    const { revision } = this.values;
    if (this.#isDue || revision < this.#next || !this.#covers(key)) return false;
    this.#next = revision;
    this.#isDue = true;
    return this.#isReady;
  }

  /** A snapshot has replaced the state at revision `before`. */
  onRestored(before: number): void {
    if (!this.values.hasRevisions) this.#next = 0;
    else if (!this.#isDue) this.#next = Math.max(this.#next, before + 1);
    this.#isDue = true;
  }

  tell(): void {
    if (!this.#isReady || !this.#isDue) return;
    const found = this.values.changesFrom(this.#next);
    const changes = found?.filter(({ key }) => this.#covers(key)) ?? null;
    // A node that has just started may not have come to the revision yet at which the reader goes on.
    this.#next = Math.max(this.#next, this.values.revision + 1);
    this.#isDue = false;
    if (changes?.length === 0) return;
    this.#isReady = false;
    this.port.postMessage(this.#message(changes));
  }

  close(): void {
    this.port.close();
    this.onEnd();
  }

  #message(changes: StoredChange[] | null): WatchMessage {
    if (changes !== null) return { type: 'changes', changes };
    return { type: 'state', revision: this.values.revision, items: this.#state() };
  }

  #covers(key: string): boolean {
    return 'key' in this.scope ? key === this.scope.key : key.startsWith(this.scope.prefix);
  }

  #state(): Extract<WatchMessage, { type: 'state' }>['items'] {
    if ('key' in this.scope) {
      const item = this.values.item(this.scope.key);
      return item === null ? [] : [itemView(this.scope.key, item, this.values.hasRevisions)];
    }
    const all = { ...boundsOfPrefix(this.scope.prefix), limit: Number.POSITIVE_INFINITY, isReversed: false };
    return this.values.range(all).map(([key, item]) => itemView(key, item, this.values.hasRevisions));
  }
}
