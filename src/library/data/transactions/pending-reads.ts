import type { Clock } from '../../../shared/base/clock.ts';
import { ReadPromise, type ReadUsage } from './read-promise.ts';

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
  /** The reads that were pending when the callback returned, or started later. Null until `drain` is called. */
  #late: Read[] | null = null;

  constructor(private readonly clock: Clock) {}

  /** Whether a read is pending, or was pending during another call to `tx`. */
  get isConcurrent(): boolean {
    return this.#hasOverlap || this.#pending.size > 0;
  }

  /** Whether any code is waiting for a pending read. */
  get hasWaiter(): boolean {
    return [...this.#pending].some(({ isUsed }) => isUsed);
  }

  /** Must be called at the start of each call to `tx`. */
  noteCall(): void {
    this.#hasOverlap = this.isConcurrent;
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
   * Waits until a task has passed with no read pending. Rejects if a read fails that some code was waiting for, because
   * the writes that would have followed it are then missing.
   */
  async drain(): Promise<void> {
    const late = [...this.#pending];
    this.#late = late;
    do {
      await Promise.allSettled([...this.#pending].map(({ result }) => result));
      await this.#nextTask();
    } while (this.#pending.size > 0);
    for (const { result, isUsed } of late) if (isUsed) await result;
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
