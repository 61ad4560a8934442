import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Page } from 'playwright';
import { ROOT } from '../scripts/setup/setup.mjs';
import { rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import { KeeperProcess } from './keeper-process.ts';
import { proportionalBytesOf, reportedUnder, type ProcessUse } from './processes.ts';
import { spreadOf } from './statistics.ts';

/** V8 collects the garbage of a page’s start, about 8 MB, within its first minute. */
const PLAN = { rooms: 10, settleMs: 60_000, idleMs: 60_000, guestsMs: 1_800_000 };
const QUICK_PLAN = { rooms: 3, settleMs: 45_000, idleMs: 10_000, guestsMs: 15_000 };
const GUEST_EVERY_MS = 2000;

interface Use {
  readonly browserMb: number;
  readonly commandMb: number;
  readonly browserCpuMs: number;
}

interface Rig {
  readonly context: BenchContext;
  readonly plan: typeof PLAN;
  readonly folder: string;
}

export const keeper: Benchmark = {
  name: 'keeper',
  about: 'what `tabraft keep` takes for idle rooms, and while guests come and go for 30 minutes',
  isLong: true,
  note: `Idle memory is the proportional set size of all processes of the keeper's browser, which is \`chromium-headless-shell\` if the system has it. The benchmark runs no other browser then, which would share
its code. A new guest comes every ${GUEST_EVERY_MS / 1000} s, runs an action and goes. Those rows compare the anonymous memory in the last third of the time with that in the second.
No garbage collection is forced. The command runs from its sources, so its memory includes the compiler's.`,
  run: async (context) => {
    const folder = await mkdtemp(join(tmpdir(), 'tabraft-keeper-'));
    try {
      return await measure({ context, plan: context.isQuick ? QUICK_PLAN : PLAN, folder });
    } finally {
      await rm(folder, { recursive: true, force: true, maxRetries: 5 });
    }
  },
};

async function measure(rig: Rig): Promise<Row[]> {
  const { links, guestsLink } = await handOverRooms(rig);
  const all = await measureIdle(rig, links);
  const one = await measureIdle(rig, links.slice(0, 1));
  const further = (of: keyof Use): number => (all[of] - one[of]) / (links.length - 1);
  const percentOf = (cpuMs: number): number => (100 * cpuMs) / rig.plan.idleMs;
  const row = (figure: string, unit: string, value: number, limit?: number): Row =>
    rowOf('keeper', {
      figure,
      unit,
      values: [value],
      ...(limit !== undefined && { target: { bound: 'at most', limit, of: 'value' } }),
    });
  return [
    row('one idle room: memory of the browser', 'MB', one.browserMb, 300),
    row('one idle room: CPU of the browser', '% of a core', percentOf(one.browserCpuMs), 1),
    row('one idle room: memory of the command', 'MB', one.commandMb),
    row('each further room: memory of the browser', 'MB', further('browserMb'), 30),
    row('each further room: CPU of the browser', '% of a core', percentOf(further('browserCpuMs'))),
    ...(await measureGuests(rig, links.slice(0, 1), guestsLink)),
  ];
}

/** Hosts found the rooms, and quit once the keeper has them. The guests' link is that of the first room. */
async function handOverRooms(rig: Rig): Promise<{ links: string[]; guestsLink: string }> {
  const links: string[] = [];
  let guestsLink = '';
  while (links.length < rig.plan.rooms) {
    const host = await openPerson(rig);
    const { member, guest } = await host.evaluate(() => window.kept.host());
    links.push(host.url() + member);
    guestsLink ||= guest;
  }
  await withKeeper(rig, links, () => rig.context.testbed.endBrowser());
  return { links, guestsLink };
}

function measureIdle(rig: Rig, links: readonly string[]): Promise<Use> {
  rig.context.tell(`idle rooms: ${links.length}`);
  return withKeeper(rig, links, async (running) => {
    const memoryOf = ({ pid }: ProcessUse): Promise<number> => proportionalBytesOf(pid);
    await wait(rig, rig.plan.settleMs);
    const before = await useOf(rig, running, memoryOf);
    await wait(rig, rig.plan.idleMs);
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
        wait(rig, GUEST_EVERY_MS),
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
  { folder }: Rig,
  links: readonly string[],
  use: (running: KeeperProcess) => Promise<T>,
): Promise<T> {
  const file = join(folder, 'links.txt');
  await writeFile(file, links.join('\n'), { mode: 0o600 });
  const args = ['--import', 'tsx', 'src/tools/cli/keep.ts', '--profile', folder, '--links', file];
  await using running = new KeeperProcess(args, { cwd: ROOT });
  for (const at of links.keys()) await running.until('ready', at + 1);
  const before = running.output.length;
  const result = await use(running);
  // A new page would hide a leak.
  if (/"failed"|"starting"/.test(running.output.slice(before)))
    throw new Error(`A page was replaced:\n${running.output}`);
  return result;
}

async function useOf(
  { folder }: Rig,
  running: KeeperProcess,
  bytesOf: (use: ProcessUse) => Promise<number>,
): Promise<Use> {
  const browser = await reportedUnder(Number(await readFile(join(folder, 'browser.pid'), 'utf8')));
  const command = (await running.processes()).filter(({ parent }) => parent === process.pid);
  const sum = (values: number[]): number => values.reduce((a, b) => a + b, 0);
  return {
    browserMb: sum(await Promise.all(browser.map(bytesOf))) / 1e6,
    commandMb: sum(await Promise.all(command.map(bytesOf))) / 1e6,
    browserCpuMs: sum(browser.map(({ cpuMs }) => cpuMs)),
  };
}

async function openPerson({ context: { testbed } }: Rig): Promise<Page> {
  const page = await (await testbed.browser()).newPerson();
  await page.goto(await testbed.urlOf('kept'));
  return page;
}

async function wait({ context }: Rig, ms: number): Promise<void> {
  for (let left = ms; left > 0; left -= 1000) {
    context.checkInterrupt();
    await pause(Math.min(left, 1000));
  }
}
