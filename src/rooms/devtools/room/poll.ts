import { messageOf } from '../../../core/common/error-text.ts';
import type { Clock } from '../../../shared/base/clock.ts';

const MIN_PAUSE_MS = 1000;
/** The pause after a successful read is at least this multiple of its duration, so that the app keeps most of the CPU. */
const PAUSE_FACTOR = 5;

/** Repeats a read of something that cannot be watched. */
export class Poll<T> {
  /** Null until the first read has finished, and after a failed one. */
  value: T | null = null;
  error: string | null = null;
  #reading = new AbortController();
  #cancelTimer: (() => void) | null = null;

  constructor(
    private readonly clock: Clock,
    private readonly read: (signal: AbortSignal) => Promise<T>,
    private readonly onChange: () => void,
  ) {
    this.refresh();
  }

  /** Abandons the current read or pause, and reads again. */
  refresh(): void {
    this.close();
    this.#reading = new AbortController();
    void this.#run(this.#reading.signal);
  }

  close(): void {
    this.#reading.abort();
    this.#cancelTimer?.();
  }

  async #run(signal: AbortSignal): Promise<void> {
    const startedAt = this.clock.now();
    const [result] = await Promise.allSettled([this.read(signal)]);
    if (signal.aborted) return;
    this.value = result.status === 'fulfilled' ? result.value : null;
    this.error = result.status === 'rejected' ? messageOf(result.reason) : null;
    const busyMs = this.error === null ? this.clock.now() - startedAt : 0;
    this.#cancelTimer = this.clock.after(Math.max(MIN_PAUSE_MS, PAUSE_FACTOR * busyMs), () => this.refresh());
    this.onChange();
  }
}
