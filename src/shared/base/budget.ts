import type { Clock } from './clock.ts';

/** A token bucket. It starts full. */
export class Budget {
  #credit: number;
  #creditAt = -Infinity;

  constructor(
    private readonly clock: Pick<Clock, 'now'>,
    private readonly perSecond: number,
    private readonly burst = perSecond,
  ) {
    this.#credit = burst;
  }

  /** Spends `cost` tokens, or returns false if there are too few. */
  take(cost = 1): boolean {
    if (cost > this.#refill()) return false;
    this.#credit -= cost;
    return true;
  }

  /** Spends `cost` tokens, even if that makes the balance negative. */
  charge(cost: number): void {
    this.#credit = this.#refill() - cost;
  }

  /** The time until the balance is no longer negative. */
  get debtMs(): number {
    return Math.max(0, (-1000 * this.#refill()) / this.perSecond);
  }

  #refill(): number {
    const now = this.clock.now();
    this.#credit = Math.min(this.burst, this.#credit + ((now - this.#creditAt) * this.perSecond) / 1000);
    this.#creditAt = now;
    return this.#credit;
  }
}
