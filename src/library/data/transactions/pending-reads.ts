/**
 * How many microtasks to wait after a read, so that the code awaiting it can make its next `tx` call. Each nested async
 * function needs up to three. A timer would be throttled in a hidden tab, and too slow for a prediction.
 */
const MICROTASKS_AFTER_LATE_READ = 1000;
/** The number of microtasks to wait if no read is pending. It is lower, because correct callbacks pay this cost too. */
const MICROTASKS_AFTER_RETURN = 16;

/** The reads of a callback, which may return without awaiting them. */
export class PendingReads {
  /** The number of reads so far. */
  count = 0;
  readonly #pending = new Set<Promise<unknown>>();

  /** Tracks a read, and returns the same promise. */
  add<T>(reading: Promise<T>): Promise<T> {
    this.count += 1;
    this.#pending.add(reading);
    const remove = (): boolean => this.#pending.delete(reading);
    reading.then(remove, remove);
    return reading;
  }

  /** Waits for the reads, for the code that awaits them, and for the further reads of that code. */
  async drain(): Promise<void> {
    for (let drained = 0; drained < this.count;) {
      drained = this.count;
      const isLate = this.#pending.size > 0;
      if (isLate) await Promise.allSettled(this.#pending);
      const microtasks = isLate ? MICROTASKS_AFTER_LATE_READ : MICROTASKS_AFTER_RETURN;
      for (let left = microtasks; left > 0; left -= 1) await Promise.resolve();
    }
  }
}
