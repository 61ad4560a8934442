/** In milliseconds. */
export interface Percentiles {
  readonly p50: number;
  readonly p99: number;
}

/** The measurements of one load, in a page or a worker. */
export interface LoadResult extends Percentiles {
  readonly count: number;
  readonly perSecond: number;
}

export function resultOf(latencies: readonly number[], elapsedMs: number): LoadResult {
  const { length: count } = latencies;
  return { count, perSecond: (1000 * count) / elapsedMs, ...percentilesOf(latencies) };
}

export function percentilesOf(latencies: readonly number[]): Percentiles {
  if (latencies.length === 0) throw new Error('No operation was completed during the measurement.');
  const sorted = Float64Array.from(latencies).sort();
  return { p50: percentile(sorted, 0.5), p99: percentile(sorted, 0.99) };
}

/** Returns the smallest value such that at least `part` of all values do not exceed it. */
export function percentile(sorted: ArrayLike<number>, part: number): number {
  return sorted[Math.max(0, Math.ceil(part * sorted.length) - 1)] ?? Number.NaN;
}

/** Returns `to[i] - from[i]` for each index. */
export function delaysOf(from: readonly number[], to: readonly number[]): number[] {
  if (from.length !== to.length)
    throw new Error(`Cannot pair ${from.length} start times with ${to.length} end times.`);
  return from.map((time, at) => (to[at] ?? Number.NaN) - time);
}
