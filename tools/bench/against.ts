import { rowOf, type BenchContext, type Benchmark, type PairedLoad, type Row } from './benchmark.ts';
import type { Commit } from './earlier.ts';
import type { Load } from './load/load.ts';
import { load, warmUp } from './loads.ts';
import { findSame, type Results } from './report.ts';
import type { LoadResult } from './samples.ts';
import type { Through } from './stage.ts';
import { spreadOf } from './statistics.ts';
import type { Testbed } from './testbed.ts';

/** A figure is clearly worse if its median is worse by more than this factor, and the two ranges do not overlap. */
export const REGRESSION_FACTOR = 1.25;
/** More of these is better. Less of every other unit is better. */
const RATES = ['writes/s', 'actions/s', 'virtual s/s'];

/**
 * Measures a benchmark in this checkout and in a commit. The commit's figure is each row's baseline. A regression must
 * show in a second measurement too, because the machine may be busy for a while. A quick run judges nothing.
 */
export async function against(context: BenchContext, benchmark: Benchmark, commit: Commit): Promise<Row[]> {
  const earlier = await context.testbed.earlier(commit);
  const compare = async (isEarlierFirst: boolean): Promise<Row[]> =>
    benchmark.pairedLoads === undefined
      ? compareWhole(context, benchmark, { commit, earlier, isEarlierFirst })
      : compareLoads(context, benchmark, { commit, earlier });
  const first = await compare(true);
  if (context.isQuick || !first.some(isClearlyWorse)) return first;
  context.tell('a figure is clearly worse; measuring again');
  return (await compare(false)).map((row) => ({
    ...row,
    isRegression:
      isClearlyWorse(row) && first.some((other) => other.figure === row.figure && isClearlyWorse(other)),
  }));
}

export function isClearlyWorse(row: Row): boolean {
  if (row.baseline === undefined) return false;
  const [high, low] = RATES.includes(row.unit) ? [row.baseline, row] : [row, row.baseline];
  return high.value > REGRESSION_FACTOR * low.value && high.min > low.max;
}

interface Other {
  readonly commit: Commit;
  readonly earlier: Testbed;
}

/** Runs the whole benchmark in one build, and then in the other. */
async function compareWhole(
  context: BenchContext,
  benchmark: Benchmark,
  { commit, earlier, isEarlierFirst }: Other & { readonly isEarlierFirst: boolean },
): Promise<Row[]> {
  const measure = async (testbed: Testbed): Promise<readonly Row[]> => {
    context.checkInterrupt();
    context.tell(testbed === earlier ? commit.name : 'this checkout');
    if (benchmark.importsSources) {
      const args = ['--json', `--runs=${context.runs}`, `--duration=${context.durationMs}ms`, benchmark.name];
      return (JSON.parse(await testbed.runOwnBench(context.isQuick ? ['--quick', ...args] : args)) as Results)
        .rows;
    }
    // A page that stays open would slow down the other build.
    return benchmark.run({ ...context, testbed }).finally(() => testbed.endBrowser());
  };
  const first = await measure(isEarlierFirst ? earlier : context.testbed);
  const second = await measure(isEarlierFirst ? context.testbed : earlier);
  const [before, now] = isEarlierFirst ? [first, second] : [second, first];
  return now.map(({ figure, unit, value, min, max, runs }) => {
    const row = { benchmark: benchmark.name, figure, unit, value, min, max, runs };
    const same = findSame(before, row);
    if (same === undefined) return row;
    const baseline = { what: commit.name, value: same.value, min: same.min, max: same.max, runs: same.runs };
    return { ...row, baseline, ratio: value / same.value };
  });
}

/** Runs each load in both builds in turn. Each build has its own browser. */
async function compareLoads(
  context: BenchContext,
  { name, pairedLoads = [] }: Benchmark,
  { commit, earlier }: Other,
): Promise<Row[]> {
  await using now = await openLibrary(context.testbed);
  await using before = await openLibrary(earlier);
  const rows: Row[] = [];
  for (const [at, paired] of pairedLoads.entries()) {
    const { figure, through, inFlight, bytes } = paired;
    context.tell(figure);
    if (through !== pairedLoads[at - 1]?.through)
      for (const build of [now, before]) await build.run(through, warmUp(context));
    const writes = load(context, 'put', inFlight, bytes);
    const pairs = await inPairs(
      context,
      () => now.run(through, writes),
      () => before.run(through, writes),
    );
    rows.push(...pairRows(name, paired, commit, pairs));
  }
  return rows;
}

function pairRows(
  benchmark: string,
  { figure, of }: PairedLoad,
  commit: Commit,
  pairs: readonly (readonly [now: LoadResult, before: LoadResult])[],
): Row[] {
  const tail = of === 'p50' ? 'p99' : `${figure}: p99`;
  return ([of, 'p99'] as const).map((field) => {
    const row = rowOf(benchmark, {
      figure: `library, ${field === of ? figure : tail}`,
      unit: field === 'perSecond' ? 'writes/s' : 'ms',
      values: pairs.map(([now]) => now[field]),
      baseline: { what: commit.name, values: pairs.map(([, before]) => before[field]) },
    });
    const ratios = spreadOf(pairs.map(([now, before]) => now[field] / before[field]));
    return { ...row, ratio: ratios.value, ratios };
  });
}

/** Measures a, b, b, a, a, b and so on. Neither always runs after the other's load. */
export async function inPairs<T>(
  { runs, checkInterrupt }: Pick<BenchContext, 'runs' | 'checkInterrupt'>,
  a: () => Promise<T>,
  b: () => Promise<T>,
): Promise<(readonly [a: T, b: T])[]> {
  const pairs: (readonly [T, T])[] = [];
  while (pairs.length < runs) {
    checkInterrupt();
    if (pairs.length % 2 === 0) {
      pairs.push([await a(), await b()]);
    } else {
      const second = await b();
      pairs.push([await a(), second]);
    }
  }
  return pairs;
}

/** Three hidden tabs of one build. */
interface Build extends AsyncDisposable {
  run(through: Through, load: Load): Promise<LoadResult>;
}

async function openLibrary(testbed: Testbed): Promise<Build> {
  const tabs = await testbed.openApp();
  await testbed.showEmptyPage();
  return { run: (through, what) => tabs.putLoad(through, what), [Symbol.asyncDispose]: () => tabs.close() };
}
