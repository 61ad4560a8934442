import type { AppTabs } from './app-tabs.ts';
import type { WriteOptions } from './app/page.ts';
import { interleave, type Benchmark, type Row } from './benchmark.ts';
import { latencyRows } from './latency.ts';
import { PAGE_REPLICATION, pageReplication, WRITE_BYTES } from './loads.ts';
import { delaysOf, percentilesOf, type Percentiles } from './samples.ts';

/** Longer than a tick of the leader. */
const PAUSE_MS = 60;
/** Enough time for some writes with pauses. */
const MIN_DURATION_MS = 3000;

export const watch: Benchmark = {
  name: 'watch',
  about: 'time from calling `put` in the leader’s tab until a watch in another tab reports the change',
  note: 'A follower can report a change before `put` resolves, because it and the leader are a majority of the three tabs.',
  run: async (context) => {
    await using baseline = await context.testbed.openBaseline(3);
    await using tabs = await context.testbed.openApp();
    const { durationMs, isQuick } = context;
    const busy = { bytes: WRITE_BYTES, durationMs, pauseMs: 0 };
    const quiet = { ...busy, durationMs: isQuick ? durationMs : MIN_DURATION_MS, pauseMs: PAUSE_MS };
    await delays(tabs, busy); // warm-up
    const rows: Row[] = [];
    for (const [what, load] of Object.entries({
      'one write after the other': busy,
      'quiet cluster': quiet,
    })) {
      context.tell(what);
      const { baselines, values } = await interleave(
        context,
        () => baseline.run(pageReplication(context)),
        () => delays(tabs, load),
      );
      rows.push(...latencyRows('watch', { what, values, baseline: PAGE_REPLICATION, baselines }));
    }
    return rows;
  },
};

async function delays({ leader, follower }: AppTabs, load: WriteOptions): Promise<Percentiles> {
  await leader.bringToFront();
  await follower.evaluate(() => window.app.watch());
  const called = await leader.evaluate((what) => window.app.write(what), load);
  const told = await follower.evaluate(() => window.app.told());
  return percentilesOf(delaysOf(called, told));
}
