import { interleave, rowOf, type BenchContext, type Benchmark, type Interleaved } from './benchmark.ts';
import type { ClusterTabs } from './cluster-tabs.ts';
import { load } from './loads.ts';

const TABS = 3;
const IN_FLIGHT = 256;

/** The queries of the pages' URLs. */
const ON = '?trace=on';
const OFF = '?trace=off';

/**
 * More runs than usual, in each order. The cost of a trace is a few percent, and so is the difference between runs.
 */
const MORE_RUNS = 2;
/**
 * The cluster that is opened last is faster by one or two percent. Each cluster is the last one in half of the runs.
 */
const ORDERS = [
  [ON, OFF],
  [OFF, ON],
] as const;

export const trace: Benchmark = {
  name: 'trace',
  about: `the cost of recording a trace: writes with and without tracing, ${IN_FLIGHT} in flight`,
  run: async (context) => {
    const runs = MORE_RUNS * context.runs;
    const values: number[] = [];
    const baselines: number[] = [];
    for (const order of ORDERS) {
      const half = await compare({ ...context, runs }, order);
      values.push(...half.values);
      baselines.push(...half.baselines);
    }
    return [
      rowOf('trace', {
        figure: `${IN_FLIGHT} in flight`,
        unit: 'writes/s',
        values,
        baseline: { what: 'without a trace', values: baselines },
      }),
    ];
  },
};

/** Opens two clusters in this order. Only one of them is busy at a time. Returns writes per second. */
async function compare(
  context: BenchContext,
  order: readonly string[],
): Promise<Interleaved<number, number>> {
  const { testbed } = context;
  const clusters = new Map<string, ClusterTabs>();
  const measure = async (query: string): Promise<number> => {
    const cluster = clusters.get(query);
    if (cluster === undefined) throw new Error(`There is no cluster ${query}.`);
    return (await cluster.runHidden(await cluster.leader(), load(context, 'put', IN_FLIGHT))).perSecond;
  };
  try {
    for (const query of order) clusters.set(query, await testbed.openCluster({ tabs: TABS, query }));
    await testbed.showEmptyPage();
    for (const query of order) await measure(query);
    return await interleave(
      context,
      () => measure(OFF),
      () => measure(ON),
    );
  } finally {
    for (const cluster of clusters.values()) await cluster.close();
  }
}
