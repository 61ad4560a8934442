import type { Clock } from '../../shared/base/clock.ts';
import type { Timers } from './bundle.ts';
import type { ModuleErrors } from './errors.ts';

/** Builds a module's `setTimeout` and its relatives on its node's clock, so that a pause or a crash holds them. */
export function createTimers(after: Clock['after'], errors: ModuleErrors): Timers {
  const cancels = new Map<number, () => void>();
  let lastId = 0;
  const set =
    (repeats: boolean) =>
    (callback: (...args: unknown[]) => void, ms = 0, ...args: unknown[]): number => {
      if (typeof callback !== 'function')
        throw new TypeError(`a timer needs a function, not ${typeof callback}`);
      lastId += 1;
      const id = lastId;
      const fire = (): void => {
        if (repeats) cancels.set(id, after(ms, fire));
        else cancels.delete(id);
        try {
          callback(...args);
        } catch (error) {
          errors.reportUncaught(error, callback);
        }
      };
      cancels.set(id, after(ms, fire));
      return id;
    };
  const clear = (id: number): void => {
    cancels.get(id)?.();
    cancels.delete(id);
  };
  return { setTimeout: set(false), setInterval: set(true), clearTimeout: clear, clearInterval: clear };
}
