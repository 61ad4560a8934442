import { rowOf, type BenchContext, type Benchmark } from './benchmark.ts';
import type { ClusterTabs } from './cluster-tabs.ts';
import type { BaselineTabs } from './baseline-tabs.ts';
import { roundTrip, warm, WRITE_BYTES } from './loads.ts';

const TABS = 3;
const KILLS_FOR_EACH_RUN = 4;
const KILLS_IF_QUICK = 3;
/** Time for some writes before the leader is killed. */
const LEAD_MS = 200;

interface Failover {
  readonly gap: number;
  /** How long the next leader had heard nothing from the old one when it started its election. */
  readonly drawn: number;
}

export const failover: Benchmark = {
  name: 'failover',
  about: 'write downtime after the leader’s tab is killed',
  note: `The second row is the first minus the election timeout. The client measures from its last acknowledged write, and the
new leader from the last message of the old one. These moments differ, so a single run can be negative.

A failover is almost all election timeout. The baseline adds three round trips and two writes, for the pre-vote, the vote and the
first entry of the new term. It excludes worker wake-ups and CPU time.`,
  run: (context) =>
    context.testbed.withBoth({ tabs: TABS }, async (cluster, baseline) => {
      await warm(context, cluster, baseline);
      const steps = [await stepsOf(context, baseline)];
      const failovers: Failover[] = [];
      for (
        let kill = 1;
        kill <= (context.isQuick ? KILLS_IF_QUICK : KILLS_FOR_EACH_RUN * context.runs);
        kill += 1
      ) {
        context.checkInterrupt();
        const failed = await failOver(context, cluster);
        failovers.push(failed);
        context.tell(
          `kill ${kill}: ${failed.gap.toFixed(0)} ms, of which ${failed.drawn.toFixed(0)} timeout`,
        );
        await cluster.openTab();
      }
      steps.push(await stepsOf(context, baseline));
      const what = '3 round trips + 2 writes';
      const step = steps.reduce((sum, ms) => sum + ms, 0) / steps.length;
      return [
        rowOf('failover', {
          figure: 'without a commit',
          unit: 'ms',
          values: failovers.map(({ gap }) => gap),
          baseline: {
            what: `election timeout + ${what}`,
            values: failovers.map(({ drawn }) => drawn + step),
          },
        }),
        rowOf('failover', {
          figure: 'from the timeout to the commit',
          unit: 'ms',
          values: failovers.map(({ gap, drawn }) => gap - drawn),
          baseline: { what, values: steps },
        }),
      ];
    }),
};

/** The least time for an election and the first write, from the start of the election. */
async function stepsOf(context: BenchContext, baseline: BaselineTabs): Promise<number> {
  const trip = await baseline.run(roundTrip(context));
  const write = await baseline.run({ kind: 'write', bytes: WRITE_BYTES, durationMs: context.durationMs });
  return 3 * trip.p50 + 2 * write.p50;
}

async function failOver({ testbed }: BenchContext, cluster: ClusterTabs): Promise<Failover> {
  const leader = await cluster.leader();
  const client = await cluster.follower();
  await client.bringToFront();
  for (const page of cluster.pages) await cluster.equip(page);
  const gap = client.evaluate(() => window.bench.commitGap());
  await new Promise((resolve) => setTimeout(resolve, LEAD_MS));
  cluster.pages.splice(cluster.pages.indexOf(leader), 1);
  await (await testbed.browser()).crash(leader);
  const ms = await gap;
  const drawn = await (await cluster.leader()).evaluate(() => window.bench.drawnTimeout());
  return { gap: ms, drawn };
}
