import { inMicrotask } from './microtask.ts';

/** Returns an object's counters of unfinished work, by name, or null if the object is closed. */
export type ReadCounters = () => Readonly<Record<string, number>> | null;

/** The driver's only source of time, so that a simulator can replace it. All times are in milliseconds. */
export interface Clock {
  /** Returns the monotonic time since an arbitrary origin. It may stay constant within a task. */
  now(): number;
  /** Calls `callback` after `delayMs`. Returns a function that cancels the call. */
  after(delayMs: number, callback: () => void): () => void;
  /** Calls `callback` once the running code has finished. */
  soon(callback: () => void): void;
  /** Like `after(0, callback)`, but is not throttled in a hidden tab. If absent, use `after`. */
  inNextTask?(callback: () => void): void;
  /**
   * Registers counters that must return to zero once the page or worker is idle. Only the simulator implements it.
   *
   * Each page and worker has its own clock, which saves a chain of getters through every class that owns a queue.
   */
  watchCounters?(read: ReadCounters): void;
}

export function sleep(clock: Pick<Clock, 'after'>, delayMs: number): Promise<void> {
  return new Promise((resolve) => clock.after(delayMs, resolve));
}

let taskTime: number | null = null;

function forgetTime(): void {
  taskTime = null;
}

/**
 * Reads the time once for a whole task. Thousands of operations arrive together, and asking the browser for each would
 * be slow.
 */
function timeOfTask(): number {
  if (taskTime === null) {
    taskTime = performance.now();
    inMicrotask(forgetTime);
  }
  return taskTime;
}

export function after(delayMs: number, callback: () => void): () => void {
  // Clamp the delay, because Node warns about negative values.
  const timer = setTimeout(callback, Math.max(0, delayMs));
  // Capture `clearTimeout` now, because a fake one that a test installs later could not clear this timer.
  const clear = clearTimeout;
  return () => clear(timer);
}

export const systemClock: Clock = {
  now: timeOfTask,
  after,
  soon: (callback) => queueMicrotask(callback),
};

/** A `Clock` that also provides the date, which keeps advancing during sleep, when `now` and timers may stop. */
export interface DeviceClock extends Clock {
  /** Milliseconds since 1970. It includes sleep, and is the same in page and worker unless a test fakes it. The user can change it. */
  deviceNow(): number;
  /** Like `now`, but also advances within a task, and may have a different origin. If absent, use `now`. */
  exactNow?(): number;
  /** Whether an app's test has replaced `Date` with a fake. If this method is absent, the date is real. */
  isFaked?(): boolean;
}

/**
 * If the offset between the date and the monotonic clock changes by more than this, the device is assumed to have slept
 * or had its date changed.
 */
export const PARTED_MS = 1000;

/** The date minus the monotonic time. It changes when the device sleeps, and when its date is set. */
export function dateLeadOf(clock: Clock & Partial<DeviceClock>): number {
  return (clock.deviceNow?.() ?? clock.now()) - (clock.exactNow?.() ?? clock.now());
}

/** A date, with `dateLeadOf` at that time. Comparing two of them reveals a sleep or a change of date in between. */
export interface Moment {
  readonly date: number;
  readonly leadMs: number;
}

export function momentOf(clock: DeviceClock): Moment {
  return { date: clock.deviceNow(), leadMs: dateLeadOf(clock) };
}

export const deviceClock: DeviceClock = {
  ...systemClock,
  deviceNow: () => Date.now(),
  exactNow: () => performance.now(),
};

/** The time origin is cached, because reading it from the browser costs as much as reading the time. */
const { timeOrigin } = performance;

/** Milliseconds since 1970, to the microsecond. Never runs backwards within one process. */
export const wallClock = (): number => Math.round((timeOrigin + performance.now()) * 1000) / 1000;

/** Calls `work` for each item in turn, and lets other tasks run in between. */
export type InShortTasks = <T>(items: Iterable<T>, work: (item: T) => void) => Promise<void>;
