import { resultOf, type LoadResult } from '../samples.ts';

/** The operations that a page runs on its node. */
export interface Load {
  readonly operation: 'put' | 'get';
  readonly inFlight: number;
  /** The size of each written value. */
  readonly bytes: number;
  /** The load ends after `durationMs` or after `count` operations, whichever comes first. Null: no limit. */
  readonly durationMs: number | null;
  readonly count: number | null;
  /** The number of keys. The operations use them in turn. */
  readonly keys: number;
}

/** Starts another operation when one ends, until the load ends. Rejects if an operation rejects. */
export async function runLoad(
  { inFlight, durationMs, count, keys }: Omit<Load, 'operation' | 'bytes'>,
  operate: (key: string) => Promise<unknown>,
): Promise<LoadResult> {
  const latencies: number[] = [];
  let next = 0;
  const begun = performance.now();
  const isOver = (now: number): boolean =>
    (count !== null && next >= count) || (durationMs !== null && now - begun >= durationMs);
  const client = async (): Promise<void> => {
    let from = performance.now();
    while (!isOver(from)) {
      const key = `bench-${next % keys}`;
      next += 1;
      await operate(key);
      const now = performance.now();
      latencies.push(now - from);
      from = now;
    }
  };
  await Promise.all(Array.from({ length: inFlight }, client));
  return resultOf(latencies, performance.now() - begun);
}
