import type { Config } from '../src/config/schema.ts';
import { interleave, rowOf, type Benchmark, type Row } from './benchmark.ts';
import { latencyRows } from './latency.ts';
import { load, replication, warm } from './loads.ts';

const SIZES = [3, 5, 7, 9];
const SIZES_IF_QUICK = [3, 5];
const IN_FLIGHT = 256;
const NAMES = ['A', 'B', 'C', 'D', 'E', 'F', 'G', 'H', 'I'];

export const members: Benchmark = {
  name: 'members',
  about: 'the cost of writes with 3, 5, 7 and 9 voters, each in a tab',
  run: async (context) => {
    const rows: Row[] = [];
    for (const tabs of context.isQuick ? SIZES_IF_QUICK : SIZES) {
      context.checkInterrupt();
      context.tell(`${tabs} voters`);
      const servers = NAMES.slice(0, tabs).map((name) => ({ name, logLevel: 'info' as const }));
      const options = { tabs, amend: (config: Config) => ({ ...config, servers }) };
      rows.push(
        ...(await context.testbed.withBoth(options, async (cluster, baseline) => {
          const page = await cluster.leader();
          await warm(context, cluster, baseline);
          const single = await interleave(
            context,
            () => baseline.run(replication(context)),
            () => cluster.run(page, load(context, 'put')),
          );
          const many = await interleave(
            context,
            () => baseline.run(replication(context, IN_FLIGHT)),
            () => cluster.run(page, load(context, 'put', IN_FLIGHT)),
          );
          const below = 'bare replication';
          return [
            ...latencyRows('members', { what: String(tabs), ...single, baseline: below }),
            rowOf('members', {
              figure: `${tabs}: ${IN_FLIGHT} in flight`,
              unit: 'writes/s',
              values: many.values.map(({ perSecond }) => perSecond),
              baseline: { what: below, values: many.baselines.map(({ perSecond }) => perSecond) },
            }),
          ];
        })),
      );
    }
    return rows;
  },
};
