import type { BenchContext } from './benchmark.ts';
import type { BaselineLoad } from './baseline/contract.ts';
import type { Load } from './load/load.ts';

/** The size of a write in most benchmarks. */
export const WRITE_BYTES = 100;
/** The size of a frame between members with one such write. */
const ROUND_TRIP_BYTES = 200;
const KEYS = 1000;
const WARM_IN_FLIGHT = 64;
/** The name of the baseline that `pageReplication` measures. */
export const PAGE_REPLICATION = 'bare replication from the page';

export function load(
  { durationMs }: Pick<BenchContext, 'durationMs'>,
  operation: Load['operation'],
  inFlight = 1,
  bytes = WRITE_BYTES,
): Load {
  return { operation, inFlight, bytes, durationMs, count: null, keys: KEYS };
}

/** Writes each of `keys` keys once. */
export function fill(keys: number, inFlight: number, bytes = WRITE_BYTES): Load {
  return { operation: 'put', inFlight, bytes, durationMs: null, count: keys, keys };
}

/** A warm-up has many writes in flight, so that the JIT compiler sees enough of them. */
export function warmUp(context: Pick<BenchContext, 'durationMs'>): Load {
  return load(context, 'put', WARM_IN_FLIGHT);
}

export function replication(
  { durationMs }: Pick<BenchContext, 'durationMs'>,
  inFlight = 1,
  bytes = WRITE_BYTES,
  from: 'worker' | 'page' = 'worker',
): BaselineLoad {
  return { kind: 'replicate', inFlight, bytes, durationMs, from };
}

/** The baseline of writes. Like a write of the library, each request goes from the page to the worker and back. */
export function pageReplication(
  context: Pick<BenchContext, 'durationMs'>,
  inFlight = 1,
  bytes = WRITE_BYTES,
): BaselineLoad {
  return replication(context, inFlight, bytes, 'page');
}

export function roundTrip(
  { durationMs }: Pick<BenchContext, 'durationMs'>,
  inFlight = 1,
  from: 'worker' | 'page' = 'worker',
): BaselineLoad {
  return { kind: 'round-trip', inFlight, bytes: ROUND_TRIP_BYTES, durationMs, from };
}
