/**
 * How many microtasks to wait after a read that the callback did not await, so that code chained to the read can make
 * its next `tx` call. Each nested async function needs up to three. A timer is unsuitable: it would be throttled in a
 * hidden tab, and too slow for a prediction.
 */
const MICROTASKS_AFTER_LATE_READ = 1000;
/**
 * How many microtasks to wait if all reads finished before the callback returned, but some ran concurrently. This wait
 * is shorter, because it also delays correct callbacks that use `Promise.all`.
 */
const MICROTASKS_AFTER_OVERLAP = 128;
/** How many microtasks to wait if the reads ran one after another, as they do in most correct callbacks. */
const MICROTASKS_AFTER_RETURN = 16;

/** Tracks a transaction callback's reads, so that the transaction can wait for any that the callback did not await. */
export class PendingReads {
  /** The number of reads so far. */
  count = 0;
  readonly #pending = new Set<Promise<unknown>>();
  #microtasks = MICROTASKS_AFTER_RETURN;
  /** The reads that were pending when the callback returned, or started later. Null until the callback returns. */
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
   * Waits for all pending reads, and for any further reads that their continuations start. Rejects if a read fails,
   * because the writes that would have followed it are then missing.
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
