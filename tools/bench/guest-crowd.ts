import { setTimeout as pause } from 'node:timers/promises';
import type { Page } from 'playwright';
import { AppTabs } from './app-tabs.ts';
import type { Link, WritePlan } from './app/guests.ts';
import { interleave, rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import { invite } from './guests.ts';
import { warmUp, WRITE_BYTES } from './loads.ts';
import { trafficOf } from './network.ts';
import { reportedUnder, type ProcessUse } from './processes.ts';
import { simulateCrowd, type CrowdResult } from './simulated-crowd.ts';
import { spreadOf } from './statistics.ts';

const NAME = 'guest-crowd';
const GUESTS = 100;
const GUESTS_IF_QUICK = 10;
const PAGES = 2;
/** Each run gathers the crowd anew. */
const MAX_RUNS = 5;
const PERIOD_MS = 200;
const POLL_MS = 250;
const SETTLE_TIMEOUT_MS = 60_000;
const TARGET = { bound: 'at most', limit: 1.5 } as const;

const CASES = [
  { name: '5 writes a second', key: 'covered', periodMs: PERIOD_MS },
  { name: 'back to back', key: 'covered', periodMs: 0 },
  { name: '5 writes a second, outside the views', key: 'uncovered', periodMs: PERIOD_MS },
  { name: 'back to back, outside the views', key: 'uncovered', periodMs: 0 },
] as const;
type Case = (typeof CASES)[number];

const PARTS = ['the members’ tabs', 'the guests’ pages', 'the rest of the browser'] as const;
type Part = (typeof PARTS)[number];

interface Result extends CrowdResult {
  /** The CPU time for each write. */
  readonly cpuMs: (part: Part) => number;
}

interface Stage {
  readonly members: AppTabs;
  readonly processes: () => Promise<ProcessUse[]>;
  readonly partOf: (process: ProcessUse) => Part;
}

interface Round {
  readonly results: ReadonlyMap<Case, Result>;
  /** How many guests each member serves. */
  readonly served: readonly number[];
}

export const guestCrowd: Benchmark = {
  name: NAME,
  about: `write latency on the leader with ${GUESTS} guests on three members, and without guests`,
  note: `The members are three tabs of one browser with a disk, as in \`commit\`. Each guest has its own id, its own WebRTC connection and a live
view of one key. The crowd leaves for each run of the baseline. The time until the last guest shows a write starts at the call of \`put\`.
Each member's guests are counted once all have a direct path, so some may still move. A CPU time includes what the tabs do between writes.

Two cores cannot run ${GUESTS} tabs, so the guests share ${PAGES} pages in other browser contexts. They compete with the members for the CPU, which
guests on their own devices would not. The rest of the browser is mainly its network process, which carries the packets of both.

The simulated rows give each member and guest its own device, with 2 to 20 ms for a message and 1 to 10 ms for a disk write. Code takes no
virtual time. These rows show whether a write waits for a guest, but not what the guests cost their members in CPU time.`,
  run: async (context) => {
    const count = context.isQuick ? GUESTS_IF_QUICK : GUESTS;
    const fewer = { ...context, runs: Math.min(context.runs, MAX_RUNS) };
    return [...(await realRows(fewer, count)), ...(await simulatedRows(fewer, count))];
  },
};

async function realRows(context: BenchContext, count: number): Promise<Row[]> {
  await using members = await context.testbed.openApp('one browser', { hasSignaling: true });
  const link = await invite(members.leader);
  await members.putLoad('leader', warmUp(context));
  // The timers of a hidden page fire once a second, so it could not keep the rate of its writes.
  await members.leader.bringToFront();
  const { pid } = await context.testbed.browser();
  const processes = () => reportedUnder(pid);
  const earlier = new Set((await processes()).map((process) => process.pid));
  const partOf = (process: ProcessUse): Part =>
    PARTS[!process.isRenderer ? 2 : earlier.has(process.pid) ? 0 : 1];
  const stage = { members, processes, partOf };
  const { baselines, values } = await interleave(
    context,
    async () => measure(context, stage, []),
    async () => {
      context.tell(`${count} guests`);
      await using crowd = await gather(context, link, count);
      const round = await measure(context, stage, crowd.pages);
      for (const page of crowd.pages) await page.evaluate(() => window.guests.disperse());
      return round;
    },
  );
  const resultsOf = (rounds: Round[], one: Case) => rounds.flatMap(({ results }) => results.get(one) ?? []);
  const served = (figure: string, pick: (...counts: number[]) => number): Row =>
    rowOf(NAME, { figure, unit: 'guests', values: values.map((round) => pick(...round.served)) });
  const cpuOf = (rounds: Round[], part: Part) => resultsOf(rounds, CASES[0]).map(({ cpuMs }) => cpuMs(part));
  const cpu = (part: Part): Row =>
    rowOf(NAME, {
      figure: `${CASES[0].name}: CPU time for each write: ${part}`,
      unit: 'ms',
      values: cpuOf(values, part),
      ...(part !== PARTS[1] && { baseline: { what: 'without guests', values: cpuOf(baselines, part) } }),
    });
  return [
    ...CASES.flatMap((one) => rowsOf(one.name, resultsOf(values, one), resultsOf(baselines, one))),
    ...PARTS.map(cpu),
    served('the member with the most guests', Math.max),
    served('the member with the fewest guests', Math.min),
  ];
}

async function gather({ testbed }: BenchContext, link: Link, count: number): Promise<AppTabs> {
  const crowd = new AppTabs(await testbed.browser(), await testbed.urlOf('app'), true);
  return crowd.prepare(async () => {
    await crowd.load(PAGES);
    await Promise.all(
      crowd.pages.map(async (page) => {
        await page.evaluate(() => window.app.openGuests());
        await page.evaluate((all) => window.guests.gather(...all), [link, count / PAGES] as const);
      }),
    );
  });
}

async function measure(context: BenchContext, stage: Stage, crowd: readonly Page[]): Promise<Round> {
  const { members, processes, partOf } = stage;
  const served = await settle(members, crowd);
  const results = new Map<Case, Result>();
  for (const one of CASES) {
    const plan: WritePlan = { ...one, bytes: WRITE_BYTES, durationMs: context.durationMs };
    const before = new Map((await processes()).map(({ pid, cpuMs }) => [pid, cpuMs]));
    const writes = await members.leader.evaluate((what) => window.guests.write(what), plan);
    const watching = one.key === 'covered' ? crowd : [];
    const shown = await Promise.all(
      watching.map((page) => page.evaluate((all) => window.guests.shownAt(all), writes)),
    );
    const after = await processes();
    const lagOf = (startedAt: number, at: number): number =>
      Math.max(...shown.map((times) => times[at] ?? NaN)) - startedAt;
    results.set(one, {
      cpuMs: (part) =>
        after
          .filter((process) => partOf(process) === part)
          .reduce((sum, { pid, cpuMs }) => sum + cpuMs - (before.get(pid) ?? 0), 0) / writes.length,
      latenciesMs: writes.map(({ latencyMs }) => latencyMs),
      lagsMs: shown.length === 0 ? [] : writes.map(({ startedAt }, at) => lagOf(startedAt, at)),
    });
  }
  if ((await members.leader.evaluate(() => window.app.role())) !== 'leader')
    throw new Error('The leader has changed. Is the machine busy?');
  return { results, served };
}

/** Waits until the members have one WebRTC connection for each guest, and no other. Resolves with their numbers. */
async function settle({ pages }: AppTabs, crowd: readonly Page[]): Promise<number[]> {
  const deadline = performance.now() + SETTLE_TIMEOUT_MS;
  while (performance.now() < deadline) {
    const paths = (await Promise.all(crowd.map((page) => page.evaluate(() => window.guests.paths())))).flat();
    if (paths.every((path) => path === 'direct')) {
      const traffic = await Promise.all(pages.map(trafficOf));
      const served = traffic.map(({ connections }) => connections - (pages.length - 1));
      if (served.reduce((sum, guests) => sum + guests) === paths.length) return served;
    }
    await pause(POLL_MS);
  }
  throw new Error('The guests have not all found a direct path. Is the machine busy?');
}

async function simulatedRows(context: BenchContext, count: number): Promise<Row[]> {
  const rows: Row[] = [];
  for (const { name, periodMs } of CASES.filter(({ key }) => key === 'covered')) {
    context.tell(`simulated, ${name}`);
    let seed = 0;
    const { baselines, values } = await interleave(
      context,
      () => simulateCrowd((seed += 1), 0, periodMs),
      () => simulateCrowd(seed, count, periodMs),
    );
    rows.push(...rowsOf(`simulated, ${name}`, values, baselines));
  }
  return rows;
}

function rowsOf(name: string, results: readonly CrowdResult[], baselines: readonly CrowdResult[]): Row[] {
  const medians = (all: readonly CrowdResult[], of: keyof CrowdResult): number[] =>
    all.map((result) => spreadOf(result[of]).value);
  const write = rowOf(NAME, {
    figure: `${name}: a write: p50`,
    unit: 'ms',
    values: medians(results, 'latenciesMs'),
    baseline: { what: 'without guests', values: medians(baselines, 'latenciesMs') },
    target: TARGET,
  });
  if (results.every(({ lagsMs }) => lagsMs.length === 0)) return [write];
  const figure = `${name}: until the last guest shows it: p50`;
  return [write, rowOf(NAME, { figure, unit: 'ms', values: medians(results, 'lagsMs') })];
}
