import type { Clock } from '../../base/clock.ts';

/**
 * An election that takes this many of the shortest election timeouts has stalled. That allows at least three attempts.
 */
const OVERDUE_TIMEOUTS = 6;

/** Measures for how long enough voters have been present without a leader. */
export class ElectionTimer {
  #since: number | null = null;
  #limitMs = 0;
  #cancel: (() => void) | null = null;

  constructor(
    private readonly clock: Clock,
    private readonly onOverdue: () => void,
  ) {}

  get isOverdue(): boolean {
    return this.#since !== null && this.clock.now() - this.#since >= this.#limitMs;
  }

  /** `timeoutMs` is the shortest election timeout. Null: there is a leader, or too few voters for an election. */
  update(timeoutMs: number | null): void {
    const wasOverdue = this.isOverdue;
    this.#cancel?.();
    this.#since = timeoutMs === null ? null : (this.#since ?? this.clock.now());
    this.#limitMs = OVERDUE_TIMEOUTS * (timeoutMs ?? 0);
    if (this.#since === null) return;
    const leftMs = this.#since + this.#limitMs - this.clock.now();
    // A shorter timeout may make the election overdue at once. The status was built before that.
    if (leftMs > 0 || !wasOverdue) this.#cancel = this.clock.after(Math.max(0, leftMs), this.onOverdue);
  }
}
