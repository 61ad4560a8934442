import { setTimeout as pause } from 'node:timers/promises';
import { rowOf, type BenchContext, type Benchmark, type Measured, type Row } from './benchmark.ts';
import { reportedUnder } from './processes.ts';

const TABS = 3;
const PERIOD_MS = 5000;
const PERIOD_IF_QUICK_MS = 2000;
const RUNS = 3;
/** How long a page stays busy after it is opened, shown or hidden. It renders once more and collects garbage. */
const SETTLE_MS = 30_000;
/** Enough for a quick run, and while the cluster's tabs stay hidden. */
const SHORT_SETTLE_MS = 3000;

export const idle: Benchmark = {
  name: 'idle',
  about: 'CPU time per tab in an idle lab of three tabs (Linux)',
  run: async (context) => {
    await using cluster = await context.testbed.openCluster({ tabs: TABS });
    await context.testbed.showEmptyPage();
    const hidden = await measure(context);
    await context.testbed.showBareAnimation();
    const bare = await measure(context, SHORT_SETTLE_MS);
    await cluster.pages[0]?.bringToFront();
    return [
      ...rowsOf('all hidden', hidden),
      ...rowsOf('one in the foreground', await measure(context), bare),
    ];
  },
};

/** CPU time of one tab, in percent of a core. */
interface Share {
  readonly renderers: number;
  readonly all: number;
}

async function measure(context: BenchContext, settleMs = SETTLE_MS): Promise<Share[]> {
  const periodMs = context.isQuick ? PERIOD_IF_QUICK_MS : PERIOD_MS;
  const shares: Share[] = [];
  await pause(context.isQuick ? SHORT_SETTLE_MS : settleMs);
  let before = await usedBy(context);
  while (shares.length < Math.min(context.runs, RUNS)) {
    context.checkInterrupt();
    await pause(periodMs);
    const after = await usedBy(context);
    const share = (ms: number): number => (100 * ms) / periodMs / TABS;
    shares.push({ renderers: share(after.renderers - before.renderers), all: share(after.all - before.all) });
    before = after;
  }
  return shares;
}

/** `bare`: the shares behind a bare animation. */
function rowsOf(what: string, shares: readonly Share[], bare?: readonly Share[]): Row[] {
  const unit = '% of a core';
  const baselineOf = (part: keyof Share): Pick<Measured, 'baseline'> =>
    bare === undefined
      ? {}
      : { baseline: { what: 'behind a bare animation', values: bare.map((share) => share[part]) } };
  return [
    rowOf('idle', {
      figure: `${what}: renderer`,
      unit,
      values: shares.map(({ renderers }) => renderers),
      ...baselineOf('renderers'),
      target: { bound: 'at most', limit: 2, of: 'value' },
    }),
    rowOf('idle', {
      figure: `${what}: whole browser`,
      unit,
      values: shares.map(({ all }) => all),
      ...baselineOf('all'),
    }),
  ];
}

/** The CPU time used so far, in milliseconds. */
async function usedBy({ testbed }: BenchContext): Promise<Share> {
  const processes = await reportedUnder((await testbed.browser()).pid);
  const sum = (list: typeof processes): number => list.reduce((total, { cpuMs }) => total + cpuMs, 0);
  return { renderers: sum(processes.filter(({ isRenderer }) => isRenderer)), all: sum(processes) };
}
