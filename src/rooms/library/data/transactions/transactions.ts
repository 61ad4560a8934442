import type { Instruction } from '../../../../core/kv/instruction.ts';
import type { KeyRange } from '../../../../core/kv/range.ts';
import type { ItemView } from '../../../../node/contract/item-view.ts';
import { checkKey, checkWrite } from '../../../../shared/base/text-checks.ts';
import { ClusterError, invalid } from '../../../../tab/api/cluster-error.ts';
import type { RetryOptions, TransactionScope, Updated } from '../../../../tab/api/types.ts';
import { check } from '../../../../tab/data/calls/call-options.ts';
import type { Claim } from '../../../../tab/data/calls/claims.ts';
import type { QueuePlace } from '../../../../tab/data/calls/data-calls.ts';
import { ReadSet } from './read-set.ts';
import type { SharedData } from '../../../../tab/data/writes/shared-data.ts';
import { openScope } from './transaction-scope.ts';
import { isRefusal, RetryLimit } from './retry-limit.ts';
import { UpdateCall } from './update-call.ts';
import { UpdateQueue } from './update-queue.ts';

/** Runs callbacks as optimistic transactions: the commit has a condition for each key and range that they read. */
export class Transactions<V> {
  /**
   * Per-key queues ("lanes") that serialize this tab's conflicting transactions. Each promise resolves when the last
   * transaction in its lane ends.
   */
  readonly #lanes = new Map<string, Promise<unknown>>();
  readonly #updates = new Map<string, UpdateQueue<V>>();

  constructor(private readonly data: SharedData<V>) {}

  async update(
    key: string,
    change: (value: V | undefined) => unknown,
    options?: RetryOptions,
  ): Promise<Updated<V>> {
    if (typeof change !== 'function') throw invalid('update: expected a function');
    check(checkKey(key, this.data.deps.config.limits.keyBytes));
    const call = new UpdateCall(this.data, key, change, new RetryLimit(this.data, options));
    const queue = this.#updates.get(key) ?? new UpdateQueue(this.data, key, () => this.#updates.delete(key));
    this.#updates.set(key, queue);
    return queue.add(call);
  }

  /**
   * Runs a transaction. The first attempt starts immediately. After a conflict, the transaction queues behind this
   * tab's other retrying transactions that read the same first key.
   */
  async run<T>(callback: (scope: TransactionScope<V>) => T, options?: RetryOptions): Promise<Awaited<T>> {
    if (typeof callback !== 'function') throw invalid('runTransaction: expected a function');
    const limit = new RetryLimit(this.data, options);
    let claim: Claim | null = null;
    let leaveLane: (() => void) | null = null;
    try {
      for (;;) {
        const attempt = new Attempt(this.data, limit, limit.conflicts > 0);
        const result = await attempt.run(callback).catch((error: unknown) => {
          if (isRefusal(error) && attempt.isOfOtherHistory) return null;
          throw error;
        });
        if (result !== null) return result.value;
        limit.onConflict();
        if (leaveLane === null) {
          const [turn, leave] = this.#enter(attempt.instructions[0]?.key ?? '');
          leaveLane = leave;
          // The lane may be held by a later transaction with a large commit.
          await limit.race(turn).finally(this.data.progress.beginWait(limit.deadline));
        }
        claim ??= this.data.calls.claims.take();
        await limit.race(claim.turn(attempt.instructions));
      }
    } finally {
      claim?.release();
      leaveLane?.();
      limit.end();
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
}

/**
 * One run of the callback on the local replica. If the replica is stale, the commit's conditions fail. A retry
 * therefore begins with a linearizable read.
 */
class Attempt<V> {
  /** The conditions and changes, once the callback has ended. */
  instructions: readonly Instruction[] = [];
  /** Retries go to the front of the tab's call queue, because earlier calls may be blocked by the retry's own claim. */
  readonly #place: QueuePlace;
  /** The linearizable read with which a retry begins. */
  #firstRead: Promise<unknown> | null = null;
  /**
   * The node that served this attempt's linearizable read. Its replica has every write committed before the attempt.
   */
  #freshNode: unknown;
  readonly #historyChanges: number;

  constructor(
    private readonly data: SharedData<V>,
    private readonly limit: RetryLimit,
    private readonly isRetry: boolean,
  ) {
    this.#place = isRetry ? 'first' : 'last';
    this.#historyChanges = data.calls.historyChanges;
  }

  get isOfOtherHistory(): boolean {
    return this.data.calls.historyChanges !== this.#historyChanges;
  }

  /** Runs the callback and commits its writes. Returns null if the attempt conflicted and must be retried. */
  async run<T>(callback: (scope: TransactionScope<V>) => T): Promise<{ value: Awaited<T> } | null> {
    const { data, limit } = this;
    limit.options();
    const reads = new ReadSet({
      item: async (key) => (await this.#read([key]))[0],
      range: (range) => this.#read(range),
    });
    const { tx, writes, finish, end } = openScope(data, reads, {
      subject: 'A transaction',
    });
    const call = async (): Promise<{ value: Awaited<T> }> => {
      const value = await callback(tx);
      await finish();
      return { value };
    };
    const ended = await limit.race(call().catch((error: unknown) => ({ error }))).finally(end);
    if (this.isOfOtherHistory) return null;
    const conditions = [...reads.conditions];
    if ('value' in ended && writes.size > 0) {
      this.instructions = [...conditions, ...writes.values()];
      const problem = checkWrite(this.instructions, data.deps.config.limits);
      if (problem !== null) throw invalid(problem);
      const fence = data.checkVersion(this.instructions);
      const { timeout } = limit.options();
      const { maxHoldMs } = limit;
      const { applied } = await data.commit(this.instructions, timeout, this.#place, { maxHoldMs, fence });
      return applied ? ended : null;
    }
    this.instructions = conditions;
    // There is nothing to write, but the result or error may be based on stale reads. Retry unless all reads were
    // current at a single moment during this call.
    if (!(await limit.race(this.#holdTogether(conditions)))) return null;
    if ('error' in ended) throw ended.error;
    return ended;
  }

  async #read(of: readonly string[] | KeyRange): Promise<readonly ItemView[]> {
    const { data, limit } = this;
    if (this.isRetry && this.#firstRead === null) {
      const { node } = data.calls;
      const reading = data.items(of, limit.options(), 'first');
      this.#firstRead = reading.then(
        () => (this.#freshNode = node),
        () => undefined, // The callback receives the error through `reading`.
      );
      return reading;
    }
    if (this.isRetry) await this.#firstRead;
    return data.items(of, { ...limit.options(), consistency: 'local', comparesRevisions: true });
  }

  async #holdTogether(conditions: readonly Instruction[]): Promise<boolean> {
    const { data, limit } = this;
    const isFresh = data.calls.node !== null && data.calls.node === this.#freshNode;
    if (conditions.length <= Number(isFresh)) return true;
    const keys = conditions.filter((condition) => condition.op === 'ASSERT_REVISION');
    if (keys.length < conditions.length) {
      // Range conditions can only be checked by a commit. This one writes nothing, so its errors are reported as
      // `failed` rather than `unknown`.
      const checked = data
        .commit(conditions, limit.options().timeout, this.#place)
        .catch((error: unknown) => {
          throw error instanceof ClusterError ? new ClusterError(error.code, 'failed', error.message) : error;
        });
      return (await checked).applied;
    }
    const consistency = isFresh ? 'local' : 'linearizable';
    const items = await data.items(
      keys.map(({ key }) => key),
      { ...limit.options(), consistency, comparesRevisions: true },
      this.#place,
    );
    const revisions = new Map(items.map(({ key, revision }) => [key, revision]));
    return keys.every(({ key, revision }) => (revisions.get(key) ?? 0) === revision);
  }
}
