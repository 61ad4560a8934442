import type { Clock } from '../../shared/base/clock.ts';

/** The delay before each attempt to restart a stopped node. The list's length limits the number of attempts. */
const PAUSES_MS = [0, 1000, 3000, 10_000, 30_000];
export const ATTEMPTS = PAUSES_MS.length;
/** A node that ran for this long was healthy, so the attempts are counted from zero again. */
export const HEALTHY_MS = 60_000;
const FULL_DISK_PAUSE_MS = 20_000;

/** Decides when a node starts again by itself, and when to give up. */
export class Recovery {
  #attempts = 0;
  #cancel: (() => void) | null = null;

  constructor(private readonly clock: Clock) {}

  /** Schedules `restart` with backoff. Returns false if no attempts are left. */
  plan(ranForMs: number, restart: () => void): boolean {
    if (ranForMs >= HEALTHY_MS) this.#attempts = 0;
    const pauseMs = PAUSES_MS[this.#attempts];
    if (pauseMs === undefined) return false;
    this.#attempts += 1;
    this.#cancel = this.clock.after(pauseMs, restart);
    return true;
  }

  /** Schedules `restart` although no attempts are left, because the user may free space at any time. */
  planOnFullDisk(restart: () => void): void {
    this.#cancel = this.clock.after(FULL_DISK_PAUSE_MS, restart);
  }

  /**
   * Cancels the scheduled restart and resets the attempt count. Call this when the node is restarted or ended
   * otherwise.
   */
  cancel(): void {
    this.#cancel?.();
    this.#attempts = 0;
  }
}
