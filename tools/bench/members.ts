import { interleave, rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import { latencyRows } from './latency.ts';
import { load, replication, warm } from './loads.ts';

const SIZES = [3, 5, 7, 9];
const SIZES_IF_QUICK = [3, 5];
const IN_FLIGHT = 256;
const NAMES = ['A', 'B', 'C', 'D', 'E', 'F', 'G', 'H', 'I'];
const BASELINE = 'bare replication';

export const members: Benchmark = {
  name: 'members',
  about: 'the cost of writes with 3, 5, 7 and 9 voters, each in a tab',
  run: async (context) => {
    const rows: Row[] = [];
    for (const tabs of context.isQuick ? SIZES_IF_QUICK : SIZES) rows.push(...(await measure(context, tabs)));
    return rows;
  },
};

async function measure(context: BenchContext, tabs: number): Promise<Row[]> {
  context.checkInterrupt();
  context.tell(`${tabs} voters`);
  const servers = NAMES.slice(0, tabs).map((name) => ({ name, logLevel: 'info' as const }));
  await using baseline = await context.testbed.openBaseline(tabs);
  await using cluster = await context.testbed.openCluster({
    tabs,
    amend: (config) => ({ ...config, servers }),
  });
  const page = await cluster.leader();
  await warm(context, cluster, baseline);
  const write = (inFlight: number) =>
    interleave(
      context,
      () => baseline.run(replication(context, inFlight)),
      () => cluster.run(page, load(context, 'put', inFlight)),
    );
  const single = await write(1);
  const many = await write(IN_FLIGHT);
  return [
    ...latencyRows('members', { what: String(tabs), ...single, baseline: BASELINE }),
    rowOf('members', {
      figure: `${tabs}: ${IN_FLIGHT} in flight`,
      unit: 'writes/s',
      values: many.values.map(({ perSecond }) => perSecond),
      baseline: { what: BASELINE, values: many.baselines.map(({ perSecond }) => perSecond) },
    }),
  ];
}
