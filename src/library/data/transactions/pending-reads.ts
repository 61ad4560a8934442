/**
 * How many microtasks to wait after a read, so that the code awaiting it can make its next `tx` call. Each nested async
 * function needs up to three. A timer would be throttled in a hidden tab, and too slow for a prediction.
 */
const MICROTASKS_AFTER_LATE_READ = 1000;
/** The wait if all reads have ended, but some overlapped. It is shorter, because a correct `Promise.all` pays it too. */
const MICROTASKS_AFTER_OVERLAP = 128;
/** The wait if each read ended before the next one began, as in most correct callbacks. */
const MICROTASKS_AFTER_RETURN = 16;

/** The reads of a callback, which may return without awaiting them. */
export class PendingReads {
  /** The number of reads so far. */
  count = 0;
  readonly #pending = new Set<Promise<unknown>>();
  #microtasks = MICROTASKS_AFTER_RETURN;
  /** The reads that had not ended when the callback returned. Null: it is still running. */
  #late: Promise<unknown>[] | null = null;

  /** Tracks a read, and returns the same promise. */
  add<T>(reading: Promise<T>): Promise<T> {
    this.count += 1;
    if (this.#pending.size > 0) this.#microtasks = MICROTASKS_AFTER_OVERLAP;
    this.#pending.add(reading);
    const remove = (): boolean => this.#pending.delete(reading);
    reading.then(remove, remove);
    this.#late?.push(reading);
    return reading;
  }

  /**
   * Waits for the reads, for the code that awaits them, and for the further reads of that code. Rejects if one of them
   * fails, because the writes that would have followed it are then missing.
   */
  async drain(): Promise<void> {
    this.#late = [...this.#pending];
    for (let drained = 0; drained < this.count;) {
      drained = this.count;
      const isLate = this.#late.length > 0;
      if (isLate) await Promise.all(this.#late.splice(0));
      const microtasks = isLate ? MICROTASKS_AFTER_LATE_READ : this.#microtasks;
      for (let left = microtasks; left > 0; left -= 1) await Promise.resolve();
    }
  }
}
