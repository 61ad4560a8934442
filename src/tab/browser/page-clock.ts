import { deviceClock, type DeviceClock } from '../../shared/base/clock.ts';
import { inNextTask } from '../../shared/base/next-task.ts';

/** The browser's `scheduler.postTask`, which serves as a real timer because fake clocks do not replace it. */
interface TaskScheduler {
  postTask(task: () => void, options: { delay: number; signal: AbortSignal }): Promise<void>;
}

/**
 * The offset added to `pageClock.now()`. It grows when a real timer fires before the fake clock has reached its time.
 */
let pausedMs = 0;
const taskTime = withoutStepsBack(() => deviceClock.now());

/**
 * The page's clock, which an app's tests may fake. Advancing the fake clock advances the
 * library's timers and `now`. Pausing it does not stop them, because the worker and the other tabs keep running.
 * Pausing does stop `exactNow`, `deviceNow` and the time that the app sees.
 */
export const pageClock: DeviceClock = {
  ...deviceClock,
  now: () => taskTime() + pausedMs,
  exactNow: withoutStepsBack(() => performance.now()),
  isFaked: () => !String(Date.now).includes('[native code]'),
  inNextTask,
  after(delayMs, callback) {
    const { scheduler } = globalThis as { scheduler?: TaskScheduler };
    const needsRealTimer = scheduler?.postTask !== undefined && performance.now !== Performance.prototype.now;
    return needsRealTimer ? afterEither(scheduler, delayMs, callback) : deviceClock.after(delayMs, callback);
  },
};

/** Calls `callback` once the delay has passed on the fake clock or in real time, whichever comes first. */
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
  // Ignore the rejection that cancelling causes. Run `fire` after the task, so that its errors are not ignored too.
  scheduler.postTask(() => undefined, options).then(fire, () => undefined);
  return cancel;
}

/** Makes a clock monotonic. Installing a fake clock resets the time to 0, which would otherwise be a backward jump. */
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
