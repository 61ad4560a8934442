import type { Page } from 'playwright';
import { NotFormedError, type AppTabs } from './app-tabs.ts';
import type { Link } from './distance.ts';
import type { Elections } from './app/elections.ts';
import type { Series } from './app/page.ts';
import type { Traffic } from './app/traffic.ts';
import { rowOf, type Target, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import { WRITE_BYTES } from './loads.ts';
import { percentile } from './samples.ts';

export const FAR: Link = { roundTripMs: 200, lossPercent: 0 };
const LOSSY: Link = { roundTripMs: 200, lossPercent: 2 };
const BAD: Link = { roundTripMs: 600, lossPercent: 5 };

/** The writes are those of one run. */
const PLAN = { writes: 10, lossyWrites: 50 };
const QUICK_PLAN = { writes: 3, lossyWrites: 5 };
/** Limits a series on a network that has stopped working. */
const MAX_MS_FOR_EACH_WRITE = 2000;

const BAD_PLAN = { durationMs: 600_000, formTimeoutMs: 120_000 };
const QUICK_BAD_PLAN = { durationMs: 15_000, formTimeoutMs: 60_000 };
/** The benchmark reports progress after each such period. */
const BAD_PERIOD_MS = 30_000;
const BAD_PAUSE_MS = 5000;

const NONE: Target = { bound: 'at most', limit: 0, of: 'value' };

export const network: Benchmark = {
  name: 'network',
  about: `writes between three devices, over an emulated round trip of ${FAR.roundTripMs} ms`,
  note: `The three voters use the library in separate browser contexts, which keep IndexedDB in memory. Chromium delays and
drops their WebRTC packets. The baseline is the round trip that \`getStats()\` reports, so a ratio counts round trips. The
percentiles with loss come from one series, with ${PLAN.lossyWrites} writes per run.`,
  run: async (context) => {
    await using tabs = await context.testbed.openApp('people', { link: FAR });
    await write(tabs.follower, QUICK_PLAN.writes); // warm-up
    const writes = [
      await writeRow(context, tabs.follower, 'a follower’s write', { bound: 'at most', limit: 1.2 }),
      await writeRow(context, tabs.leader, 'the leader’s write'),
    ];
    // Loss comes last, because it shrinks the congestion windows.
    return [...writes, ...(await lossRows(context, tabs))];
  },
};

export const badNetwork: Benchmark = {
  name: 'bad-network',
  about: `ten minutes over a round trip of ${BAD.roundTripMs} ms, with ${BAD.lossPercent} % loss at each end`,
  isLong: true,
  note: `The tabs are set up as in \`network\`, and form their cluster over the bad network. A follower writes, and pauses for
${BAD_PAUSE_MS / 1000} s after each write. A follower has lost its leader when the library logs no leader or a different one.`,
  run: async (context) => {
    const { durationMs, formTimeoutMs } = context.isQuick ? QUICK_BAD_PLAN : BAD_PLAN;
    await using tabs = await context.testbed
      .openApp('people', { link: BAD, formTimeoutMs })
      .catch((error: unknown) => {
        if (!(error instanceof NotFormedError)) throw error;
        context.tell(error.message);
        return null;
      });
    const formed = countRow('the cluster did not form', 'times', Number(tabs === null), NONE);
    if (tabs === null) return [formed];
    return [formed, ...(await endure(context, tabs, durationMs))];
  },
};

async function writeRow(context: BenchContext, page: Page, what: string, target?: Target): Promise<Row> {
  context.tell(what);
  const values: number[] = [];
  const roundTrips: number[] = [];
  while (values.length < context.runs) {
    const { latenciesMs, failures } = await write(page, planOf(context).writes);
    if (failures > 0) throw new Error(`${failures} writes have failed on a network without loss.`);
    values.push(percentileOf(latenciesMs, 0.5));
    roundTrips.push(...(await trafficOf(page)).roundTripsMs);
  }
  return roundTripRow('network', `${what}: p50`, values, roundTrips, target);
}

async function lossRows(context: BenchContext, tabs: AppTabs): Promise<Row[]> {
  const what = `a follower’s write, ${LOSSY.lossPercent} % loss`;
  context.tell(what);
  await tabs.emulate(LOSSY);
  const latencies: number[] = [];
  const roundTrips: number[] = [];
  for (let run = 0; run < context.runs; run += 1) {
    const { latenciesMs, failures } = await write(tabs.follower, planOf(context).lossyWrites);
    if (failures > 0) context.tell(`failed writes: ${failures} (timed until they failed)`);
    latencies.push(...latenciesMs);
    roundTrips.push(...(await trafficOf(tabs.follower)).roundTripsMs);
  }
  return [
    roundTripRow('network', `${what}: p50`, [percentileOf(latencies, 0.5)], roundTrips),
    roundTripRow('network', `${what}: p95`, [percentileOf(latencies, 0.95)], roundTrips, {
      bound: 'at most',
      limit: 3.5,
    }),
  ];
}

async function endure({ tell }: BenchContext, tabs: AppTabs, durationMs: number): Promise<Row[]> {
  const latencies: number[] = [];
  const roundTrips: number[] = [];
  const before = await electionsOf(tabs);
  let lost = 0;
  let terms = 0;
  let failed = 0;
  const begun = performance.now();
  for (let leftMs = durationMs; leftMs > 0; leftMs = begun + durationMs - performance.now()) {
    const { latenciesMs, failures } = await tabs.follower.evaluate((what) => window.app.writeSeries(what), {
      bytes: WRITE_BYTES,
      count: BAD_PERIOD_MS / BAD_PAUSE_MS,
      durationMs: Math.min(leftMs, BAD_PERIOD_MS),
      pauseMs: BAD_PAUSE_MS,
    });
    latencies.push(...latenciesMs);
    failed += failures;
    roundTrips.push(...(await trafficOf(tabs.follower)).roundTripsMs);
    const { leadersLost, term } = await electionsOf(tabs);
    lost = leadersLost - before.leadersLost;
    terms = term - before.term;
    const seconds = Math.round((performance.now() - begun) / 1000);
    tell(`${seconds} s: leaders lost ${lost}, new terms ${terms}, failed writes ${failed}`);
  }
  return [
    countRow('a follower lost its leader', 'times', lost, NONE),
    countRow('new terms', 'terms', terms, NONE),
    countRow('failed writes', 'writes', failed),
    roundTripRow('bad-network', 'a follower’s write: p50', [percentileOf(latencies, 0.5)], roundTrips),
  ];
}

/** The highest term of any tab, and the lost leaders of all tabs. */
async function electionsOf({ pages }: AppTabs): Promise<Elections> {
  const all = await Promise.all(pages.map((page) => page.evaluate(() => window.app.elections())));
  return {
    term: Math.max(...all.map(({ term }) => term)),
    leadersLost: all.reduce((sum, { leadersLost }) => sum + leadersLost, 0),
  };
}

function countRow(figure: string, unit: string, count: number, target?: Target): Row {
  return rowOf('bad-network', { figure, unit, values: [count], ...(target && { target }) });
}

/** A tab that has lost all connections knows no round trip. Its row then has no baseline and no target. */
export function roundTripRow(
  benchmark: string,
  figure: string,
  values: readonly number[],
  roundTrips: readonly number[],
  target?: Target,
): Row {
  if (roundTrips.length === 0) return rowOf(benchmark, { figure, unit: 'ms', values });
  const baseline = { what: 'a round trip', values: roundTrips };
  return rowOf(benchmark, { figure, unit: 'ms', values, baseline, ...(target && { target }) });
}

function planOf({ isQuick }: BenchContext): typeof PLAN {
  return isQuick ? QUICK_PLAN : PLAN;
}

async function write(page: Page, count: number): Promise<Series> {
  const options = { bytes: WRITE_BYTES, count, durationMs: count * MAX_MS_FOR_EACH_WRITE, pauseMs: 0 };
  return page.evaluate((what) => window.app.writeSeries(what), options);
}

export async function trafficOf(page: Page): Promise<Traffic> {
  return page.evaluate(() => window.app.traffic());
}

function percentileOf(latencies: readonly number[], part: number): number {
  return percentile(Float64Array.from(latencies).sort(), part);
}
