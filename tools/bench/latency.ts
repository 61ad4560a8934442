import { rowOf, type Row } from './benchmark.ts';
import type { Percentiles } from './samples.ts';

export interface Latencies {
  /** Names this measurement. Empty if the benchmark has only one. */
  readonly what?: string;
  readonly values: readonly Percentiles[];
  readonly baseline: string;
  readonly baselines: readonly Percentiles[];
  /** The highest accepted ratio to the baseline. */
  readonly targets?: Partial<Percentiles>;
}

export function latencyRows(
  benchmark: string,
  { what = '', values, baseline, baselines, targets }: Latencies,
): Row[] {
  return (['p50', 'p99'] as const).map((percentile) => {
    const limit = targets?.[percentile];
    return rowOf(benchmark, {
      figure: what === '' ? percentile : `${what}: ${percentile}`,
      unit: 'ms',
      values: values.map((one) => one[percentile]),
      baseline: { what: baseline, values: baselines.map((one) => one[percentile]) },
      ...(limit === undefined ? {} : { target: { bound: 'at most', limit } }),
    });
  });
}
