import { inMicrotask } from '../../shared/base/microtask.ts';
import type { DeviceClock, ReadCounters } from '../../shared/base/clock.ts';
import { Process } from '../common/scheduler.ts';
import type { VirtualTime } from './virtual-time.ts';

const ROUNDING_MS = 1e-3;

/** What the threads of one device share. */
export interface Device {
  /** Virtual time, excluding the time that the device has slept. */
  readonly awakeMs: number;
  readonly dateMs: number;
  /** Runs the task now, or when the device wakes up. */
  whenAwake(task: () => void): void;
}

/** A page or a worker. Its monotonic clock starts at zero, and stands still while its device sleeps. */
export class Thread extends Process implements DeviceClock {
  /** Surrounds each task. The test kit uses it to tell which page runs the app's code. */
  enter = (task: () => void): void => task();
  readonly #counters: ReadCounters[] = [];
  readonly #originMs: number;
  readonly #onEnd = new Set<() => void>();

  constructor(
    readonly time: VirtualTime,
    private readonly device: Device,
  ) {
    super(time.scheduler);
    this.#originMs = device.awakeMs;
  }

  override now(): number {
    return this.device.awakeMs - this.#originMs;
  }

  deviceNow(): number {
    return this.device.dateMs;
  }

  watchCounters(read: ReadCounters): void {
    if (this.time.watchesCounters) this.#counters.push(read);
  }

  /** Sums the absolute values of the counters, by name. A negative counter also indicates a leak. */
  readCounters(): Map<string, number> {
    const sums = new Map<string, number>();
    for (const [name, value] of this.#counters.flatMap((read) => Object.entries(read() ?? {})))
      sums.set(name, (sums.get(name) ?? 0) + Math.abs(value));
    return sums;
  }

  protected override wait(delayMs: number, task: () => void): void {
    // Reject a delay that overflows a 32-bit integer, because browsers would fire the timer immediately.
    if (!(delayMs < 2 ** 31)) throw new RangeError(`A timer cannot wait for ${delayMs} ms.`);
    const dueAt = this.now() + Math.ceil(delayMs);
    const wait = (): void =>
      this.time.after(dueAt - this.now(), () => {
        this.run(() => {
          // Treat a remainder within the rounding error as due. It is too small to advance the clock, so waiting would
          // never end.
          if (dueAt - this.now() > ROUNDING_MS) wait();
          else task();
        });
      });
    wait();
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, resolve));
  }

  override soon(callback: () => void): void {
    inMicrotask(() => {
      try {
        if (this.isAlive) this.enter(callback);
      } catch (error) {
        this.time.fail(error);
      }
    });
  }

  /** Tasks that were deferred during a freeze still run as separate tasks. */
  override run(task: () => void): void {
    this.device.whenAwake(() => {
      super.run(this.isFrozen ? () => this.time.after(0, () => this.run(task)) : () => this.enter(task));
    });
  }

  /** Registers a callback that releases a resource when this thread ends. */
  onEnd(release: () => void): void {
    this.#onEnd.add(release);
  }

  override kill(): void {
    super.kill();
    for (const release of this.#onEnd) release();
    this.#onEnd.clear();
    this.#counters.length = 0;
  }
}
