import { checkNames } from '../../config/option-names.ts';
import type { ItemView } from '../../node/item-view.ts';
import { sleep } from '../../runtime/clock.ts';
import { checkKey } from '../../runtime/text-checks.ts';
import { ClusterError, invalid } from '../cluster-error.ts';
import type { Change, Entry, RetryOptions, TransactionScope, Updated } from '../types.ts';
import { timeoutOf } from './call-options.ts';
import { instructionsOf } from './instructions.ts';
import type { SharedData } from './shared-data.ts';

const DEFAULT_TIMEOUT_MS = 30_000;
const MAX_BACKOFF_MS = 1000;

/** One call with its deadline and its signal. */
interface Limit {
  /** Rejects if the call must end before `work` does. */
  race<T>(work: Promise<T>): Promise<T>;
  /** The options of the next read or write. Throws if the call must end. */
  options(): { timeoutMs: number };
}

/** Runs callbacks as optimistic transactions: the commit has the revision of each key that they read as a condition. */
export class Transactions<V> {
  /** The end of the last call in each lane. Calls of this tab that would conflict with each other take turns. */
  readonly #lanes = new Map<string, Promise<unknown>>();

  /** `random` returns a fraction from 0 to 1. */
  constructor(
    private readonly data: SharedData<V>,
    private readonly random: () => number,
  ) {}

  async update(
    key: string,
    change: (value: V | undefined) => unknown,
    options?: RetryOptions,
  ): Promise<Updated<V>> {
    if (typeof change !== 'function') throw invalid('update: expected a function');
    const [value, revision] = await this.#run(key, options, async (scope) => {
      const next = (await change((await scope.get(key))?.value)) as V | null;
      if (next === null) scope.delete(key);
      else scope.put(key, next);
      return next;
    });
    return { value, revision };
  }

  async run<T>(callback: (scope: TransactionScope<V>) => T, options?: RetryOptions): Promise<Awaited<T>> {
    if (typeof callback !== 'function') throw invalid('runTransaction: expected a function');
    return (await this.#run(null, options, callback))[0];
  }

  /** Without a lane, the first attempt starts at once. Retries use the lane of the first key that it read. */
  async #run<T>(
    lane: string | null,
    options: RetryOptions | undefined,
    callback: (scope: TransactionScope<V>) => T,
  ): Promise<[Awaited<T>, number]> {
    const { clock } = this.data.deps.platform;
    let conflicts = 0;
    let leaveLane: (() => void) | null = null;
    const [limit, end] = this.#limit(options, () => conflicts);
    try {
      for (; ; conflicts += 1) {
        if (lane !== null && leaveLane === null) {
          const [turn, leave] = this.#enter(lane);
          leaveLane = leave;
          await limit.race(turn);
        }
        const attempt = new Attempt(this.data, limit);
        const startedAt = clock.now();
        const result = await attempt.run(callback);
        if (result !== null) return result;
        this.data.deps.log?.('debug', 'Other writes came in between, so a transaction starts over.', {
          type: 'retry',
          of: 'transaction',
          count: conflicts + 1,
        });
        lane ??= attempt.firstKey;
        const backoffMs = Math.min(MAX_BACKOFF_MS, (clock.now() - startedAt + 1) * 2 ** (conflicts + 1));
        await limit.race(sleep(clock, backoffMs * this.random()));
      }
    } finally {
      leaveLane?.();
      end();
    }
  }

  #enter(lane: string): [turn: Promise<unknown>, leave: () => void] {
    const turn = this.#lanes.get(lane) ?? Promise.resolve();
    let leave = (): void => undefined;
    const left = Promise.all([turn, new Promise<void>((resolve) => (leave = resolve))]).then(() => {
      if (this.#lanes.get(lane) === left) this.#lanes.delete(lane);
    });
    this.#lanes.set(lane, left);
    return [turn, leave];
  }

  #limit(options: RetryOptions = {}, conflicts: () => number): [Limit, end: () => void] {
    const { config, platform } = this.data.deps;
    const problem = checkNames(options, ['timeoutMs', 'signal']);
    if (problem !== null) throw invalid(problem);
    const { signal, timeoutMs = DEFAULT_TIMEOUT_MS } = options;
    const deadline = platform.clock.now() + timeoutOf({ timeoutMs }, config);
    // By default, a missing leader ends this call after the same timeout as any other call.
    const mostMs = timeoutOf(options, config);
    const expired = (): ClusterError =>
      conflicts() > 0
        ? new ClusterError('conflict', 'failed', 'Other writes came in between until the deadline.')
        : new ClusterError('timed-out', 'failed', 'The transaction did not end before its deadline.');
    let stop: (reason: unknown) => void = () => undefined;
    const stopped = new Promise<never>((_, reject) => (stop = reject));
    stopped.catch(() => undefined); // A commit in flight is not interrupted.
    const onAbort = (): void => stop(signal?.reason);
    signal?.addEventListener('abort', onAbort);
    const cancel = platform.clock.after(timeoutMs, () => stop(expired()));
    const limit: Limit = {
      race: (work) => Promise.race([work, stopped]),
      options: () => {
        signal?.throwIfAborted();
        const leftMs = deadline - platform.clock.now();
        if (leftMs <= 0) throw expired();
        return { timeoutMs: Math.min(leftMs, mostMs) };
      },
    };
    return [limit, () => (cancel(), signal?.removeEventListener('abort', onAbort))];
  }
}

/** One run of the callback. Its writes stay in the page until it has returned. */
class Attempt<V> implements TransactionScope<V> {
  readonly #reads = new Map<string, Promise<ItemView | undefined>>();
  /** The revision of each key that was read. 0: it did not exist. */
  readonly #revisions = new Map<string, number>();
  /** `text` is the encoded value. Null: the key is deleted. */
  readonly #writes = new Map<string, { readonly change: Change<V>; readonly text: string | null }>();
  #isOver = false;

  constructor(
    private readonly data: SharedData<V>,
    private readonly limit: Limit,
  ) {}

  get firstKey(): string {
    return [...this.#reads.keys()][0] ?? '';
  }

  /** Null: the commit conflicted with another write. */
  async run<T>(callback: (scope: TransactionScope<V>) => T): Promise<[Awaited<T>, number] | null> {
    const { data, limit } = this;
    limit.options();
    const call = async (): Promise<{ value: Awaited<T> }> => ({ value: await callback(this) });
    const ended = await limit
      .race(call().catch((error: unknown) => ({ error })))
      .finally(() => (this.#isOver = true));
    const conditions = [...this.#revisions].map(([key, revision]) => ({ key, revision }));
    if ('value' in ended && this.#writes.size > 0) {
      const then = [...this.#writes.values()].map(({ change }) => change);
      const { applied, revision } = await data.transact({ if: conditions, then }, limit.options());
      return applied ? [ended.value, revision] : null;
    }
    // The keys were read one after the other. A result or an error counts only if they had these values together.
    if (conditions.length > 1) {
      const items = await limit.race(data.items([...this.#revisions.keys()], limit.options()));
      const revisionOf = (wanted: string): number => items.find(({ key }) => key === wanted)?.revision ?? 0;
      if (conditions.some(({ key, revision }) => revisionOf(key) !== revision)) return null;
    }
    if ('error' in ended) throw ended.error;
    return [ended.value, 0];
  }

  async get(key: string): Promise<Entry<V> | null> {
    const { data, limit } = this;
    this.#check(checkKey(key, data.deps.config.limits.keyBytes));
    const text = this.#writes.get(key)?.text;
    if (text !== undefined)
      return text === null
        ? null
        : { key, value: data.decode(key, text), revision: 0, createdRevision: 0, version: 0 };
    const reading = this.#reads.get(key) ?? data.items([key], limit.options()).then(([item]) => item);
    this.#reads.set(key, reading);
    const item = await reading;
    this.#revisions.set(key, item?.revision ?? 0);
    return item === undefined ? null : { ...item, value: data.decode(key, item.value) };
  }

  put(key: string, value: unknown, options: { readonly ephemeral?: boolean } = {}): void {
    this.#check(checkNames(options, ['ephemeral']));
    this.#write(key, { put: key, value: value as V, ...options });
  }

  delete(key: string): void {
    this.#write(key, { delete: key });
  }

  #write(key: string, change: Change<V>): void {
    this.#check(null);
    const { codec, config, schemas } = this.data.deps;
    const [instruction] = instructionsOf({ then: [change] }, codec, config.limits, schemas);
    const text = instruction !== undefined && 'val' in instruction ? instruction.val : null;
    // The callback may change its object after this call.
    const copy = text === null ? change : { ...change, put: key, value: codec.decode(text) };
    this.#writes.set(key, { change: copy as Change<V>, text });
  }

  #check(problem: string | null): void {
    if (this.#isOver) throw invalid('This transaction has ended. Await its reads within the callback.');
    if (problem !== null) throw invalid(problem);
  }
}
