import { BaselineTabs } from './baseline-tabs.ts';
import { interleave, rowOf, type Benchmark } from './benchmark.ts';

const TABS = 3;

export const form: Benchmark = {
  name: 'form',
  about: 'time until three tabs that open at once are all ready',
  run: async (context) => {
    const { baselines, values } = await interleave(
      context,
      async () => {
        await using baseline = new BaselineTabs(
          await context.testbed.browser(),
          await context.testbed.urlOf('baseline'),
        );
        return await baseline.open(TABS);
      },
      async () => {
        await using cluster = await context.testbed.openCluster({ tabs: 0 });
        return await cluster.timeOpening(TABS);
      },
    );
    return [
      rowOf('form', {
        figure: 'until ready',
        unit: 'ms',
        values,
        baseline: { what: 'page load + channel set-up', values: baselines },
      }),
    ];
  },
};
