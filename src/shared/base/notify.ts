import type { Clock } from './clock.ts';

/** A listener may end other subscriptions, and may throw. */
export function notifyAll<T>(
  clock: Clock,
  listeners: ReadonlySet<(value: T) => void>,
  valueOf: () => T,
): void {
  for (const listener of [...listeners]) {
    try {
      if (listeners.has(listener)) listener(valueOf());
    } catch (error) {
      // The page reports the error, as it does for an event listener.
      clock.soon(() => {
        throw error;
      });
    }
  }
}
