import type { Page } from 'playwright';
import type { AppTabs } from './app-tabs.ts';
import { interleave, rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import { FAR } from './distance.ts';
import type { Load } from './load/load.ts';
import { fill, load, warmUp } from './loads.ts';
import type { LoadResult } from './samples.ts';

const SERIES = 5;
const SERIES_IF_QUICK = 2;
/** Each of the three tabs starts this many actions at once. */
const BURST = 4;

const DEPTHS = [
  { inFlight: 16, through: 'leader' },
  { inFlight: 256, through: 'leader' },
  { inFlight: 256, through: 'follower' },
] as const;

export const actions: Benchmark = {
  name: 'actions',
  about: `actions and updates that add 1 to one key, over a round trip of ${FAR.roundTripMs} ms and on one machine`,
  note: `The rows in milliseconds use three browser contexts, which keep IndexedDB in memory. Chromium delays their WebRTC packets. The baseline
is the round trip that \`getStats()\` reports, so a ratio counts round trips. The twelve concurrent actions are ${BURST} from
each tab, timed from the first call until the last result. The rates are measured with hidden tabs in one browser. Their baseline is \`put\`
through the same tab, with the same number in flight. The benchmark fails if the key does not count each call once.`,
  run: async (context) => [...(await farRows(context)), ...(await rateRows(context))],
};

/** The key that all tabs increment. */
class Counter {
  #expected = 0;

  private constructor(private readonly tabs: AppTabs) {}

  /** Resolves once an executor has served each tab. */
  static async open(tabs: AppTabs): Promise<Counter> {
    const counter = new Counter(tabs);
    for (const page of [tabs.leader, ...tabs.pages]) await page.evaluate(() => window.app.openCounter());
    await counter.burst();
    return counter;
  }

  async increment(page: Page, by: 'action' | 'update', what: Load): Promise<LoadResult> {
    const result = await page.evaluate((all) => window.app.incrementLoad(...all), [by, what] as const);
    this.#expected += result.count;
    return result;
  }

  /** Resolves with the time that the actions of all tabs take together. */
  async burst(): Promise<number> {
    const start = performance.now();
    await Promise.all(this.tabs.pages.map((page) => this.increment(page, 'action', fill(BURST, BURST))));
    return performance.now() - start;
  }

  async check(): Promise<void> {
    const count = await this.tabs.leader.evaluate(() => window.counter.read());
    if (count !== this.#expected)
      throw new Error(`The counter is ${count} after ${this.#expected} increments.`);
  }
}

async function farRows(context: BenchContext): Promise<Row[]> {
  await using tabs = await context.testbed.openApp('people', { link: FAR });
  const counter = await Counter.open(tabs);
  const series = fill(context.isQuick ? SERIES_IF_QUICK : SERIES, 1);
  const p50 = (page: Page, by: 'action' | 'update') => async () =>
    (await counter.increment(page, by, series)).p50;
  const roundTrips = () => tabs.follower.evaluate(() => window.app.roundTrips());
  const figures = [
    ['a follower’s action: p50', p50(tabs.follower, 'action'), 2.2],
    ['the leader’s action: p50', p50(tabs.leader, 'action'), null],
    ['twelve actions at once', () => counter.burst(), 5],
    ['a follower’s update: p50', p50(tabs.follower, 'update'), 1.2],
  ] as const;
  const rows: Row[] = [];
  for (const [figure, measure, limit] of figures) {
    context.tell(figure);
    const { baselines, values } = await interleave(context, roundTrips, measure);
    const baseline = { what: 'a round trip', values: baselines.flat() };
    const target = limit === null ? undefined : ({ bound: 'at most', limit } as const);
    rows.push(rowOf('actions', { figure, unit: 'ms', values, baseline, ...(target && { target }) }));
  }
  await counter.check();
  return rows;
}

async function rateRows(context: BenchContext): Promise<Row[]> {
  await using tabs = await context.testbed.openApp();
  await context.testbed.showEmptyPage();
  const counter = await Counter.open(tabs);
  await tabs.putLoad('leader', warmUp(context));
  await counter.increment(tabs.follower, 'action', warmUp(context));
  const rows: Row[] = [];
  for (const { inFlight, through } of DEPTHS) {
    const figure = `${inFlight} in flight through ${through === 'leader' ? 'the leader' : 'a follower'}`;
    context.tell(figure);
    const what = load(context, 'put', inFlight);
    const { baselines, values } = await interleave(
      context,
      async () => (await tabs.putLoad(through, what)).perSecond,
      async () => (await counter.increment(tabs[through], 'action', what)).perSecond,
    );
    const baseline = { what: 'plain writes', values: baselines };
    const target = { bound: 'at least', limit: 0.3 } as const;
    rows.push(rowOf('actions', { figure, unit: 'actions/s', values, baseline, target }));
  }
  await counter.check();
  return rows;
}
