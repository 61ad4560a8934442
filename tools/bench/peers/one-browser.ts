import { setTimeout as pause } from 'node:timers/promises';
import type { Page } from 'playwright';
import type { BenchContext, Benchmark } from '../benchmark.ts';
import { tabBytesUnder } from '../processes.ts';
import { Tabs } from '../tabs.ts';
import type { ComparedApp } from './build.ts';
import { comparisonRow, Samples, type Comparison } from './comparison.ts';
import { findMissingPeers } from './installation.ts';
import { checkLeader, fill, firstDataMs, writeAndSee } from './steps.ts';

const NAME = 'peers-local';
const MAX_ROUNDS = 3;
const WRITES = 5;
/** The browser has started an empty tab's process after this time. */
const REST_MS = 700;
/** The tabs are idle for this time before their memory is measured. */
const IDLE_MS = 20_000;
const IDLE_IF_QUICK_MS = 4000;

type Kind = 'further tab' | 'reload' | 'write confirmed' | 'write shown' | 'memory' | 'first tab closes';

export const peersLocal: Benchmark = {
  name: NAME,
  about: 'comparison with Dexie, in three tabs of one browser (Linux)',
  isLong: true,
  findMissing: findMissingPeers,
  note: `The apps are like those of \`peers\`, without a delay and without signaling. The profile is on disk, and one tab is in the foreground.
Dexie uses its default durability, which does not wait for the disk. Each additional tabraft tab is a new member.
The memory is the anonymous memory of all the browser's renderers, after idling for ${IDLE_MS / 1000} s. \`rest\` measures the CPU time of idle tabs.`,
  run: async (context) => {
    const own = new Samples<Kind>('tabraft');
    const dexie = new Samples<Kind>('Dexie');
    // The pages of earlier benchmarks would count too.
    await context.testbed.endBrowser();
    const rounds = context.isQuick ? 1 : Math.min(context.runs, MAX_ROUNDS);
    for (let round = 1; round <= rounds; round += 1) {
      await measureTabs(context, 'dexie', dexie);
      await measureTabs(context, 'member', own);
    }
    const both = { own, peers: [dexie] } as const;
    const comparisons: Comparison<Kind>[] = [
      { ...both, figure: 'a further tab, until its data shows', kind: 'further tab', limit: 2 },
      { ...both, figure: 'a tab reloads, until its data shows', kind: 'reload' },
      { ...both, figure: 'a write is confirmed', kind: 'write confirmed' },
      { ...both, figure: 'a write shows in another tab', kind: 'write shown' },
      { ...both, figure: 'the leader’s tab closes, until a write shows', kind: 'first tab closes' },
      { ...both, figure: 'three idle tabs: memory', kind: 'memory', unit: 'MB' },
    ];
    return comparisons.map((each) => comparisonRow(NAME, each));
  },
};

async function measureTabs(context: BenchContext, app: ComparedApp, samples: Samples<Kind>): Promise<void> {
  context.tell(app);
  const url = `${await context.testbed.urlOf('peers')}${app}/?local&room=${crypto.randomUUID()}`;
  await using tabs = new Tabs(await context.testbed.browser(), url);
  const open = async (): Promise<Page> => {
    await tabs.addEmptyTabs(tabs.pages.length + 1);
    const [page] = tabs.pages.slice(-1) as [Page];
    await pause(REST_MS);
    await page.goto(url);
    return page;
  };
  const first = await open();
  await fill(first);
  const second = await open();
  samples.add('further tab', await firstDataMs(second));
  const third = await open();
  samples.add('further tab', await firstDataMs(third));
  await measureIdle(context, samples);
  await writeAndSee(third, second); // warm-up
  for (let write = 0; write < WRITES; write += 1) {
    const { confirmedMs, shownMs } = await writeAndSee(third, second);
    samples.add('write confirmed', confirmedMs);
    samples.add('write shown', shownMs);
  }
  await third.reload();
  samples.add('reload', await firstDataMs(third));
  await pause(REST_MS);
  await checkLeader(first);
  const closedAt = await third.evaluate(() => performance.timeOrigin + performance.now());
  await first.close();
  samples.add('first tab closes', (await writeAndSee(third, second)).shownAt - closedAt);
}

async function measureIdle({ testbed, isQuick }: BenchContext, samples: Samples<Kind>): Promise<void> {
  const { pid } = await testbed.browser();
  await pause(isQuick ? IDLE_IF_QUICK_MS : IDLE_MS);
  samples.add('memory', (await tabBytesUnder(pid)) / 1e6);
}
