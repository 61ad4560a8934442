import type { Clock } from '../../../../shared/base/clock.ts';
import { Budget } from '../../../../shared/base/budget.ts';

/** Starts jobs in FIFO order, with a rate limit and a concurrency limit. A job is identified by its function. */
export class JobLimiter {
  readonly #waiting = new Set<() => void>();
  readonly #running = new Set<() => void>();
  readonly #budget: Budget;
  #hasTimer = false;

  constructor(
    private readonly clock: Clock,
    private readonly limits: Readonly<Record<'atOnce' | 'perSecond' | 'burst', number>>,
  ) {
    this.#budget = new Budget(clock, limits.perSecond, limits.burst);
  }

  /** Queues a job, which may start synchronously. Once started, it counts as running until `end(job)` is called. */
  add(job: () => void): void {
    this.#waiting.add(job);
    this.#advance();
  }

  /** Marks a running job as finished, or cancels a waiting one. */
  end(job: () => void): void {
    this.#waiting.delete(job);
    this.#running.delete(job);
    this.#advance();
  }

  #advance(): void {
    for (const job of this.#waiting) {
      if (this.#running.size >= this.limits.atOnce) return;
      if (!this.#budget.take()) {
        this.#advanceLater();
        return;
      }
      this.#waiting.delete(job);
      this.#running.add(job);
      job();
    }
  }

  /** Tries again once the rate limit allows another job. */
  #advanceLater(): void {
    if (this.#hasTimer) return;
    this.#hasTimer = true;
    this.clock.after(1000 / this.limits.perSecond, () => {
      this.#hasTimer = false;
      this.#advance();
    });
  }
}
