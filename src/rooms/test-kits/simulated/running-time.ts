import { scheduler } from 'node:timers/promises';
import type { VirtualTime } from '../../../sim/threads/virtual-time.ts';

/**
 * Schedules a real task. It avoids `setImmediate`, which a test runner may have faked before the kit loaded, even in
 * `node:timers`.
 */
export function nextTask(callback: () => void): void {
  void scheduler.yield().then(callback);
}

/** How long virtual time keeps running after a page's last activity: long enough for an election and a lease expiry. */
const AFTERMATH_MS = 30_000;
/** Virtual time stops after this long without progress (see `onProgress`), because pages may retry forever. */
const STALLED_MS = 600_000;

/**
 * Lets virtual time pass while the test waits, as fast as the CPU allows. It stops when the network is idle, so that a
 * process can end without closing the network. The next scheduled event restarts it.
 */
export class RunningTime {
  /**
   * Receives the errors that a page or a worker has not caught. By default, it throws them, and test runners report
   * that.
   */
  onError = (error: unknown): void => {
    nextTask(() => {
      throw error;
    });
  };
  #idleAt = 0;
  #stalledAt = 0;
  #isRunning = false;
  #isClosed = false;

  constructor(private readonly time: VirtualTime) {
    time.scheduler.onScheduled = () => {
      if (!this.#isRunning) this.onProgress();
    };
  }

  /** Records a test action, a successful call or transfer progress. `forMs` is how long the test is about to wait. */
  onProgress(forMs = 0): void {
    this.#stalledAt = Math.max(this.#stalledAt, this.time.now + forMs + STALLED_MS);
    this.onActivity(forMs);
  }

  /** Keeps virtual time running after a page's activity. This does not count as progress, because it may be a retry. */
  onActivity(forMs = 0): void {
    this.#idleAt = Math.max(this.#idleAt, this.time.now + forMs + AFTERMATH_MS);
    if (!this.#isRunning && !this.#isClosed) void this.#run();
  }

  close(): void {
    this.#isClosed = true;
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    const leftMs = (): number =>
      this.#isClosed ? 0 : Math.min(this.#idleAt, this.#stalledAt) - this.time.now;
    while (leftMs() > 0) await this.time.advance(leftMs(), () => this.#isClosed).catch(this.onError);
    this.#isRunning = false;
  }
}
