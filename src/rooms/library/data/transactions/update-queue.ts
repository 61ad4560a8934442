import { sleep } from '../../../../shared/base/clock.ts';
import { afterTimeout, dueAt, timeoutUntil } from '../../../../shared/base/deadline.ts';
import type { Instruction } from '../../../../core/kv/instruction.ts';
import type { ItemView } from '../../../../node/contract/item-view.ts';
import type { Consistency, Failure } from '../../../../shared/base/results.ts';
import type { Updated } from '../../../../tab/api/types.ts';
import type { Claim } from '../../../../tab/data/calls/claims.ts';
import type { SharedData } from '../../../../tab/data/writes/shared-data.ts';
import { isRefusal } from './retry-limit.ts';
import type { UpdateCall, UpdateRun } from './update-call.ts';

/** The maximum number of updates in one batch, which limits how long a batch blocks the page. */
const MAX_BATCH_CALLS = 256;

const IN_FLIGHT: Failure = {
  code: 'timed-out',
  outcome: 'unknown',
  reason: 'The update was not confirmed before its deadline.',
};

interface Resolvers<V> {
  readonly resolve: (updated: Updated<V>) => void;
  readonly reject: (error: unknown) => void;
}

/** The updates that share one commit, with their results. Each update's input is the previous update's output. */
type Batch<V> = Map<UpdateCall<V>, UpdateRun<V>>;

/**
 * This tab's pending updates of one key. They run in call order, and those that have queued up share one conditional
 * write. Each call keeps its own result, error, deadline and signal.
 */
export class UpdateQueue<V> {
  readonly #calls = new Map<UpdateCall<V>, Resolvers<V>>();
  #isWorking = false;
  /**
   * The claim that delays other tabs' writes to the key. It is taken after a conflict, and released once all calls that
   * conflicted have ended.
   */
  #claim: Claim | null = null;

  constructor(
    private readonly data: SharedData<V>,
    private readonly key: string,
    private readonly onEmpty: () => void,
  ) {}

  add(call: UpdateCall<V>): Promise<Updated<V>> {
    return new Promise((resolve, reject) => {
      this.#calls.set(call, { resolve, reject });
      call.limit.stopped.catch((reason: unknown) => {
        if (!call.isSent) this.#remove(call)?.reject(reason);
      });
      if (!this.#isWorking) void this.#work();
      // A view's listener may write too, so queue this call before notifying the views.
      this.data.pendingWrites.add(call.pending);
    });
  }

  /** Removes a call from the queue and returns its resolvers, or undefined if it was already removed. */
  #remove(call: UpdateCall<V>): Resolvers<V> | undefined {
    const resolvers = this.#calls.get(call);
    if (this.#calls.delete(call)) {
      this.data.pendingWrites.delete(call.pending);
      call.limit.end();
    }
    return resolvers;
  }

  async #work(): Promise<void> {
    this.#isWorking = true;
    // A `Map` iterator is live: it skips calls that an earlier batch completed, and visits calls added in the meantime.
    for (const first of this.#calls.keys()) {
      if (first.limit.conflicts === 0) this.#releaseClaim();
      while (this.#calls.has(first)) await this.#attempt(first);
    }
    this.#releaseClaim();
    this.onEmpty();
  }

  #releaseClaim(): void {
    this.#claim?.release();
    this.#claim = null;
  }

  /**
   * Tries to run and commit a batch that starts with `first`. The first attempt reads the local replica, which may be
   * stale. A retry claims the key and uses a linearizable read.
   */
  async #attempt(first: UpdateCall<V>): Promise<void> {
    const { calls } = this.data;
    const { historyChanges } = calls;
    const isRetry = first.limit.conflicts > 0;
    try {
      if (isRetry) {
        this.#claim ??= calls.claims.take();
        await first.limit.race(this.#claim.turn(this.#instructions(0, null)));
      }
      const item = await this.#read(first, isRetry ? 'linearizable' : 'local');
      const batch = await this.#runCalls(first, item?.value ?? null);
      // Later calls build on earlier results, so discard the batch if one of its calls timed out or was aborted.
      if (!this.#dropStopped(batch) || historyChanges !== calls.historyChanges) return;
      const text = [...batch.values()].findLast(({ after }) => after !== undefined)?.after;
      if (text === undefined) await this.#confirmErrors(first, batch, item);
      else
        await this.#commit(
          first,
          batch,
          this.#instructions(item?.revision ?? 0, text, ownerAfter(batch, item)),
        );
    } catch (error) {
      const failed = [...this.#calls.keys()].filter((call) => call === first || call.isSent);
      if (isRefusal(error) && historyChanges !== calls.historyChanges) this.#onConflict(failed);
      else for (const call of failed) this.#remove(call)?.reject(error);
    }
  }

  async #read({ limit }: UpdateCall<V>, consistency: Consistency): Promise<ItemView | undefined> {
    // A retry goes to the front of the queue, because earlier calls may be blocked by its claim.
    const place = limit.conflicts > 0 ? 'first' : undefined;
    const options = { ...limit.options(), consistency, withOwners: true, comparesRevisions: true };
    const [item] = await limit.race(this.data.items([this.key], options, place));
    return item;
  }

  async #runCalls(first: UpdateCall<V>, stored: string | null): Promise<Batch<V>> {
    const { calls, deps } = this.data;
    // A retry skips ahead of this tab's writes that are waiting for a claim. Exclude updates that have not conflicted
    // from its batch, so that they do not skip ahead too.
    const isOvertaking = first.limit.conflicts > 0 && calls.isHolding;
    const batch: Batch<V> = new Map();
    let text = stored;
    for (const call of [...this.#calls.keys()].slice(0, MAX_BATCH_CALLS)) {
      if (isOvertaking && call.limit.conflicts === 0) break;
      const running = call.run(text);
      // Except for the first call, defer a slow async `change` function to the next batch, where it runs again. Waiting
      // for it could deadlock, because it may be awaiting an earlier update in this batch.
      const untilLate = (): Promise<void> =>
        call === first ? first.limit.stopped : sleep(deps.platform.clock, 0);
      const run = running instanceof Promise ? await Promise.race([running, untilLate()]) : running;
      if (run === undefined) break;
      batch.set(call, run);
      if (run.after !== undefined) text = run.after;
    }
    return batch;
  }

  /** Rejects the calls that have timed out or were aborted. Returns whether the batch is intact. */
  #dropStopped(batch: Batch<V>): boolean {
    for (const call of batch.keys()) this.#dropIfStopped(call);
    return [...batch.keys()].every((call) => this.#calls.has(call));
  }

  #dropIfStopped(call: UpdateCall<V>): void {
    try {
      call.limit.options();
    } catch (reason) {
      this.#remove(call)?.reject(reason);
    }
  }

  /**
   * Handles a batch in which every function threw. Reports the errors if the value read was current, and retries
   * otherwise.
   */
  async #confirmErrors(first: UpdateCall<V>, batch: Batch<V>, item: ItemView | undefined): Promise<void> {
    const isCurrent =
      [...batch.keys()].every(({ limit }) => limit.conflicts > 0) ||
      (await this.#read(first, 'linearizable'))?.revision === item?.revision;
    if (isCurrent) this.#settle(batch, 0);
    else this.#onConflict(batch.keys());
  }

  /**
   * Commits the batch, using its latest deadline. A call whose own deadline passes earlier is rejected as `unknown`.
   */
  async #commit(first: UpdateCall<V>, batch: Batch<V>, instructions: readonly Instruction[]): Promise<void> {
    const fence = this.data.checkVersion(instructions);
    const { platform, errorOf } = this.data.deps;
    const now = platform.clock.now();
    const calls = [...batch.keys()];
    const deadline = calls
      .map(({ limit }) => limit.deadline)
      .reduce((latest, each) => (dueAt(each) > dueAt(latest) ? each : latest));
    const timers = calls
      .filter(({ limit }) => limit.deadline !== deadline)
      .map((call) =>
        afterTimeout(platform.clock, timeoutUntil(call.limit.deadline, now), () =>
          this.#remove(call)?.reject(errorOf(IN_FLIGHT)),
        ),
      );
    const waits = calls.map(({ limit }) => this.data.progress.beginWait(limit.deadline));
    for (const [call, run] of batch) call.onSent(run);
    try {
      const place = first.limit.conflicts > 0 ? 'first' : 'last';
      const { applied, revision } = await this.data.commit(instructions, timeoutUntil(deadline, now), place, {
        predictedAs: calls.map(({ pending }) => pending),
        maxHoldMs: first.limit.maxHoldMs,
        fence,
      });
      if (applied) this.#settle(batch, revision);
      else this.#onConflict(calls);
    } finally {
      for (const cancel of timers) cancel();
      for (const endWait of waits) endWait();
    }
  }

  #settle(batch: Batch<V>, revision: number): void {
    for (const [call, run] of batch) {
      if ('error' in run) this.#remove(call)?.reject(run.error);
      else this.#remove(call)?.resolve({ value: run.value, revision });
    }
  }

  #onConflict(calls: Iterable<UpdateCall<V>>): void {
    for (const call of calls) {
      call.onConflict();
      this.#dropIfStopped(call);
    }
  }

  #instructions(revision: number, val: string | null, owner?: number): Instruction[] {
    const { key } = this;
    return [
      { op: 'ASSERT_REVISION', key, revision },
      val === null || owner === undefined ? { op: 'SET', key, val } : { op: 'OWN', key, val, owner },
    ];
  }
}

/**
 * Returns the key's owner after the batch. An ephemeral key keeps its owner, which may be another tab, unless the batch
 * deletes it. A recreated key is persistent.
 */
function ownerAfter<V>(batch: Batch<V>, item: ItemView | undefined): number | undefined {
  return [...batch.values()].some(({ after }) => after === null) ? undefined : item?.owner;
}
