import type { Page } from 'playwright';
import { createTestNetwork } from '../../../src/rooms/test-kits/index.ts';
import { interleave, rowOf, type BenchContext, type Benchmark, type Row } from '../benchmark.ts';
import { Tabs } from '../tabs.ts';
import { inCommands } from './commands.ts';
import { timeJobs, type Timing } from './job.ts';
import { inLabPage, inScripts } from './lab.ts';
import { actionsOf, MEMBER_JOBS } from './room-jobs.ts';

const VOTERS = 3;
const RUNS = 3;
const SCALE = 10;
/** Noise and sorting can take a linear job above `SCALE`. A quadratic one would reach its square. */
const TARGET = { bound: 'at most', limit: 1.5 * SCALE } as const;

/** Each times its jobs in a new cluster, at `scale` times their size. */
const INTERFACES: Readonly<Record<string, (context: BenchContext, scale: number) => Promise<Timing[]>>> = {
  member: (context, scale) =>
    inRoom(context, (member) => member.evaluate((times) => window.interfaces.asMember(times), scale)),
  guest: (context, scale) =>
    inRoom(context, async (member, other) => {
      const link = await member.evaluate(() => window.interfaces.invite());
      return other.evaluate((all) => window.interfaces.asGuest(...all), [link, scale] as const);
    }),
  React: (context, scale) =>
    inRoom(context, (member) => member.evaluate((times) => window.interfaces.inReact(times), scale)),
  'test kit': (_context, scale) => inTestKit(scale),
  'window.tabraft': inScripts,
  'lab page': inLabPage,
  command: inCommands,
};

export const interfaces: Benchmark = {
  name: 'interfaces',
  about: 'each feature through each interface, with a small and a ten times larger input',
  note: `The baseline is the same job at a tenth of the size. Calls are made on a follower, 64 at a time unless a job says
otherwise. Members and guests are browser contexts, with IndexedDB in memory. Commands and page loads include their
start, which lowers their ratios.`,
  isLong: true,
  importsSources: true,
  run: async (context) => {
    const rows: Row[] = [];
    const runs = Math.min(context.runs, RUNS);
    for (const [name, time] of Object.entries(INTERFACES)) {
      context.tell(name);
      const { baselines, values } = await interleave(
        { ...context, runs },
        () => time(context, 1),
        () => time(context, context.isQuick ? 1 : SCALE),
      );
      rows.push(...rowsOf(name, values, baselines));
    }
    return rows;
  },
};

function rowsOf(name: string, large: readonly Timing[][], small: readonly Timing[][]): Row[] {
  return (large[0] ?? []).map((job, at) => {
    const timesIn = (runs: readonly Timing[][]): number[] => runs.flatMap((run) => run[at]?.ms ?? []);
    return rowOf('interfaces', {
      figure: `${name}: ${job.name.replace(/\bN\b/, job.size.toLocaleString('en'))}`,
      unit: 'ms',
      values: timesIn(large),
      baseline: { what: 'a tenth of the size', values: timesIn(small) },
      target: TARGET,
    });
  });
}

/** `use` gets a follower of a new room, and a page that has not opened the room. */
async function inRoom(
  { testbed }: BenchContext,
  use: (member: Page, other: Page) => Promise<Timing[]>,
): Promise<Timing[]> {
  const url = await testbed.urlOf('interfaces');
  await using tabs = new Tabs(await testbed.browser(), url, true);
  await tabs.addEmptyTabs(VOTERS + 1);
  for (const page of tabs.pages) await page.goto(url);
  const [other, ...members] = tabs.pages;
  const follower = members.at(-1);
  if (other === undefined || follower === undefined) throw new Error('The tabs have not opened.');
  let link = '';
  for (const page of members) link = await page.evaluate((given) => window.interfaces.join(given), link);
  await follower.waitForFunction((count) => window.interfaces.voters() === count, VOTERS, { polling: 50 });
  return await use(follower, other);
}

async function inTestKit(scale: number): Promise<Timing[]> {
  const network = createTestNetwork({ seed: 1 });
  try {
    const [leader, follower] = await network.openTabs(VOTERS, { app: 'interfaces' });
    actionsOf(leader.cluster);
    return await timeJobs(
      MEMBER_JOBS,
      { room: follower.cluster, actions: actionsOf(follower.cluster) },
      scale,
    );
  } finally {
    network.close();
  }
}
