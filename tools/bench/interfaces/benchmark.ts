import type { Page } from 'playwright';
import { createTestNetwork } from '../../../src/rooms/test-kits/index.ts';
import type { BenchContext, Benchmark } from '../benchmark.ts';
import { buildPackage } from '../package.ts';
import { Tabs } from '../tabs.ts';
import { CHECKER_JOBS } from './checker-jobs.ts';
import { inCommands } from './commands.ts';
import { nextTo, timeJobs, type AtBothSizes, type Timing } from './job.ts';
import { inLabPage, inScripts } from './lab.ts';
import { actionsOf, MEMBER_JOBS, subjectOf } from './room-jobs.ts';
import { rowsOf, SCALE, worstOf, type Sample } from './rows.ts';

const VOTERS = 3;
const RUNS = 3;

/** Each times its jobs in a new cluster, if they need one. */
const INTERFACES: Readonly<
  Record<string, (context: BenchContext, atBothSizes: AtBothSizes) => Promise<void>>
> = {
  'member without actions': inRoom(false, (scale, member) =>
    member.evaluate((times) => window.interfaces.withoutActions(times), scale),
  ),
  member: inRoom(true, (scale, member) =>
    member.evaluate((times) => window.interfaces.asMember(times), scale),
  ),
  guest: inRoom(true, async (scale, member, other) => {
    const link = await member.evaluate(() => window.interfaces.invite());
    return other.evaluate((all) => window.interfaces.asGuest(...all), [link, scale] as const);
  }),
  React: inRoom(true, (scale, member) => member.evaluate((times) => window.interfaces.inReact(times), scale)),
  'test kit': (_context, atBothSizes) => inTestKit(atBothSizes),
  'window.tabraft': inScripts,
  'lab page': inLabPage,
  checker: (_context, atBothSizes) => atBothSizes((scale) => timeJobs(CHECKER_JOBS, null, scale)),
  command: (_context, atBothSizes) => atBothSizes(inCommands),
};

export const interfaces: Benchmark = {
  name: 'interfaces',
  about: 'each feature through each interface, at two sizes and next to the most similar feature',
  note: `Each job has two rows. The first compares its time with that of the same job at 1/${SCALE} of the size, which runs
earlier in the same cluster. The second compares its cost at the large size with its neighbor's, the most similar
thing that a user could do instead. "Each" is one of N. Calls are made on a follower, 64 at a time unless a job says
otherwise. Members and guests are browser contexts, with IndexedDB in memory. The lab's custom algorithm is
register.js. Commands and page loads include their start.`,
  isLong: true,
  importsSources: true,
  conclude: worstOf,
  run: async (context) => {
    context.tell('building the package');
    await buildPackage();
    const small: Sample[] = [];
    const large: Sample[] = [];
    // Each run covers all interfaces, so that a job and its neighbor take turns.
    for (let run = 1; run <= Math.min(context.runs, RUNS); run += 1)
      for (const [through, measure] of Object.entries(INTERFACES)) {
        context.checkInterrupt();
        context.tell(`run ${run}: ${through}`);
        await measure(context, async (time) => {
          for (const timing of await time(1)) small.push({ ...timing, through });
          for (const timing of await time(context.isQuick ? 1 : SCALE)) large.push({ ...timing, through });
        });
      }
    return rowsOf(small, large);
  },
};

/** `time` gets a follower of a new room, and a page that has not opened the room. */
function inRoom(hasActions: boolean, time: (scale: number, member: Page, other: Page) => Promise<Timing[]>) {
  return async ({ testbed }: BenchContext, atBothSizes: AtBothSizes): Promise<void> => {
    const url = await testbed.urlOf('interfaces');
    await using tabs = new Tabs(await testbed.browser(), url, true);
    await tabs.addEmptyTabs(VOTERS + 1);
    for (const page of tabs.pages) await page.goto(url);
    const [other, ...members] = tabs.pages;
    const follower = members.at(-1);
    if (other === undefined || follower === undefined) throw new Error('The tabs have not opened.');
    let link = '';
    for (const page of members)
      link = await page.evaluate((all) => window.interfaces.join(...all), [link, hasActions] as const);
    await follower.waitForFunction((count) => window.interfaces.voters() === count, VOTERS, { polling: 50 });
    await atBothSizes((scale) => time(scale, follower, other));
  };
}

async function inTestKit(atBothSizes: AtBothSizes): Promise<void> {
  const network = createTestNetwork({ seed: 1 });
  try {
    const [leader, follower] = await network.openTabs(VOTERS, { app: 'interfaces' });
    actionsOf(leader.cluster);
    await atBothSizes((scale) => timeJobs(nextTo('member', MEMBER_JOBS), subjectOf(follower.cluster), scale));
  } finally {
    network.close();
  }
}
