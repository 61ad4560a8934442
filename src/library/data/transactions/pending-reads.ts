import type { Clock } from '../../../shared/base/clock.ts';
import { ReadPromise, type ReadUsage } from './read-promise.ts';

/**
 * How many microtasks to wait for code that follows a read which settled before the callback returned. Each nested
 * async function needs up to three. Sequential callbacks wait less, because they are the most common.
 */
const GRACE_MICROTASKS = { sequential: 32, concurrent: 128 };

export interface WaitOptions {
  /**
   * Lets the caller take over the wait for a task, by returning true. Called only if no code awaits a read any longer.
   * `hasLateCall` waits for a task, and reports whether the callback has used `tx` in the meantime.
   */
  readonly deferWait?: (hasLateCall: () => Promise<boolean>) => boolean;
  /** Called before a wait for a task that was not deferred. Unrelated code may block the page during that wait. */
  readonly onYield?: () => void;
}

interface Read extends ReadUsage {
  readonly result: Promise<unknown>;
}

/**
 * Tracks a transaction callback's reads, to detect a missing `await`. If the callback returns or uses `tx` while a read
 * is pending, the commit waits until a task has passed with no read pending. By then, all code that waits only for
 * reads has ended, however deeply it is nested (docs/decisions/views.md).
 */
export class PendingReads {
  /** The number of reads so far. */
  count = 0;
  /** True while `drain` waits for the next task. */
  isYielding = false;
  readonly #pending = new Set<Read>();
  #hasOverlap = false;
  #calls = 0;
  /** The reads that were pending when the callback returned, or started later. Null until `drain` is called. */
  #late: Read[] | null = null;

  constructor(
    private readonly clock: Clock,
    private readonly options: WaitOptions = {},
  ) {}

  /** Whether a read is pending, or was pending during another call to `tx`. */
  get #isConcurrent(): boolean {
    return this.#hasOverlap || this.#pending.size > 0;
  }

  /** Must be called at the start of each call to `tx`. */
  noteCall(): void {
    this.#calls += 1;
    this.#hasOverlap = this.#isConcurrent;
  }

  /** Tracks a read, and returns the promise for the callback. */
  add<T>(result: Promise<T>): Promise<T> {
    const read = { result, isUsed: false };
    this.count += 1;
    this.#pending.add(read);
    this.#late?.push(read);
    return ReadPromise.track(result, read, () => this.#pending.delete(read));
  }

  /**
   * Waits for the code that the callback did not await. Rejects if a read fails that some code was waiting for, because
   * the writes that would have followed it are then missing.
   */
  async drain(): Promise<void> {
    const late = [...this.#pending];
    this.#late = late;
    const grace = this.#isConcurrent ? GRACE_MICROTASKS.concurrent : GRACE_MICROTASKS.sequential;
    for (let left = grace; left > 0; left -= 1) await Promise.resolve();
    const isSequential = !this.#hasOverlap && late.length === 0;
    if (isSequential || (!late.some(({ isUsed }) => isUsed) && this.#deferWait())) return;
    do {
      await Promise.allSettled([...this.#pending].map(({ result }) => result));
      this.options.onYield?.();
      await this.#nextTask();
    } while (this.#pending.size > 0);
    for (const { result, isUsed } of late) if (isUsed) await result;
  }

  #deferWait(): boolean {
    const callsBefore = this.#calls;
    return this.options.deferWait?.(() => this.#nextTask().then(() => this.#calls > callsBefore)) === true;
  }

  async #nextTask(): Promise<void> {
    const { clock } = this;
    this.isYielding = true;
    await new Promise<void>((resolve) => {
      if (clock.inNextTask === undefined) clock.after(0, resolve);
      else clock.inNextTask(resolve);
    });
    this.isYielding = false;
  }
}
