import { deviceClock, type DeviceClock } from '../../shared/base/clock.ts';

/** The part of the browser's `scheduler` that is a timer. Fake clocks do not replace it. */
interface TaskScheduler {
  postTask(task: () => void, options: { delay: number; signal: AbortSignal }): Promise<void>;
}

/** The time that the library's timers have waited while a fake clock was paused. */
let pausedMs = 0;
const taskTime = withoutStepsBack(() => deviceClock.now());

/**
 * The page's clock, which an app's tests may fake (docs/decisions/leases.md). Timers and `now` advance with a fake
 * clock, but do not pause with it, because the worker and the other tabs keep running. `exactNow`, the date and the
 * time that the app sees do pause.
 */
export const pageClock: DeviceClock = {
  ...deviceClock,
  now: () => taskTime() + pausedMs,
  exactNow: withoutStepsBack(() => performance.now()),
  isFaked: () => !String(Date.now).includes('[native code]'),
  after(delayMs, callback) {
    const { scheduler } = globalThis as { scheduler?: TaskScheduler };
    const needsRealTimer = scheduler?.postTask !== undefined && performance.now !== Performance.prototype.now;
    return needsRealTimer ? afterEither(scheduler, delayMs, callback) : deviceClock.after(delayMs, callback);
  },
};

/** Calls back once the delay has passed on the fake clock, or in real time. */
function afterEither(scheduler: TaskScheduler, delayMs: number, callback: () => void): () => void {
  const dueAt = pageClock.now() + delayMs;
  const real = new AbortController();
  const cancel = (): void => {
    cancelFake();
    real.abort();
  };
  const fire = (): void => {
    cancel();
    pausedMs += Math.max(0, dueAt - pageClock.now());
    callback();
  };
  const cancelFake = deviceClock.after(delayMs, fire);
  const options = { delay: Math.max(0, Math.ceil(delayMs)), signal: real.signal };
  // A cancelled task rejects. `fire` runs outside of the task, so that its errors are reported.
  scheduler.postTask(() => undefined, options).then(fire, () => undefined);
  return cancel;
}

/** Makes a clock monotonic. A fake clock starts at 0, even in a page that has been open for a while. */
function withoutStepsBack(read: () => number): () => number {
  let last = 0;
  let steppedMs = 0;
  return () => {
    const time = read();
    if (time < last) steppedMs += last - time;
    last = time;
    return time + steppedMs;
  };
}
