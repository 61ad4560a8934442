import type { DeviceClock } from '../../../shared/base/clock.ts';

/** Virtual timer ids start above the real ones, so that `clearTimeout` can tell them apart. */
const FIRST_ID = 2 ** 40;
const MAX_DELAY_MS = 2 ** 31 - 1;

/** The time as the running code sees it. */
export interface AppClock extends Pick<DeviceClock, 'now' | 'deviceNow'> {
  after(delayMs: number, callback: () => void, repeats: boolean): () => void;
}

type SetTimer = (callback: unknown, delay?: unknown, ...args: unknown[]) => unknown;

/**
 * Returns the virtual clock of the running code. While this is null, any remaining references to the replaced globals
 * use real time.
 */
let clockOf: (() => AppClock) | null = null;
/** The function that cancels each pending timer, by id. */
const timers = new Map<number, () => void>();
let lastId = FIRST_ID;

/**
 * Replaces the global timers, `Date` and `performance`, and returns the function that restores them. It changes none of
 * the original objects. Test runners and React captured the originals when they loaded, so their time stays real.
 */
export function replaceGlobals(given: () => AppClock): () => void {
  if (clockOf !== null)
    throw new Error('virtualTimers: another network has replaced the timers. Call its close() first.');
  const replacements = {
    setTimeout: setter(setTimeout, false),
    setInterval: setter(setInterval, true),
    clearTimeout: clearer(clearTimeout),
    clearInterval: clearer(clearInterval),
    Date: virtualDate(Date),
    performance: virtualPerformance(performance),
  };
  const restores = Object.entries(replacements).map(([name, value]) => {
    const original = Object.getOwnPropertyDescriptor(globalThis, name);
    Object.defineProperty(globalThis, name, { value, configurable: true, writable: true });
    return () =>
      original ? Object.defineProperty(globalThis, name, original) : Reflect.deleteProperty(globalThis, name);
  });
  clockOf = given;
  return () => {
    clockOf = null;
    timers.clear();
    for (const restore of restores) restore();
  };
}

/**
 * Wraps `setTimeout` or `setInterval` to use virtual time. A proxy preserves the original's properties, such as the one
 * for `util.promisify`.
 */
function setter(original: object, repeats: boolean): object {
  return new Proxy(original as SetTimer, {
    apply(real, _, [callback, delay, ...args]: unknown[]) {
      if (clockOf === null || typeof callback !== 'function') return real(callback, delay, ...args);
      const delayMs = Number(delay) >= 1 && Number(delay) <= MAX_DELAY_MS ? Math.trunc(Number(delay)) : 1;
      return startTimer(clockOf(), delayMs, () => void Reflect.apply(callback, undefined, args), repeats);
    },
  });
}

/**
 * Starts a virtual timer. The result works both as a browser's timer id and as Node's `Timeout`. The delay must be at
 * least 1 ms, so that virtual time advances.
 */
function startTimer(clock: AppClock, delayMs: number, callback: () => void, repeats: boolean): object {
  const id = (lastId += 1);
  const fire = (): void => {
    timers.delete(id);
    if (repeats) timer.refresh();
    callback();
  };
  const timer = {
    [Symbol.toPrimitive]: () => id,
    ref: () => timer,
    unref: () => timer,
    hasRef: () => true,
    refresh: (): object => {
      timers.get(id)?.();
      timers.set(id, clock.after(delayMs, fire, repeats));
      return timer;
    },
  };
  return timer.refresh();
}

function clearer(real: (timer: never) => void): (timer: unknown) => void {
  return (timer) => {
    const id = Number(timer);
    if (!(id > FIRST_ID)) real(timer as never);
    timers.get(id)?.();
    timers.delete(id);
  };
}

function virtualDate(real: DateConstructor): DateConstructor {
  const now = (): number => clockOf?.().deviceNow() ?? real.now();
  return new Proxy(real, {
    apply: () => new real(now()).toString(),
    construct: (_, args, target) =>
      Reflect.construct(real, args.length === 0 ? [now()] : args, target) as Date,
    get: (_, name): unknown => (name === 'now' ? now : Reflect.get(real, name)),
  });
}

function virtualPerformance(real: typeof performance): typeof performance {
  const now = (): number => clockOf?.().now() ?? real.now();
  return new Proxy(real, {
    get(_, name): unknown {
      const value: unknown = name === 'now' ? now : Reflect.get(real, name);
      return typeof value === 'function' ? value.bind(real) : value;
    },
  });
}
