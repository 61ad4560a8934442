import type { Page } from 'playwright';
import { interleave, type Benchmark } from './benchmark.ts';
import { latencyRows } from './latency.ts';
import { load } from './loads.ts';

const VOTERS = 3;
/** The intervals of a hidden page fire only once a second. */
const PERIOD_MS = 1000;
const BLOCKED_MS = 500;
/** Covers several periods. */
const MIN_DURATION_MS = 3000;
const BLOCK_PATH = 'bench-block';

/**
 * Measures whether members suffer while the main threads of their pages are blocked. The load comes from a fourth
 * tab, whose thread is free. A synchronous request blocks each thread. Real work would compete for the CPU's
 * cores.
 */
export const jank: Benchmark = {
  name: 'jank',
  about: 'writes while the main threads of all voters are blocked half of the time',
  run: async (context) => {
    await using cluster = await context.testbed.openCluster({ tabs: VOTERS + 1 });
    const [client] = cluster.pages.slice(-1);
    if (client === undefined) throw new Error('The load needs a tab.');
    const voters = cluster.pages.slice(0, VOTERS);
    for (const page of voters)
      await page.route(`**/${BLOCK_PATH}`, async (route) => {
        await new Promise((resolve) => setTimeout(resolve, BLOCKED_MS));
        await route.fulfill({ body: '' });
      });
    const durationMs = context.isQuick ? PERIOD_MS : Math.max(MIN_DURATION_MS, context.durationMs);
    const measure = () => cluster.run(client, load({ durationMs }, 'put'));
    await measure();
    const { baselines, values } = await interleave(context, measure, async () => {
      const timers = await Promise.all(voters.map(block));
      const result = await measure();
      await Promise.all(voters.map((page, at) => page.evaluate((id) => clearInterval(id), timers[at])));
      return result;
    });
    return latencyRows('jank', { values, baseline: 'none blocked', baselines, targets: { p50: 1.2 } });
  },
};

async function block(page: Page): Promise<number> {
  return page.evaluate(
    ([path, periodMs]) =>
      window.setInterval(() => {
        const request = new XMLHttpRequest();
        request.open('GET', `/${path}`, false);
        request.send();
      }, periodMs),
    [BLOCK_PATH, PERIOD_MS] as const,
  );
}
