import type { Page } from 'playwright';
import type { Turns } from './app/page.ts';
import { interleave, type Benchmark } from './benchmark.ts';
import { latencyRows } from './latency.ts';
import { load } from './loads.ts';
import { delaysOf, percentilesOf, type Percentiles } from './samples.ts';

const TURNS = 50;
const TURNS_IF_QUICK = 5;

export const lock: Benchmark = {
  name: 'lock',
  about: 'lock handover between two tabs, compared with a commit',
  run: async (context) => {
    await using tabs = await context.testbed.openApp();
    const { leader, follower } = tabs;
    const turns = context.isQuick ? TURNS_IF_QUICK : TURNS;
    const writes = { ...load(context, 'put'), keys: 1 };
    await leader.bringToFront();
    await handOver(leader, follower, TURNS_IF_QUICK); // warm-up
    const { baselines, values } = await interleave(
      context,
      async () => ({
        leader: await tabs.putLoad('leader', writes),
        follower: await tabs.putLoad('follower', writes),
      }),
      () => handOver(leader, follower, turns),
    );
    return (['leader', 'follower'] as const).flatMap((from) =>
      latencyRows('lock', {
        what: `from the ${from}`,
        values: values.map((one) => one[from]),
        baseline: 'a commit',
        baselines: baselines.map((one) => one[from]),
      }),
    );
  },
};

interface FromEach {
  readonly leader: Percentiles;
  readonly follower: Percentiles;
}

async function handOver(leader: Page, follower: Page, turns: number): Promise<FromEach> {
  const [own, others] = await Promise.all(
    [leader, follower].map((page) => page.evaluate((count) => window.app.takeTurns(count), turns)),
  );
  if (own === undefined || others === undefined) throw new Error('A tab has taken no turns.');
  return { leader: delays(own, others), follower: delays(others, own) };
}

/**
 * Measures from each release until the other tab has the lock. The last release does not count, because the other tab
 * may have finished.
 */
function delays({ released }: Turns, { got }: Turns): Percentiles {
  const ends = released.slice(0, -1);
  const next = ends.map((end) => got.find((time) => time > end) ?? Number.NaN);
  return percentilesOf(delaysOf(ends, next));
}
