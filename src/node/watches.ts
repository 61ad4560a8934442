import type { StoredChange } from '../core/kv/history.ts';
import type { KeyValueListener, KeyValueMachine } from '../core/kv/machine.ts';
import { boundsOfPrefix } from '../core/kv/range.ts';
import type { WatchResponse, WatchMessage, WatchScope } from './contract.ts';
import { itemView } from './item-view.ts';

/** The node's end of the port to a reader. */
export type WatchPort = Pick<MessagePort, 'onmessage' | 'postMessage' | 'close'>;

/** The size of the changes that may wait for a busy reader. The largest transaction has half this size. */
export const MAX_BACKLOG = 32 * 1024 * 1024;
/**
 * The page learns the node's revision when other keys have changed by this much, which is a quarter of the history. So it
 * can resume from the history after a restart, however long its own keys have been quiet.
 */
const PROGRESS_SIZE = 64 * 1024;

/** In characters, with a fixed amount for the change itself. */
const sizeOf = ({ key, value, previous }: StoredChange): number =>
  64 + key.length + (value?.length ?? 0) + (previous?.length ?? 0);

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

  get isIdle(): boolean {
    return this.#watches.size === 0;
  }

  onSet(key: string, value: string | null, previous: string | null): void {
    const change = { revision: this.values.revision, key, value, previous };
    for (const watch of this.#watches) if (watch.notice(change)) this.soon(() => watch.tell());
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

/** Keeps the changes of its own keys until the reader takes them, so writes to other keys cannot displace them. */
class Watch {
  /** Null: the reader gets the state next. */
  #backlog: StoredChange[] | null = [];
  #backlogSize = 0;
  /** The size of the changes of other keys since the last message. */
  #skippedSize = 0;
  /** Whether the reader has asked for the node's revision. */
  #isAsked = false;
  /** The reader is ready for the next message. */
  #isReady = true;

  constructor(
    private readonly scope: WatchScope,
    private readonly port: WatchPort,
    private readonly values: KeyValueMachine,
    private readonly onEnd: () => void,
  ) {
    this.#catchUp(0);
    port.onmessage = ({ data }: MessageEvent<WatchResponse>) => {
      if (data === 'end') {
        this.close();
        return;
      }
      if (data === 'more') this.#isReady = true;
      else this.#isAsked = true;
      this.tell();
    };
  }

  /** Returns whether the caller should schedule a message. */
  notice(change: StoredChange): boolean {
    const wasDue = this.#isDue;
    if (change.revision < (this.scope.from ?? 0)) return false;
    if (this.#covers(change.key)) {
      this.#backlog?.push(change);
      this.#backlogSize += sizeOf(change);
      if (this.#backlogSize > MAX_BACKLOG && !this.#isReady) this.#backlog = null;
    } else {
      this.#skippedSize += sizeOf(change);
    }
    return !wasDue && this.#isDue;
  }

  /** A snapshot has replaced the state at revision `before`. */
  onRestored(before: number): void {
    this.#catchUp(before + 1);
  }

  tell(): void {
    if (!this.#isReady || !this.#isDue) return;
    this.port.postMessage(this.#message(this.#backlog));
    this.#isReady = false;
    this.#isAsked = false;
    this.#backlog = [];
    this.#backlogSize = 0;
    this.#skippedSize = 0;
  }

  get #isDue(): boolean {
    return this.#backlog?.length !== 0 || this.#skippedSize > PROGRESS_SIZE || this.#isAsked;
  }

  /**
   * Takes changes from the cluster's history. The history never reaches back to revision 0, so a new reader gets the
   * state.
   */
  #catchUp(from: number): void {
    const { values, scope } = this;
    const changes = values.hasRevisions ? values.changesFrom(Math.max(from, scope.from ?? 0)) : null;
    if (changes === null) this.#backlog = null;
    else for (const change of changes) this.notice(change);
  }

  close(): void {
    this.port.close();
    this.onEnd();
  }

  #message(changes: StoredChange[] | null): WatchMessage {
    if (changes !== null) return { type: 'changes', revision: this.values.revision, changes };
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
