import { interleave, rowOf, type Benchmark, type Row } from './benchmark.ts';
import { latencyRows } from './latency.ts';
import { load, warm } from './loads.ts';
import type { LoadResult } from './samples.ts';

export const page: Benchmark = {
  name: 'page',
  about: 'the same writes with the leader’s page rendering in the foreground, and hidden',
  note: 'Without a GPU, the browser renders on the CPU cores that also run the nodes.',
  run: (context) =>
    context.testbed.withBoth({ tabs: 3 }, async (cluster, baseline) => {
      await warm(context, cluster, baseline);
      const leader = await cluster.leader();
      const rows: Row[] = [];
      for (const inFlight of [1, 256]) {
        const hidden = (): Promise<LoadResult> => cluster.runHidden(leader, load(context, 'put', inFlight));
        const { baselines, values } = await interleave(
          context,
          async () => {
            await context.testbed.showEmptyPage();
            return hidden();
          },
          async () => {
            await context.testbed.showBareAnimation();
            return { bare: await hidden(), page: await cluster.run(leader, load(context, 'put', inFlight)) };
          },
        );
        const what = `${inFlight} in flight`;
        const baseline = 'hidden';
        const pages = values.map(({ page: drawing }) => drawing);
        rows.push(
          ...latencyRows('page', { what, values: pages, baseline, baselines }),
          rowOf('page', {
            figure: `${what}, hidden behind a bare animation: p50`,
            unit: 'ms',
            values: values.map(({ bare }) => bare.p50),
            baseline: { what: baseline, values: baselines.map(({ p50 }) => p50) },
          }),
        );
      }
      return rows;
    }),
};
