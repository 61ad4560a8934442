import { nextFraction } from '../../core/common/random.ts';
import type { Globals } from '../../harness/module/bundle.ts';
import { Dice } from './dice.ts';

/** The date at which every run begins. */
const EPOCH_MS = Date.UTC(2027, 0, 1);
const CONSOLE_METHODS = Object.keys(console);

/** The clock, randomness and console of one start of a simulated node. `name` must differ between starts. */
export function simulatedGlobals(
  seed: number,
  name: string,
  now: () => number,
  log: (...values: unknown[]) => void,
  inVirtualTime = (work: Promise<unknown>): Promise<unknown> => work,
): Globals {
  // Timers count whole milliseconds, so a finer clock would see them fire early.
  const date = (): number => EPOCH_MS + Math.floor(now());
  const timeOrigin = date();
  // One generator has only 32 bits of state, so random IDs would collide within a sweep.
  const high = new Dice(seed, `${name} high`);
  const low = new Dice(seed, `${name} low`);
  const random = (): number =>
    nextFraction(high.at(now())) + Math.floor(nextFraction(low.at(now())) * 2 ** 21) / 2 ** 53;
  const hex = (digits: number): string =>
    Math.floor((1 + random()) * 16 ** digits)
      .toString(16)
      .slice(-digits);
  return {
    Math: Object.create(Math, { random: { value: random } }),
    Date: new Proxy(Date, {
      apply: () => new Date(date()).toString(),
      construct: (real, args, target) =>
        Reflect.construct(real, args.length > 0 ? args : [date()], target) as Date,
      get: (real, key) => (key === 'now' ? date : (Reflect.get(real, key) as unknown)),
    }),
    performance: { timeOrigin, now: () => date() - timeOrigin },
    crypto: {
      // Node loads it on first use, which is slow.
      get subtle() {
        const methods = crypto.subtle as unknown as Record<string, (...args: unknown[]) => Promise<unknown>>;
        return new Proxy(methods, {
          get: (real, key: string) =>
            typeof real[key] === 'function'
              ? (...args: unknown[]) => inVirtualTime(Promise.resolve(real[key]?.(...args)))
              : undefined,
        });
      },
      randomUUID: () => `${hex(8)}-${hex(4)}-4${hex(3)}-a${hex(3)}-${hex(12)}`,
      getRandomValues(array: ArrayBufferView) {
        const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
        for (const at of bytes.keys()) bytes[at] = random() * 2 ** 40;
        return array;
      },
    },
    console: {
      ...Object.fromEntries(CONSOLE_METHODS.map((method) => [method, log])),
      assert: (holds: unknown, ...values: unknown[]) => {
        if (!holds) log('Assertion failed', ...values);
      },
    },
  };
}
