import type { Clock } from '../../../../shared/base/clock.ts';
import { inNextTaskOf } from '../../../../shared/base/next-task.ts';
import { ReadPromise, type ReadUsage } from './read-promise.ts';

export interface WaitOptions {
  /**
   * Lets the caller take over the wait for a task, by returning true. Called only if no code waits for a read. `hasLateCall`
   * waits for a task, and reports whether the callback has used `tx` in the meantime.
   */
  readonly deferWait?: (hasLateCall: () => Promise<boolean>) => boolean;
  /** Called before a wait for a task that was not deferred. Unrelated code may block the page during that wait. */
  readonly onYield?: () => void;
}

interface Read extends ReadUsage {
  readonly result: Promise<unknown>;
}

/**
 * Tracks a transaction callback's reads, to detect a missing `await`. A commit waits until a task has ended with no read
 * pending. By then, all code that waits only for reads has ended, however deeply it is nested (docs/decisions/actions.md).
 *
 * Including late writes would hide the bug, and counting microtasks would make the outcome depend on the data's size.
 */
export class PendingReads {
  /** The number of reads so far. */
  count = 0;
  /** The number of calls to `tx` so far, which the scope counts. */
  calls = 0;
  /** True while `drain` waits for the next task. */
  isYielding = false;
  /** True while the caller has taken over that wait. */
  #isDeferred = false;
  readonly #pending = new Set<Read>();
  /** The reads that were pending when the callback returned, or started later. Null until `drain` is called. */
  #late: Read[] | null = null;

  constructor(
    private readonly clock: Clock,
    private readonly options: WaitOptions = {},
  ) {}

  /** Starts and tracks a read, and returns the promise for the callback. */
  add<T>(start: () => Promise<T>): Promise<T> {
    if (this.#isDeferred) {
      // The caller will discard this run and repeat it. An error would reach the app, although a late read is harmless.
      this.calls += 1;
      return new Promise(() => undefined);
    }
    const result = start();
    const read = { result, isUsed: false };
    this.count += 1;
    this.#pending.add(read);
    this.#late?.push(read);
    return ReadPromise.track(result, read, () => this.#pending.delete(read));
  }

  /**
   * Waits for the code that the callback did not await, and resolves with whether that code waited for a read. Rejects
   * if such a read fails, because the writes that would have followed it are then missing.
   */
  async drain(): Promise<boolean> {
    const late = [...this.#pending];
    this.#late = late;
    const settled = (): Promise<unknown> =>
      Promise.allSettled([...this.#pending].map(({ result }) => result));
    if (late.length > 0) await settled();
    if (this.#pending.size === 0 && !late.some(({ isUsed }) => isUsed) && this.#defer()) return false;
    do {
      await settled();
      this.options.onYield?.();
      await this.#nextTask();
    } while (this.#pending.size > 0);
    const used = late.filter(({ isUsed }) => isUsed);
    for (const { result } of used) await result;
    return used.length > 0;
  }

  #defer(): boolean {
    const { calls } = this;
    const hasLateCall = async (): Promise<boolean> => {
      await this.#nextTask();
      this.#isDeferred = false;
      return this.calls > calls;
    };
    this.#isDeferred = this.options.deferWait?.(hasLateCall) === true;
    return this.#isDeferred;
  }

  async #nextTask(): Promise<void> {
    this.isYielding = true;
    await new Promise<void>((resolve) => inNextTaskOf(this.clock, resolve));
    this.isYielding = false;
  }
}
