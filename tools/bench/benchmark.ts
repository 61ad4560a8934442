import type { Testbed } from './testbed.ts';
import { spreadOf, type Spread } from './statistics.ts';

export interface Benchmark {
  readonly name: string;
  readonly about: string;
  /** Runs only if the command line names it. */
  readonly isLong?: true;
  /** Says what must be installed first. Null: nothing. */
  readonly findMissing?: () => string | null;
  /** The method, which `--results` prints below the table. */
  readonly note?: string;
  /** Draws a conclusion from the benchmark's rows. Its lines are printed below the table. */
  readonly conclude?: (rows: readonly Row[]) => string[];
  /** The writes that `--against` runs in pairs. Absent: it runs the whole benchmark in each build. */
  readonly pairedLoads?: readonly PairedLoad[];
  /** The benchmark imports the code that it measures. `--against` therefore runs the commit's own benchmark. */
  readonly importsSources?: true;
  readonly run: (context: BenchContext) => Promise<Row[]>;
}

export interface PairedLoad {
  readonly figure: string;
  readonly through: 'leader' | 'follower';
  readonly inFlight: number;
  readonly bytes: number;
  readonly of: 'p50' | 'perSecond';
}

export interface BenchContext {
  /** Runs are short and data is small. This shows whether a benchmark works, but not how fast the cluster is. */
  readonly isQuick: boolean;
  /** How often each figure is measured, unless a benchmark says otherwise. */
  readonly runs: number;
  /** How long each measurement of a load lasts. */
  readonly durationMs: number;
  readonly testbed: Testbed;
  /** Reports progress in one line. */
  readonly tell: (text: string) => void;
  /** Throws after the user has interrupted the run. */
  readonly checkInterrupt: () => void;
}

export interface Baseline extends Spread {
  readonly what: string;
}

export interface Row extends Spread {
  readonly benchmark: string;
  readonly figure: string;
  readonly unit: string;
  /** The baseline, measured in the same run. */
  readonly baseline?: Baseline;
  /** Further products, measured in the same run. */
  readonly others?: readonly Baseline[];
  /** The value divided by the baseline. */
  readonly ratio?: number;
  /** The ratio of each run to the baseline's run next to it. `ratio` is their median. */
  readonly ratios?: Spread;
  /** Only with `--against`: the figure is clearly worse than the commit's. */
  readonly isRegression?: boolean;
  readonly target?: string;
  readonly met?: boolean;
}

/** Only figures that users would notice have a target. `--against` guards the others. */
export interface Target {
  readonly bound: 'at most' | 'at least';
  readonly limit: number;
  /** Limits the value itself. Absent: limits its ratio to the baseline. */
  readonly of?: 'value';
}

export interface Measured {
  readonly figure: string;
  readonly unit: string;
  readonly values: readonly number[];
  readonly baseline?: { readonly what: string; readonly values: readonly number[] };
  readonly target?: Target;
}

export function rowOf(benchmark: string, { figure, unit, values, baseline, target }: Measured): Row {
  const spread = spreadOf(values);
  const below = baseline === undefined ? undefined : { what: baseline.what, ...spreadOf(baseline.values) };
  const ratios = baseline === undefined ? undefined : ratiosOf(values, baseline.values);
  const ratio = ratios?.value;
  return {
    benchmark,
    figure,
    unit,
    ...spread,
    ...(below === undefined ? {} : { baseline: below }),
    ...(ratios === undefined ? {} : { ratio: ratios.value, ratios }),
    ...(target === undefined ? {} : judge(target, unit, target.of === 'value' ? spread.value : ratio)),
  };
}

function ratiosOf(values: readonly number[], baselines: readonly number[]): Spread {
  return spreadOf(baselines.slice(0, values.length).map((baseline, at) => (values[at] ?? 0) / baseline));
}

/** The baseline, and the further products. */
export function baselinesOf({ baseline, others = [] }: Row): Baseline[] {
  return baseline === undefined ? [] : [baseline, ...others];
}

function judge(
  { bound, limit, of }: Target,
  unit: string,
  actual: number | undefined,
): { target: string; met: boolean } {
  if (actual === undefined) throw new Error('A target for a ratio needs a baseline.');
  const met = bound === 'at most' ? actual <= limit : actual >= limit;
  return { target: `${bound === 'at most' ? '≤' : '≥'} ${limit} ${of === 'value' ? unit : '×'}`, met };
}

export interface Interleaved<F, V> {
  readonly baselines: F[];
  readonly values: V[];
}

/** Measures baseline, figure, baseline, …, baseline in turn. If the machine slows down meanwhile, this affects both. */
export async function interleave<F, V>(
  { runs, checkInterrupt }: Pick<BenchContext, 'runs' | 'checkInterrupt'>,
  baseline: () => Promise<F>,
  value: () => Promise<V>,
): Promise<Interleaved<F, V>> {
  const baselines = [await baseline()];
  const values: V[] = [];
  while (values.length < runs) {
    checkInterrupt();
    values.push(await value());
    baselines.push(await baseline());
  }
  return { baselines, values };
}
