import { checkNames } from '../../../config/option-names.ts';
import type { Instruction } from '../../../core/kv/instruction.ts';
import type { KeyRange } from '../../../core/kv/range.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import { checkKey, checkWrite } from '../../../base/text-checks.ts';
import { ClusterError, invalid } from '../../api/cluster-error.ts';
import type { RetryOptions, TransactionScope, Updated } from '../../api/types.ts';
import { check, timeoutOf } from '../calls/call-options.ts';
import type { Claim } from '../calls/claims.ts';
import type { QueuePlace } from '../calls/data-calls.ts';
import { PredictedUpdate } from './predicted-update.ts';
import { ReadSet } from './read-set.ts';
import type { SharedData } from '../writes/shared-data.ts';
import { openScope } from './transaction-scope.ts';

/** One call with its deadline and its signal. */
interface Limit {
  /** Rejects if the call must end before `work` does. */
  race<T>(work: Promise<T>): Promise<T>;
  /** The options of the next read or write. Throws if the call must end. */
  options(): { timeoutMs: number };
}

/** Runs callbacks as optimistic transactions: the commit has a condition for each key and range that they read. */
export class Transactions<V> {
  /** The end of the last call in each lane. Calls of this tab that would conflict with each other take turns. */
  readonly #lanes = new Map<string, Promise<unknown>>();

  constructor(private readonly data: SharedData<V>) {}

  async update(
    key: string,
    change: (value: V | undefined) => unknown,
    options?: RetryOptions,
  ): Promise<Updated<V>> {
    if (typeof change !== 'function') throw invalid('update: expected a function');
    check(checkKey(key, this.data.deps.config.limits.keyBytes));
    const update = new PredictedUpdate(this.data, key, change);
    try {
      const [value, revision] = await this.#run(update, options, async (scope) => {
        const next = (await change((await scope.get(key))?.value)) as V | null;
        if (next === null) scope.delete(key);
        else scope.put(key, next);
        return next;
      });
      return { value, revision };
    } finally {
      this.data.pendingWrites.delete(update.pending);
    }
  }

  async run<T>(callback: (scope: TransactionScope<V>) => T, options?: RetryOptions): Promise<Awaited<T>> {
    if (typeof callback !== 'function') throw invalid('runTransaction: expected a function');
    return (await this.#run(null, options, callback))[0];
  }

  /** An update uses the lane of its key. Any other first attempt starts at once, and retries use the lane of the first key that it read. */
  async #run<T>(
    update: PredictedUpdate<V> | null,
    options: RetryOptions | undefined,
    callback: (scope: TransactionScope<V>) => T,
  ): Promise<[Awaited<T>, number]> {
    let lane = update?.key ?? null;
    let conflicts = 0;
    let claim: Claim | null = null;
    let lost: readonly Instruction[] = [];
    let leaveLane: (() => void) | null = null;
    const [limit, end] = this.#limit(options, () => conflicts);
    try {
      for (; ; conflicts += 1) {
        if (lane !== null && leaveLane === null) {
          const [turn, leave] = this.#enter(lane);
          leaveLane = leave;
          await limit.race(turn);
        }
        if (conflicts > 0) await limit.race((claim ??= this.data.calls.claims.take()).turn(lost));
        const attempt = new Attempt(this.data, limit, conflicts > 0, update);
        const result = await attempt.run(callback).catch((error: unknown) => {
          const isRefused =
            error instanceof ClusterError && error.code === 'not-running' && error.outcome === 'failed';
          if (isRefused && attempt.isOfOtherHistory) return null;
          throw error;
        });
        if (result !== null) return result;
        update?.onConflict();
        this.data.deps.log?.('debug', 'Other writes came in between, so a transaction starts over.', {
          type: 'retry',
          of: 'transaction',
          count: conflicts + 1,
        });
        lost = attempt.instructions;
        lane ??= lost[0]?.key ?? '';
      }
    } finally {
      claim?.release();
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
    const { data } = this;
    const { platform } = data.deps;
    const problem = checkNames(options, ['timeoutMs', 'signal']);
    if (problem !== null) throw invalid(problem);
    const { signal } = options;
    const timeoutMs = timeoutOf(options, data.longTimeoutMs);
    const deadline = platform.clock.now() + timeoutMs;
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
        // By default, a missing leader ends this call after the same timeout as any other call.
        return { timeoutMs: Math.min(leftMs, timeoutOf(options, data.defaultTimeoutMs)) };
      },
    };
    return [limit, () => (cancel(), signal?.removeEventListener('abort', onAbort))];
  }
}

/**
 * One run of the callback, on the tab's own copy. That copy may be stale, which the conditions reveal. A retry first brings
 * it up to date.
 */
class Attempt<V> {
  /** The conditions and changes, once the callback has ended. */
  instructions: readonly Instruction[] = [];
  /** A retry has a claim, for which earlier calls of this tab may be waiting. */
  readonly #place: QueuePlace;
  /** The linearizable read with which a retry begins. */
  #firstRead: Promise<unknown> | null = null;
  /** The node whose copy has everything that was committed before this attempt. */
  #freshNode: unknown;
  readonly #historyChanges: number;

  constructor(
    private readonly data: SharedData<V>,
    private readonly limit: Limit,
    private readonly isRetry: boolean,
    private readonly update: PredictedUpdate<V> | null,
  ) {
    this.#place = isRetry ? 'first' : 'last';
    this.#historyChanges = data.calls.historyChanges;
  }

  get isOfOtherHistory(): boolean {
    return this.data.calls.historyChanges !== this.#historyChanges;
  }

  /** Null: the attempt conflicted with another write. */
  async run<T>(callback: (scope: TransactionScope<V>) => T): Promise<[Awaited<T>, number] | null> {
    const { data, limit, update } = this;
    limit.options();
    let lastRead: ItemView | undefined;
    const reads = new ReadSet({
      item: async (key) => {
        [lastRead] = await this.#read([key]);
        return lastRead;
      },
      range: (range) => this.#read(range),
    });
    const { tx, writes, end } = openScope(data, reads);
    const call = async (): Promise<{ value: Awaited<T> }> => ({ value: await callback(tx) });
    const ended = await limit.race(call().catch((error: unknown) => ({ error }))).finally(end);
    if (this.isOfOtherHistory) return null;
    const conditions = [...reads.conditions];
    if ('value' in ended && writes.size > 0) {
      this.instructions = [...conditions, ...writes.values()];
      const problem = checkWrite(this.instructions, data.deps.config.limits);
      if (problem !== null) throw invalid(problem);
      const { timeoutMs } = limit.options();
      const committed = data.commit(this.instructions, timeoutMs, this.#place, update?.pending);
      update?.onCommit({ before: lastRead?.value ?? null, after: writes.get(update.key)?.val });
      const { applied, revision } = await committed;
      return applied ? [ended.value, revision] : null;
    }
    this.instructions = conditions;
    // A result or an error counts only if the reads were all true at one moment of this call.
    if (!(await limit.race(this.#holdTogether(conditions)))) return null;
    if ('error' in ended) throw ended.error;
    return [ended.value, 0];
  }

  async #read(of: readonly string[] | KeyRange): Promise<readonly ItemView[]> {
    const { data, limit } = this;
    if (this.isRetry && this.#firstRead === null) {
      const { node } = data.calls;
      const reading = data.items(of, limit.options(), 'first');
      this.#firstRead = reading.then(
        () => (this.#freshNode = node),
        () => undefined, // The callback gets the error.
      );
      return reading;
    }
    if (this.isRetry) await this.#firstRead;
    return data.items(of, { ...limit.options(), consistency: 'local' });
  }

  async #holdTogether(conditions: readonly Instruction[]): Promise<boolean> {
    const { data, limit } = this;
    const isFresh = data.calls.node !== null && data.calls.node === this.#freshNode;
    if (conditions.length <= Number(isFresh)) return true;
    const keys = conditions.filter((condition) => condition.op === 'ASSERT_REVISION');
    if (keys.length < conditions.length) {
      // Only the state machine compares ranges. Conditions change nothing, so their outcome is never unknown.
      const checked = data
        .commit(conditions, limit.options().timeoutMs, this.#place)
        .catch((error: unknown) => {
          throw error instanceof ClusterError ? new ClusterError(error.code, 'failed', error.message) : error;
        });
      return (await checked).applied;
    }
    const options = { ...limit.options(), consistency: isFresh ? 'local' : 'linearizable' } as const;
    const items = await data.items(
      keys.map(({ key }) => key),
      options,
      this.#place,
    );
    const revisions = new Map(items.map(({ key, revision }) => [key, revision]));
    return keys.every(({ key, revision }) => (revisions.get(key) ?? 0) === revision);
  }
}
