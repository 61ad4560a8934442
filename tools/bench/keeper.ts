import { appendFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { ROOT } from '../../scripts/setup/setup.mjs';
import { rowOf, wait, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import { buildPage } from './build.ts';
import { extract, findCommit, RELEASE } from './earlier.ts';
import { KeeperProcess } from './keeper-process.ts';
import { servePage } from './page-server.ts';
import { cpuMsUnder, proportionalBytesOf, reportedUnder, type ProcessUse } from './processes.ts';
import { spreadOf } from './statistics.ts';

/** V8 collects the garbage of a page’s start, about 8 MB, within its first minute. */
const PLAN = { rooms: 10, settleMs: 60_000, idleMs: 60_000, guestsMs: 1_800_000 };
const QUICK_PLAN = { rooms: 3, settleMs: 45_000, idleMs: 10_000, guestsMs: 15_000 };
const GUEST_EVERY_MS = 2000;
const AFTER_DEPLOY_MS = 2000;

interface Use {
  readonly browserMb: number;
  readonly commandMb: number;
  readonly browserCpuMs: number;
}

interface Rig {
  readonly context: BenchContext;
  readonly plan: typeof PLAN;
  /** The sources of the command and the library. */
  readonly root: string;
  readonly folder: string;
  readonly url: string;
  /** Absent: nothing is deployed. */
  readonly deployEvery?: string;
}

type Figures = Record<
  'browserMb' | 'browserCpu' | 'commandMb' | 'furtherMb' | 'furtherCpu' | 'writeMs' | 'actionMs',
  readonly number[]
>;

export const keeper: Benchmark = {
  name: 'keeper',
  about: 'resource use of `tabraft keep` with idle rooms, a deployment, and 30 minutes of guest traffic',
  isLong: true,
  note: `Idle memory is the proportional set size of all processes of the keeper's browser, which is \`chromium-headless-shell\` if the system has it. No other browser runs meanwhile, because it would share memory
pages. A new guest joins every ${GUEST_EVERY_MS / 1000} s, runs an action and leaves. Those rows compare the anonymous memory in the last third of the run with the middle third.
No garbage collection is forced. The command runs from its sources, so its memory includes the compiler's. The baseline is the command and the library of ${RELEASE.name}, from the git history.`,
  run: async (context) => {
    const folder = await mkdtemp(join(tmpdir(), 'tabraft-keeper-'));
    try {
      const root = join(folder, 'release');
      extract(findCommit(RELEASE.commit), root);
      const [before] = await withRig(context, { root, folder: join(folder, 'before') }, measure);
      const [now, guestRows] = await withRig(context, { root: ROOT, folder: join(folder, 'now') }, measure);
      return [...rowsOf(now, before), ...guestRows];
    } finally {
      await rm(folder, { recursive: true, force: true, maxRetries: 5 });
    }
  },
};

/** Runs a keeper of `root` that is alone in its rooms. `use` gets a function that reads the CPU time of its browser. */
export async function withIdleKeeper<T>(
  context: BenchContext,
  root: string,
  rooms: number,
  use: (cpuMs: () => Promise<number>) => Promise<T>,
): Promise<T> {
  const folder = await mkdtemp(join(tmpdir(), 'tabraft-keeper-'));
  return withRig(context, { root, folder }, async (rig) => {
    const { links } = await foundRooms(rig, rooms);
    return withKeeper(rig, links, async () => {
      await context.testbed.endBrowser();
      return use(async () => cpuMsUnder(await browserPidOf(rig)));
    });
  }).finally(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }));
}

/** Builds and serves the app with the library of `root`. */
async function withRig<T>(
  context: BenchContext,
  { root, folder }: Pick<Rig, 'root' | 'folder'>,
  use: (rig: Rig) => Promise<T>,
): Promise<T> {
  context.tell(root === ROOT ? 'this checkout' : RELEASE.name);
  await buildPage(root, 'kept', join(folder, 'site'));
  const server = await servePage(join(folder, 'site'), { mayChange: true });
  try {
    return await use({ context, plan: context.isQuick ? QUICK_PLAN : PLAN, root, folder, url: server.url });
  } finally {
    await server.close();
  }
}

/** Only this checkout has the long rows about guests. */
async function measure(rig: Rig): Promise<[Figures, Row[]]> {
  const { links, guestsLink } = await foundRooms(rig, rig.plan.rooms);
  // The hosts quit once the keeper has their rooms.
  await withKeeper(rig, links, () => rig.context.testbed.endBrowser());
  const first = links.slice(0, 1);
  const all = await measureIdle(rig, links);
  const one = await measureIdle(rig, first);
  const further = (of: keyof Use): number => (all[of] - one[of]) / (links.length - 1);
  const percentOf = (cpuMs: number): number => (100 * cpuMs) / rig.plan.idleMs;
  const guestRows = rig.root === ROOT ? await measureGuests(rig, first, guestsLink) : [];
  const figures = {
    browserMb: [one.browserMb],
    browserCpu: [percentOf(one.browserCpuMs)],
    commandMb: [one.commandMb],
    furtherMb: [further('browserMb')],
    furtherCpu: [percentOf(further('browserCpuMs'))],
    actionMs: await measureDeploys(rig, first, guestsLink),
    writeMs: await measureDeploys(rig, first, new URL(first.join()).hash),
  };
  return [figures, guestRows];
}

function rowsOf(now: Figures, before: Figures): Row[] {
  const row = (of: keyof Figures, figure: string, unit: string, limit?: number): Row =>
    rowOf('keeper', {
      figure,
      unit,
      values: now[of],
      baseline: { what: RELEASE.name, values: before[of] },
      ...(limit !== undefined && { target: { bound: 'at most', limit, of: 'value' } }),
    });
  return [
    row('browserMb', 'one idle room: memory of the browser', 'MB', 300),
    row('browserCpu', 'one idle room: CPU of the browser', '% of a core', 1),
    row('commandMb', 'one idle room: memory of the command', 'MB'),
    row('furtherMb', 'each further room: memory of the browser', 'MB', 30),
    row('furtherCpu', 'each further room: CPU of the browser', '% of a core'),
    row('writeMs', 'a good deploy: the slowest write of a member', 'ms', 1000),
    row('actionMs', 'a good deploy: the slowest action of a guest', 'ms', 1000),
  ];
}

/** The slowest call during each deploy. The only other tab makes the calls, with `invitation`. */
function measureDeploys(rig: Rig, links: readonly string[], invitation: string): Promise<number[]> {
  const { context, folder } = rig;
  context.tell('deploys');
  return withKeeper({ ...rig, deployEvery: '1s' }, links, async (running) => {
    const page = await openPerson(rig);
    const longest: number[] = [];
    while (longest.length < context.runs) {
      await page.evaluate((link) => window.kept.begin(link), invitation);
      const from = running.output.length;
      await appendFile(join(folder, 'site/index.html'), `<script>/* ${Date.now()} */</script>`);
      while (!/new version[^]*"state":"ready"/.test(running.output.slice(from))) await running.until('ready');
      await wait(rig.context, AFTER_DEPLOY_MS);
      longest.push(await page.evaluate(() => window.kept.finish()));
      await page.reload();
    }
    await context.testbed.endBrowser();
    return longest;
  });
}

/** Each room gets a host in the testbed's browser. The guests' link is that of the first room. */
async function foundRooms(rig: Rig, rooms: number): Promise<{ links: string[]; guestsLink: string }> {
  const links: string[] = [];
  let guestsLink = '';
  while (links.length < rooms) {
    const host = await openPerson(rig);
    const { member, guest } = await host.evaluate(() => window.kept.host());
    links.push(host.url() + member);
    guestsLink ||= guest;
  }
  return { links, guestsLink };
}

function measureIdle(rig: Rig, links: readonly string[]): Promise<Use> {
  rig.context.tell(`idle rooms: ${links.length}`);
  return withKeeper(rig, links, async (running) => {
    const memoryOf = ({ pid }: ProcessUse): Promise<number> => proportionalBytesOf(pid);
    await wait(rig.context, rig.plan.settleMs);
    const before = await useOf(rig, running, memoryOf);
    await wait(rig.context, rig.plan.idleMs);
    const after = await useOf(rig, running, memoryOf);
    return { ...after, browserCpuMs: after.browserCpuMs - before.browserCpuMs };
  });
}

function measureGuests(rig: Rig, links: readonly string[], guestsLink: string): Promise<Row[]> {
  rig.context.tell('guests come and go');
  return withKeeper(rig, links, async (running) => {
    const page = await openPerson(rig);
    const samples: Use[] = [];
    for (const end = performance.now() + rig.plan.guestsMs; performance.now() < end || samples.length < 3;) {
      await Promise.all([
        page.evaluate((link) => window.kept.visit(link), guestsLink).then(() => page.reload()),
        wait(rig.context, GUEST_EVERY_MS),
      ]);
      samples.push(await useOf(rig, running, ({ anonymousBytes }) => Promise.resolve(anonymousBytes)));
    }
    await rig.context.testbed.endBrowser();
    const third = Math.floor(samples.length / 3);
    return (['browser', 'command'] as const).map((part) => {
      const medianOf = (some: Use[]): number => spreadOf(some.map((use) => use[`${part}Mb`])).value;
      return rowOf('keeper', {
        figure: `guests come and go: memory of the ${part}`,
        unit: 'MB',
        values: [medianOf(samples.slice(-third))],
        baseline: { what: 'a third of the time earlier', values: [medianOf(samples.slice(third, -third))] },
        target: { bound: 'at most', limit: 1.05 },
      });
    });
  });
}

async function withKeeper<T>(
  { root, folder, deployEvery }: Rig,
  links: readonly string[],
  use: (running: KeeperProcess) => Promise<T>,
): Promise<T> {
  const file = join(folder, 'links.txt');
  await writeFile(file, links.join('\n'), { mode: 0o600 });
  const args = ['--import', 'tsx', 'src/cli/commands/keep.ts', '--profile', folder, '--links', file];
  if (deployEvery !== undefined) args.push('--deploy-every', deployEvery);
  await using running = new KeeperProcess(args, { cwd: root });
  for (const at of links.keys()) await running.until('ready', at + 1);
  const before = running.output.length;
  const result = await use(running);
  // A new page would hide a leak.
  if (deployEvery === undefined && /"failed"|"starting"|new version/.test(running.output.slice(before)))
    throw new Error(`A page was replaced:\n${running.output}`);
  return result;
}

async function browserPidOf({ folder }: Rig): Promise<number> {
  return Number(await readFile(join(folder, 'browser.pid'), 'utf8'));
}

async function useOf(
  rig: Rig,
  running: KeeperProcess,
  bytesOf: (use: ProcessUse) => Promise<number>,
): Promise<Use> {
  const browser = await reportedUnder(await browserPidOf(rig));
  const command = (await running.processes()).filter(({ parent }) => parent === process.pid);
  const sum = (values: number[]): number => values.reduce((a, b) => a + b, 0);
  return {
    browserMb: sum(await Promise.all(browser.map(bytesOf))) / 1e6,
    commandMb: sum(await Promise.all(command.map(bytesOf))) / 1e6,
    browserCpuMs: sum(browser.map(({ cpuMs }) => cpuMs)),
  };
}

async function openPerson({ context: { testbed }, url }: Rig): Promise<Page> {
  const page = await (await testbed.browser()).newPerson();
  await page.goto(url);
  return page;
}
