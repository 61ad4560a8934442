import type { Page } from 'playwright';
import { rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';

const DEPARTURES = 10;
/** Time for some writes before the leader leaves. */
const LEAD_MS = 500;

export const goodbye: Benchmark = {
  name: 'goodbye',
  about: 'write downtime when the leader’s tab closes, compared with a crash',
  isLong: true,
  note: 'Three people each have a browser context of their own, which keeps IndexedDB in memory.',
  run: async (context) => [await pauseAfterLeader(context)],
};

async function pauseAfterLeader({ testbed, isQuick, checkInterrupt }: BenchContext): Promise<Row> {
  const browser = await testbed.browser();
  const measure = async (end: (leader: Page) => Promise<void>): Promise<number> => {
    checkInterrupt();
    await using tabs = await testbed.openApp('people');
    await tabs.follower.evaluate(() => window.app.keepWriting());
    await new Promise((resolve) => setTimeout(resolve, LEAD_MS));
    await end(tabs.leader);
    return await tabs.follower.evaluate(() => window.app.longestPause());
  };
  const closed: number[] = [];
  const killed: number[] = [];
  while (closed.length < (isQuick ? 1 : DEPARTURES)) {
    killed.push(await measure((leader) => browser.crash(leader)));
    closed.push(await measure((leader) => leader.close()));
  }
  return rowOf('goodbye', {
    figure: 'the pause after the leader’s tab closes',
    unit: 'ms',
    values: closed,
    baseline: { what: 'after it is killed', values: killed },
    target: { bound: 'at most', limit: 0.2 },
  });
}
