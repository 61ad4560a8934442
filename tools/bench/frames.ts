import type { Page } from 'playwright';
import { interleave, rowOf, type Benchmark, type Row } from './benchmark.ts';
import { SETTLE_MS } from './cluster-tabs.ts';
import { latencyRows } from './latency.ts';
import { load } from './loads.ts';
import type { LoadResult } from './samples.ts';

const TABS = 5;
/** Operations in flight: none, a normal load and the highest load. */
const LOADS = [0, 16, 256];

/**
 * Measures how often the page renders. The tab in the foreground is a follower's. The load comes from the leader's tab, which
 * is hidden. The baseline is the cheapest possible animation, in front of the same load.
 */
export const frames: Benchmark = {
  name: 'frames',
  about: 'frame time of the foreground page, with five tabs under load',
  run: async (context) => {
    await using cluster = await context.testbed.openCluster({ tabs: TABS });
    const bare = await context.testbed.showBareAnimation();
    const leader = await cluster.leader();
    const follower = await cluster.follower();
    await cluster.equip(follower);
    const rows: Row[] = [];
    for (const inFlight of LOADS) {
      const measure = async (page: Page): Promise<LoadResult> => {
        const { durationMs } = context;
        await page.bringToFront();
        const frameTimes = async (lengthMs: number): Promise<LoadResult> =>
          page.evaluate((ms) => window.bench.frameTimes(ms), lengthMs);
        const [drawn] = await Promise.all([
          frameTimes(SETTLE_MS).then(() => frameTimes(durationMs)),
          inFlight === 0
            ? null
            : cluster.runHidden(leader, load({ durationMs: SETTLE_MS + durationMs }, 'put', inFlight)),
        ]);
        return drawn;
      };
      const { baselines, values } = await interleave(
        context,
        () => measure(bare),
        () => measure(follower),
      );
      const what = inFlight === 0 ? 'idle' : `${inFlight} in flight`;
      const baseline = 'a bare animation';
      rows.push(...latencyRows('frames', { what, values, baseline, baselines }));
      rows.push(
        rowOf('frames', {
          figure: `${what}: drawn`,
          unit: 'frames/s',
          values: values.map(({ perSecond }) => perSecond),
          baseline: { what: baseline, values: baselines.map(({ perSecond }) => perSecond) },
        }),
      );
    }
    return rows;
  },
};
