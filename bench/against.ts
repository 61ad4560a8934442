import { rowOf, type BenchContext, type Benchmark, type Comparison, type Row } from './benchmark.ts';
import type { Commit } from './earlier.ts';
import type { Testbed } from './testbed.ts';
import type { Load } from './load/load.ts';
import { load, warmUp } from './loads.ts';
import type { LoadResult } from './samples.ts';
import { spreadOf } from './statistics.ts';

const TABS = 3;

/** Three hidden tabs of one build. */
interface Contender {
  run(load: Load): Promise<LoadResult>;
  close(): Promise<void>;
}

/**
 * Runs the benchmark's loads in this checkout and in a commit, in turn. Each build has a browser of its own. Both use the
 * library, or both use the lab if the commit has no library. The commit's figure is the row's baseline.
 */
export async function against(
  context: BenchContext,
  { name, comparison }: Benchmark,
  commit: Commit,
): Promise<Row[]> {
  if (comparison === undefined) throw new Error(`${name} cannot be compared.`);
  const open = commit.hasLibrary ? openLibrary : openLab;
  const earlierTestbed = await context.testbed.earlier(commit);
  const current = await open(context.testbed, comparison);
  try {
    const earlier = await open(earlierTestbed, comparison);
    try {
      return await alternate(context, { benchmark: name, comparison, commit, current, earlier });
    } finally {
      await earlier.close();
    }
  } finally {
    await current.close();
  }
}

interface Contest {
  readonly benchmark: string;
  readonly comparison: Comparison;
  readonly commit: Commit;
  readonly current: Contender;
  readonly earlier: Contender;
}

async function alternate(context: BenchContext, contest: Contest): Promise<Row[]> {
  const { benchmark, comparison, commit, current, earlier } = contest;
  for (const contender of [current, earlier]) await contender.run(warmUp(context));
  const rows: Row[] = [];
  for (const { figure, inFlight, bytes, of } of comparison.loads) {
    context.tell(figure);
    const measure = (contender: Contender) => async (): Promise<number> =>
      (await contender.run(load(context, 'put', inFlight, bytes)))[of];
    const pairs = await inPairs(context, measure(current), measure(earlier));
    const row = rowOf(benchmark, {
      figure: `${commit.hasLibrary ? 'library' : 'hidden lab'}, ${figure}`,
      unit: of === 'p50' ? 'ms' : 'writes/s',
      values: pairs.map(([now]) => now),
      baseline: { what: commit.name, values: pairs.map(([, before]) => before) },
    });
    const ratios = spreadOf(pairs.map(([now, before]) => now / before));
    rows.push({ ...row, ratio: ratios.value, ratios });
  }
  return rows;
}

/** Measures a, b, b, a, a, b and so on. Neither always runs after the other's load. */
export async function inPairs(
  { runs, checkInterrupt }: Pick<BenchContext, 'runs' | 'checkInterrupt'>,
  a: () => Promise<number>,
  b: () => Promise<number>,
): Promise<(readonly [a: number, b: number])[]> {
  const pairs: (readonly [number, number])[] = [];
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

async function openLibrary(testbed: Testbed, { through }: Comparison): Promise<Contender> {
  const tabs = await testbed.openApp();
  await testbed.showEmptyPage();
  return { run: (what) => tabs.putLoad(through, what), close: () => tabs.close() };
}

async function openLab(testbed: Testbed, { through }: Comparison): Promise<Contender> {
  const cluster = await testbed.openCluster({ tabs: TABS });
  const page = await cluster[through]();
  await testbed.showEmptyPage();
  return { run: (what) => cluster.runHidden(page, what), close: () => cluster.close() };
}
