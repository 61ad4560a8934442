import type { Clock } from '../../../shared/base/clock.ts';

/** Measures whether a state has lasted for too long. */
export class OverdueTimer {
  #since: number | null = null;
  #limitMs = 0;
  #cancel: (() => void) | null = null;

  constructor(
    private readonly clock: Clock,
    private readonly onOverdue: () => void,
  ) {}

  get isOverdue(): boolean {
    return this.#since !== null && this.clock.now() >= this.#since + this.#limitMs;
  }

  /** Starts the timer or changes its limit. Pass null when the state has ended. */
  update(limitMs: number | null): void {
    const wasOverdue = this.isOverdue;
    this.#cancel?.();
    this.#since = limitMs === null ? null : (this.#since ?? this.clock.now());
    this.#limitMs = limitMs ?? 0;
    if (this.#since === null) return;
    const leftMs = this.#since + this.#limitMs - this.clock.now();
    // Also call `onOverdue` if a shorter limit has just made the state overdue, because the caller computed its status
    // with the old limit.
    if (leftMs > 0 || !wasOverdue) this.#cancel = this.clock.after(Math.max(0, leftMs), this.onOverdue);
  }
}
