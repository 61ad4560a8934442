import type { Clock } from './clock.ts';

/** Calls every listener. A listener may unsubscribe others, and one that throws does not stop the rest. */
export function notifyAll<T>(
  clock: Clock,
  listeners: ReadonlySet<(value: T) => void>,
  valueOf: () => T,
): void {
  for (const listener of [...listeners]) {
    try {
      if (listeners.has(listener)) listener(valueOf());
    } catch (error) {
      // Rethrow asynchronously, so that the browser reports the error as it would for an event listener.
      clock.soon(() => {
        throw error;
      });
    }
  }
}
