import type { AppTabs } from './app-tabs.ts';
import { interleave, rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import type { Content } from './load/values.ts';
import { reportedUnder } from './processes.ts';
import { delaysOf, resultOf, type LoadResult } from './samples.ts';

const KIB = 1024;
const SIZES_KIB = [8, 16, 60];
const IN_FLIGHT = 16;

/** The tabs draw nothing, because a page takes longer to show JSON than random letters. */
export const compression: Benchmark = {
  name: 'compression',
  about: 'writes of JSON, which is compressed, beside values of the same size that cannot be (Linux)',
  run: async (context) => {
    await using tabs = await context.testbed.openApp();
    const rows: Row[] = [];
    for (const size of SIZES_KIB) rows.push(...(await measure(context, tabs, size)));
    return rows;
  },
};

interface Written {
  readonly one: LoadResult;
  readonly several: LoadResult;
  /** The CPU time of the whole browser for each write. */
  readonly cpuMs: number;
}

async function measure(context: BenchContext, tabs: AppTabs, size: number): Promise<Row[]> {
  context.tell(`${size} KiB`);
  await write(context, tabs, 'json', size); // warm-up
  const { baselines, values } = await interleave(
    context,
    () => write(context, tabs, 'noise', size),
    () => write(context, tabs, 'json', size),
  );
  const row = (figure: string, unit: string, of: (written: Written) => number): Row =>
    rowOf('compression', {
      figure: `${size} KiB: ${figure}`,
      unit,
      values: values.map(of),
      baseline: { what: 'cannot be compressed', values: baselines.map(of) },
    });
  return [
    row('one write at a time, p50', 'ms', ({ one }) => one.p50),
    row(`${IN_FLIGHT} in flight`, 'writes/s', ({ several }) => several.perSecond),
    row('CPU time for each write', 'ms', ({ cpuMs }) => cpuMs),
  ];
}

async function write(
  { testbed, durationMs }: BenchContext,
  { leader }: AppTabs,
  content: Content,
  size: number,
): Promise<Written> {
  const load = async (inFlight: number): Promise<LoadResult> => {
    const options = { bytes: size * KIB, durationMs, pauseMs: 0, inFlight, content };
    const { asked, committed } = await leader.evaluate((what) => window.app.write(what), options);
    return resultOf(delaysOf(asked, committed), durationMs);
  };
  const browser = (await testbed.browser()).pid;
  const usedMs = async (): Promise<number> =>
    (await reportedUnder(browser)).reduce((sum, { cpuMs }) => sum + cpuMs, 0);
  await leader.bringToFront();
  const one = await load(1);
  const before = await usedMs();
  const several = await load(IN_FLIGHT);
  return { one, several, cpuMs: ((await usedMs()) - before) / several.count };
}
