import type { Clock } from '../../../shared/base/clock.ts';
import { afterTimeout, type Timeout } from '../../../shared/base/deadline.ts';
import { closed } from '../../api/cluster-error.ts';

/** Counts the app's unfinished writes of every kind, so that `close` can wait for them. */
export class OpenWrites {
  #count = 0;
  #seriesCount = 0;
  #isDraining = false;
  readonly #waiting = new Set<() => void>();

  constructor(private readonly clock: Clock) {
    clock.watchCounters?.(() => ({ openWrites: this.#count, openSeries: this.#seriesCount }));
  }

  get isIdle(): boolean {
    return this.#count === 0;
  }

  /**
   * Records the start of a write. Throws `closed` if `drain` was called and no series is open. Call the returned
   * function exactly once, when the write ends.
   */
  begin(): () => void {
    if (this.#isDraining && this.#seriesCount === 0) throw closed();
    this.#count += 1;
    return this.#end;
  }

  /**
   * Like `begin`, for an edit that takes several writes, such as typed text. While the series is open, new writes are
   * accepted even during a drain.
   */
  beginSeries(): () => void {
    const end = this.begin();
    this.#seriesCount += 1;
    return () => {
      this.#seriesCount -= 1;
      end();
    };
  }

  /** Rejects new writes from now on, and waits as `untilIdle` does. */
  drain(timeout: Timeout): Promise<void> {
    this.#isDraining = true;
    return this.untilIdle(timeout);
  }

  /** Resolves once no write is open, or after the timeout. */
  untilIdle(timeout: Timeout): Promise<void> {
    if (this.isIdle) return Promise.resolve();
    return new Promise((resolve) => {
      const release = (): void => {
        cancel();
        this.#waiting.delete(release);
        resolve();
      };
      const cancel = afterTimeout(this.clock, timeout, release);
      this.#waiting.add(release);
    });
  }

  readonly #end = (): void => {
    this.#count -= 1;
    if (this.isIdle) for (const release of this.#waiting) release();
  };
}
