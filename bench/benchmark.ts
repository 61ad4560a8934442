import type { Lab } from './lab.ts';
import { spreadOf, type Spread } from './statistics.ts';

export interface Benchmark {
  readonly name: string;
  readonly about: string;
  /** Runs only if the command line names it. */
  readonly isLong?: true;
  /** Explains the saved table. */
  readonly note?: string;
  /** The file that records these figures. The saved page links to it and has no copy. */
  readonly recordedIn?: string;
  /** Absent: `--against` cannot compare this benchmark. */
  readonly comparison?: Comparison;
  readonly run: (context: BenchContext) => Promise<Row[]>;
}

/** The writes that `--against` runs in two builds. */
export interface Comparison {
  readonly through: 'leader' | 'follower';
  readonly loads: readonly {
    readonly figure: string;
    readonly inFlight: number;
    readonly bytes: number;
    readonly of: 'p50' | 'perSecond';
  }[];
}

export interface BenchContext {
  /** Runs are short and data is small. This shows whether a benchmark works, but not how fast the cluster is. */
  readonly isQuick: boolean;
  /** How often each figure is measured, unless a benchmark says otherwise. */
  readonly runs: number;
  /** How long each measurement of a load lasts. */
  readonly durationMs: number;
  readonly lab: Lab;
  /** Reports progress in one line. */
  readonly tell: (text: string) => void;
  /** Throws after the person has interrupted the run. */
  readonly checkInterrupt: () => void;
}

export interface Row extends Spread {
  readonly benchmark: string;
  readonly figure: string;
  readonly unit: string;
  /** The baseline, measured in the same run. Saved files call it `floor`, and the target `aim`. */
  readonly floor?: Spread & { readonly what: string };
  /** The value divided by the baseline. */
  readonly ratio?: number;
  /** Only with `--against`: the ratios of all pairs of runs. `ratio` is then their median. */
  readonly ratios?: Spread;
  readonly aim?: string;
  readonly met?: boolean;
}

export interface Aim {
  readonly bound: 'at most' | 'at least';
  readonly limit: number;
  /** Limits the value itself. Absent: limits its ratio to the baseline. */
  readonly of?: 'value';
}

export interface Measured {
  readonly figure: string;
  readonly unit: string;
  readonly values: readonly number[];
  readonly floor?: { readonly what: string; readonly values: readonly number[] };
  readonly aim?: Aim;
}

export function rowOf(benchmark: string, { figure, unit, values, floor, aim }: Measured): Row {
  const spread = spreadOf(values);
  const below = floor === undefined ? undefined : { what: floor.what, ...spreadOf(floor.values) };
  const ratio = below === undefined ? undefined : spread.value / below.value;
  return {
    ...{ benchmark, figure, unit, ...spread },
    ...(below === undefined ? {} : { floor: below }),
    ...(ratio === undefined ? {} : { ratio }),
    ...(aim === undefined ? {} : judge(aim, unit, aim.of === 'value' ? spread.value : ratio)),
  };
}

function judge(
  { bound, limit, of }: Aim,
  unit: string,
  actual: number | undefined,
): { aim: string; met: boolean } {
  if (actual === undefined) throw new Error('A target for a ratio needs a baseline.');
  const met = bound === 'at most' ? actual <= limit : actual >= limit;
  return { aim: `${bound === 'at most' ? '≤' : '≥'} ${limit} ${of === 'value' ? unit : '×'}`, met };
}

export interface Interleaved<F, V> {
  readonly floors: F[];
  readonly values: V[];
}

/** Measures baseline, figure, baseline, …, baseline in turn. If the machine slows down meanwhile, this affects both. */
export async function interleave<F, V>(
  { runs, checkInterrupt }: Pick<BenchContext, 'runs' | 'checkInterrupt'>,
  floor: () => Promise<F>,
  value: () => Promise<V>,
): Promise<Interleaved<F, V>> {
  const floors = [await floor()];
  const values: V[] = [];
  while (values.length < runs) {
    checkInterrupt();
    values.push(await value());
    floors.push(await floor());
  }
  return { floors, values };
}
