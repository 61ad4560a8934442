import type { AppTabs } from './app-tabs.ts';
import { interleave, rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import type { Content } from './load/values.ts';
import { load } from './loads.ts';
import { cpuMsUnder } from './processes.ts';
import type { LoadResult } from './samples.ts';

const KIB = 1024;
const SIZES_KIB = [8, 16, 60];
const IN_FLIGHT = 16;

/** The tabs draw nothing, because a page takes longer to show JSON than random letters. */
export const compression: Benchmark = {
  name: 'compression',
  about: 'writes of compressible JSON, compared with incompressible values (Linux)',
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

async function write(context: BenchContext, tabs: AppTabs, content: Content, size: number): Promise<Written> {
  const run = (inFlight: number): Promise<LoadResult> =>
    tabs.putLoad('leader', { ...load(context, 'put', inFlight, size * KIB), keys: 1, content });
  const { pid } = await context.testbed.browser();
  await tabs.leader.bringToFront();
  const one = await run(1);
  const before = await cpuMsUnder(pid);
  const several = await run(IN_FLIGHT);
  return { one, several, cpuMs: ((await cpuMsUnder(pid)) - before) / several.count };
}
