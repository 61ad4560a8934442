import type { StoredChange } from '../../core/kv/history.ts';
import type { WatchAnswer, WatchMessage, WatchScope } from '../../node/contract.ts';

/** What has become of a key, as texts. A null value: it does not exist. `previous` is known only of what was seen. */
export type TextChange = StoredChange;

/** Asks a node to tell `port` what happens to some keys. */
export type Follow = (scope: WatchScope, port: MessagePort, isResumed: boolean) => void;

type Waiting = (result: IteratorResult<TextChange, undefined>) => void;

const DONE = { done: true, value: undefined } as const;

/**
 * What happens to some keys, as this tab's node applies it: first their state, then each change. It goes on when the node
 * is restarted.
 */
export class Watch implements AsyncIterableIterator<TextChange, undefined> {
  /** What was told of each key that exists. */
  #known: Map<string, string> | null = null;
  /** The revision of the next change. Null: the reader wants the state first. */
  #from: number | null;
  #told: TextChange[] = [];
  /** How many of `#told` were read. */
  #read = 0;
  #waiting: { resolve: Waiting; reject: (reason: Error) => void }[] = [];
  #port: MessagePort | null = null;
  /** The node waits until it is asked for more. */
  #hasPaused = false;
  #end: { readonly error: Error | null } | null = null;

  /** `onMissed`: changes have been missed, and the state comes next. */
  constructor(
    private readonly scope: WatchScope,
    private readonly onEnd: () => void,
    private readonly onMissed: (revision: number) => void = () => undefined,
  ) {
    this.#from = scope.from ?? null;
  }

  /** Takes another node as the source, from now on. */
  follow({ port1, port2 }: MessageChannel, node: Follow): void {
    if (this.#end !== null) return;
    this.#release();
    this.#port = port1;
    port1.onmessage = ({ data }: MessageEvent<WatchMessage>) => this.#onMessage(data);
    const { scope } = this;
    const keys = 'key' in scope ? { key: scope.key } : { prefix: scope.prefix };
    node(this.#from === null ? keys : { ...keys, from: this.#from }, port2, this.#known !== null);
  }

  async next(): Promise<IteratorResult<TextChange, undefined>> {
    const change = this.#told[this.#read];
    if (change !== undefined) {
      this.#read += 1;
      return { done: false, value: change };
    }
    this.#forget();
    if (this.#end !== null) {
      const { error } = this.#end;
      this.#end = { error: null }; // told once
      if (error !== null) throw error;
      return DONE;
    }
    const answer = new Promise<IteratorResult<TextChange, undefined>>((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
    });
    if (this.#hasPaused) {
      this.#hasPaused = false;
      this.#answer('more');
    }
    return answer;
  }

  return(): Promise<IteratorResult<TextChange, undefined>> {
    this.end(null);
    this.#forget();
    return Promise.resolve(DONE);
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  /** What was told before can still be read. Then the loop ends, or throws `error`. */
  end(error: Error | null): void {
    if (this.#end !== null) return;
    this.#end = { error };
    this.#release();
    const [first, ...others] = this.#waiting;
    this.#waiting = [];
    if (first !== undefined && error !== null) {
      this.#end = { error: null };
      first.reject(error);
    } else first?.resolve(DONE);
    for (const { resolve } of others) resolve(DONE);
    this.onEnd();
  }

  #onMessage(message: WatchMessage): void {
    this.#hasPaused = true;
    if (message.type === 'state') {
      if (this.#from !== null) this.onMissed(message.revision);
      for (const change of this.#differences(message)) this.#tell(change);
      this.#from = message.revision === 0 ? null : message.revision + 1;
    } else {
      this.#known ??= new Map();
      for (const change of message.changes) {
        this.#tell(change);
        this.#from = change.revision + 1;
      }
    }
    if (this.#waiting.length > 0) {
      this.#hasPaused = false;
      this.#answer('more');
    }
  }

  /** The first state of a single key is told also where the key does not exist. */
  #differences({ revision, items }: WatchMessage & { type: 'state' }): TextChange[] {
    const state = new Map(items.map(({ key, value }) => [key, value]));
    const known = this.#known;
    this.#known ??= new Map();
    const previousOf = (key: string): string | null => known?.get(key) ?? null;
    const gone = [...(known?.keys() ?? [])].filter((key) => !state.has(key));
    if (known === null && 'key' in this.scope && !state.has(this.scope.key)) gone.push(this.scope.key);
    return [
      ...gone.map((key) => ({ revision, key, value: null, previous: previousOf(key) })),
      ...items
        .filter(({ key, value }) => known?.get(key) !== value)
        .map((item) => ({
          ...{ revision: item.revision, key: item.key, value: item.value, previous: previousOf(item.key) },
        })),
    ];
  }

  #tell(change: TextChange): void {
    const { key, value } = change;
    if (value === null) this.#known?.delete(key);
    else this.#known?.set(key, value);
    const waiting = this.#waiting.shift();
    if (waiting === undefined) this.#told.push(change);
    else waiting.resolve({ done: false, value: change });
  }

  #forget(): void {
    this.#told = [];
    this.#read = 0;
  }

  #answer(answer: WatchAnswer): void {
    this.#port?.postMessage(answer);
  }

  #release(): void {
    this.#answer('end');
    this.#port?.close();
    this.#port = null;
    this.#hasPaused = false;
  }
}
