import { useMemo, useSyncExternalStore } from 'react';
import type { Cluster, Json } from '../../index.ts';
import { useClient } from './context.ts';

/**
 * The maximum interval between clock checks. Polling is needed because the cluster time can jump: when it first becomes
 * known, and when the device wakes from sleep.
 */
const MAX_WAIT_MS = 250;

/** A hook's current value, and how long it remains valid. */
type Reading<T> = readonly [value: T, lastsMs: number];

/** The cluster's time, rounded down to a multiple of `intervalMs`. It is 0 until the time is known. */
export function useNow(intervalMs = 1000): number {
  checkInterval('useNow', intervalMs);
  return useClock(
    (now) => [Math.floor(now / intervalMs) * intervalMs, intervalMs - (now % intervalMs)],
    [intervalMs],
  );
}

/**
 * The milliseconds until `endsAt` by the cluster's time, rounded up to a multiple of `intervalMs`. It stops at 0. Null: there
 * is no `endsAt`, or the time is not known yet.
 */
export function useCountdown(endsAt: number | null | undefined, intervalMs = 1000): number | null {
  checkInterval('useCountdown', intervalMs);
  if (!Number.isFinite(endsAt ?? 0))
    throw new TypeError(
      `useCountdown: endsAt: expected milliseconds since 1970, null or undefined, received ${endsAt}`,
    );
  const read = (now: number): Reading<number | null> => {
    if (endsAt === null || endsAt === undefined) return [null, Infinity];
    if (now === 0) return [null, MAX_WAIT_MS];
    if (now >= endsAt) return [0, Infinity];
    return [Math.ceil((endsAt - now) / intervalMs) * intervalMs, (endsAt - now) % intervalMs || intervalMs];
  };
  return useClock(read, [endsAt, intervalMs]);
}

function checkInterval(hook: string, intervalMs: number): void {
  if (!(Number.isFinite(intervalMs) && intervalMs > 0))
    throw new TypeError(`${hook}: intervalMs: expected a number above 0, received ${intervalMs}`);
}

/** Schedules each update for the cluster time at which the value changes, so all tabs update together without drift. */
function useClock<T>(readAt: (now: number) => Reading<T>, dependencies: readonly unknown[]): T {
  const cluster: Pick<Cluster<Json>, 'now'> = useClient();
  const { subscribe, read } = useMemo(() => {
    let reading = readAt(cluster.now());
    return {
      read: () => reading[0],
      subscribe: (listener: () => void) => {
        let timer: ReturnType<typeof setTimeout> | undefined;
        const tick = (): void => {
          reading = readAt(cluster.now());
          if (reading[1] !== Infinity) timer = setTimeout(tick, Math.min(reading[1], MAX_WAIT_MS));
          listener();
        };
        tick();
        return () => clearTimeout(timer);
      },
    };
  }, [cluster, ...dependencies]);
  return useSyncExternalStore(subscribe, read, read);
}
