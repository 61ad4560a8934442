import { setTimeout as pause } from 'node:timers/promises';
import type { AppTabs } from './app-tabs.ts';
import {
  interleave,
  rowOf,
  type BenchContext,
  type Benchmark,
  type Interleaved,
  type Row,
  type Target,
} from './benchmark.ts';
import { load } from './loads.ts';
import { FAR, roundTripRow, trafficOf } from './network.ts';
import { cpuMsUnder } from './processes.ts';
import { percentilesOf, type Percentiles } from './samples.ts';

const TABS = 12;
const FEW = 2;
const PER_SECOND = 20;
const FORM_MS = 120_000;
/** Learners first link to all tabs, and then close the links that they do not need. */
const SETTLE_MS = 10_000;
/** A value that has not arrived this long after the last one was sent counts as lost. */
const LINGER_MS = 1000;

interface Run {
  readonly linked: Percentiles;
  /** Empty if all tabs have links to each other. */
  readonly forwarded: readonly Percentiles[];
  readonly lostPercent: number;
  readonly writeMs: number;
  readonly cores: number;
}

export const channels: Benchmark = {
  name: 'channels',
  about: `${TABS} people each send ${PER_SECOND} values a second, over a round trip of ${FAR.roundTripMs} ms (Linux)`,
  note: `The tabs are like those of \`network\`, but nine of them are learners. A voter forwards the values between two learners. The
round trip is the shortest among a follower's links. Meanwhile, a follower writes sequentially. All tabs and their emulated
network share the machine's cores, so the rows with ${FEW} senders show the delay when the CPU is not saturated.`,
  run: async (context) => {
    await using tabs = await context.testbed.openApp('people', {
      tabs: TABS,
      link: FAR,
      formTimeoutMs: FORM_MS,
    });
    if (!context.isQuick) await pause(SETTLE_MS);
    for (const page of tabs.pages) await page.evaluate(() => window.app.openCursors());
    await move(context, tabs, FEW); // warm-up
    // A busy machine lengthens the round trips that a tab reports, which would flatter the ratios.
    const roundTripsMs = [Math.min(...(await trafficOf(tabs.follower)).roundTripsMs)];
    const rows: Row[] = [];
    for (const senders of [FEW, TABS]) {
      context.tell(`${senders} senders`);
      const runs = await interleave(
        context,
        async () => (await tabs.putLoad('follower', load(context, 'put'))).p50,
        () => move(context, tabs, senders),
      );
      rows.push(...rowsOf(`${senders} senders`, runs, roundTripsMs));
    }
    return rows;
  },
};

function rowsOf(
  what: string,
  { baselines, values }: Interleaved<number, Run>,
  roundTripsMs: readonly number[],
): Row[] {
  const delayRow = (figure: string, delays: number[], target?: Target): Row =>
    roundTripRow('channels', `${what}: ${figure}`, delays, roundTripsMs, target);
  return [
    delayRow(
      'to a connected tab: p50',
      values.map(({ linked }) => linked.p50),
      { bound: 'at most', limit: 0.6 },
    ),
    delayRow(
      'to a connected tab: p99',
      values.map(({ linked }) => linked.p99),
    ),
    ...(values.every(({ forwarded }) => forwarded.length === 0)
      ? []
      : [
          delayRow(
            'through a voter: p50',
            values.flatMap(({ forwarded }) => forwarded.map(({ p50 }) => p50)),
          ),
        ]),
    rowOf('channels', { figure: `${what}: lost`, unit: '%', values: values.map((run) => run.lostPercent) }),
    rowOf('channels', {
      figure: `${what}: a follower’s write: p50`,
      unit: 'ms',
      values: values.map(({ writeMs }) => writeMs),
      baseline: { what: 'without senders', values: baselines },
      target: { bound: 'at most', limit: 1.2 },
    }),
    rowOf('channels', {
      figure: `${what}: CPU time of the browser`,
      unit: 'cores',
      values: values.map(({ cores }) => cores),
    }),
  ];
}

/** The tabs that joined last send. */
async function move(context: BenchContext, tabs: AppTabs, senders: number): Promise<Run> {
  const count = Math.round((context.durationMs * PER_SECOND) / 1000);
  const plan = [count, 1000 / PER_SECOND] as const;
  const { pid } = await context.testbed.browser();
  const cpuMs = await cpuMsUnder(pid);
  const start = performance.now();
  const [writes] = await Promise.all([
    tabs.putLoad('follower', load(context, 'put')),
    ...tabs.pages.slice(-senders).map((page) => page.evaluate((all) => window.cursors.move(...all), plan)),
  ]);
  const cores = ((await cpuMsUnder(pid)) - cpuMs) / (performance.now() - start);
  await pause(LINGER_MS);
  const arrivals = await Promise.all(tabs.pages.map((page) => page.evaluate(() => window.cursors.take())));
  const linked = arrivals.flatMap((each) => each.linked);
  const forwarded = arrivals.flatMap((each) => each.forwarded);
  return {
    linked: percentilesOf(linked),
    forwarded: forwarded.length === 0 ? [] : [percentilesOf(forwarded)],
    lostPercent: 100 * (1 - (linked.length + forwarded.length) / (count * senders * (TABS - 1))),
    writeMs: writes.p50,
    cores,
  };
}
