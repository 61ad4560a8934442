import { setTimeout as pause } from 'node:timers/promises';
import type { Page } from 'playwright';
import { statusOf } from '../../src/cli/drive/browser.ts';
import { rowOf, type BenchContext, type Benchmark, type Measured, type Row } from './benchmark.ts';
import type { ClusterTabs } from './cluster-tabs.ts';
import { load } from './loads.ts';
import { renderersUnder } from './processes.ts';
import { short } from './report.ts';

const SIZES = [3, 6, 12, 20];
const SIZES_IF_QUICK = [3, 6];
/**
 * A figure is the median of this many joins: the last ones up to its size. The baseline's are those around the fourth
 * tab.
 */
const JOINS = 3;
const FOURTH = 4;
const RUNS = 3;
/** How long a joining tab is watched. The others still work for it after it is ready. */
const JOIN_MS = 5000;
const JOIN_IF_QUICK_MS = 3000;
/** Time for all tabs to become idle before a load is measured. */
const REST_MS = 3000;

export const classroom: Benchmark = {
  name: 'classroom',
  about: 'the cost of each additional tab, and write latency on the leader (Linux)',
  note: `An idle tab replies to heartbeats and pings, and writes its trace. On a slow CPU, twenty tabs and the page in the foreground
can keep a core busy, so that a write waits for it.`,
  run: async (context) => {
    await using cluster = await context.testbed.openCluster({ tabs: 0 });
    return await measure(context, cluster);
  },
};

interface Join {
  /** How many tabs there are with the new one. */
  readonly tabs: number;
  readonly readyMs: number;
  /** CPU time of the other tabs, beyond what they use when nobody joins. */
  readonly othersMs: number;
}

interface Size {
  readonly tabs: number;
  /** The latencies of single writes, with the leader's tab in the foreground, and with all tabs hidden. */
  readonly shownMs: readonly number[];
  readonly hiddenMs: readonly number[];
  readonly links: readonly number[];
  readonly elections: number;
}

async function measure(context: BenchContext, cluster: ClusterTabs): Promise<Row[]> {
  const wanted = context.isQuick ? SIZES_IF_QUICK : SIZES;
  const joins: Join[] = [];
  const sizes: Size[] = [];
  /** The processes of the cluster's tabs. */
  const processes = new Set<number>();
  for (const tabs of wanted) {
    const termBefore = sizes.length === 0 ? null : await termOf(cluster);
    while (cluster.pages.length < tabs) {
      context.checkInterrupt();
      const next = cluster.pages.length + 1;
      const isMeasured = [FOURTH + 1, ...wanted].some((last) => next <= last && next > last - JOINS);
      const joined = await join(context, cluster, processes, isMeasured);
      if (isMeasured) joins.push(joined);
      context.tell(`tab ${next}: ready after ${short(joined.readyMs)} ms`);
    }
    const elections = termBefore === null ? 0 : (await termOf(cluster)) - termBefore;
    const links = await linksOf(cluster.pages);
    const shownMs = await write(context, cluster, true);
    const hiddenMs = await write(context, cluster, false);
    context.tell(
      `a write: ${shownMs.map(short).join(', ')} ms; hidden: ${hiddenMs.map(short).join(', ')} ms`,
    );
    sizes.push({ tabs, elections, links, shownMs, hiddenMs });
  }
  return sizes.flatMap((size) => rowsOf(size, sizes[0] ?? size, joins));
}

/** Opens one more tab. `tabs` has the processes of the others, and gets the new one's. */
async function join(
  { testbed, isQuick }: BenchContext,
  cluster: ClusterTabs,
  tabs: Set<number>,
  isMeasured: boolean,
): Promise<Join> {
  const periodMs = !isMeasured ? 0 : isQuick ? JOIN_IF_QUICK_MS : JOIN_MS;
  await testbed.showEmptyPage();
  const { pid } = await testbed.browser();
  const first = await renderers(pid);
  await pause(periodMs);
  const before = await renderers(pid);
  const begun = performance.now();
  await cluster.openTab();
  const readyMs = performance.now() - begun;
  await pause(Math.max(0, periodMs - readyMs));
  const lastedMs = performance.now() - begun;
  const after = await renderers(pid);
  const others = [...tabs];
  const idleMs = isMeasured ? (used(others, first, before) * lastedMs) / periodMs : 0;
  const othersMs = Math.max(0, used(others, before, after) - idleMs);
  // The browser keeps a process ready for the next tab. So the new tab's process may be an old one. It is the unknown
  // process with the most CPU time.
  const [own] = [...after.keys()]
    .filter((process) => !tabs.has(process))
    .sort((a, b) => used([b], before, after) - used([a], before, after));
  if (own === undefined) throw new Error('The browser does not give an additional tab its own process.');
  tabs.add(own);
  return { tabs: cluster.pages.length, readyMs, othersMs };
}

/** The CPU time so far of each process that can run a tab. */
async function renderers(browser: number): Promise<Map<number, number>> {
  return new Map((await renderersUnder(browser)).map(({ pid, cpuMs }) => [pid, cpuMs]));
}

/** Returns the CPU time that these processes have used between two samples. */
function used(
  processes: readonly number[],
  before: ReadonlyMap<number, number>,
  after: ReadonlyMap<number, number>,
): number {
  return processes.reduce((sum, pid) => sum + (after.get(pid) ?? 0) - (before.get(pid) ?? 0), 0);
}

/** Measures single writes at the leader, while the other tabs are hidden and idle. */
async function write(context: BenchContext, cluster: ClusterTabs, isShown: boolean): Promise<number[]> {
  const leader = await cluster.leader();
  if (isShown) await leader.bringToFront();
  else await context.testbed.showEmptyPage();
  await pause(REST_MS);
  const latencies: number[] = [];
  while (latencies.length < Math.min(context.runs, RUNS))
    latencies.push((await cluster.runHidden(leader, load(context, 'put'))).p50);
  return latencies;
}

async function termOf(cluster: ClusterTabs): Promise<number> {
  return (await statusOf(await cluster.leader())).term;
}

async function linksOf(pages: readonly Page[]): Promise<number[]> {
  const all = await Promise.all(pages.map((page) => statusOf(page)));
  return all.map(({ peers }) => peers.filter(({ channel }) => channel !== null).length);
}

function rowsOf(
  { tabs, shownMs, hiddenMs, links, elections }: Size,
  smallest: Size,
  joins: readonly Join[],
): Row[] {
  const upTo = (last: number): Join[] =>
    joins.filter((join) => join.tabs <= last && join.tabs > last - JOINS);
  const newest = upTo(tabs);
  const fourth = upTo(FOURTH + 1);
  const row = (figure: string, measured: Omit<Measured, 'figure'>): Row =>
    rowOf('classroom', { figure: `${tabs} tabs: ${figure}`, ...measured });
  const written = (values: readonly number[], before: readonly number[]): Omit<Measured, 'figure'> => ({
    unit: 'ms',
    values,
    // The smallest cluster is the baseline of the others.
    ...(tabs !== smallest.tabs && {
      baseline: { what: `with ${smallest.tabs} tabs`, values: before },
      target: { bound: 'at most', limit: 1.5 },
    }),
  });
  return [
    row('until a new one is ready', {
      unit: 'ms',
      values: newest.map(({ readyMs }) => readyMs),
      baseline: { what: 'the fourth', values: fourth.map(({ readyMs }) => readyMs) },
    }),
    row('CPU time of the others for it', {
      unit: 'ms',
      values: newest.map(({ othersMs }) => othersMs),
      baseline: { what: 'for the fourth', values: fourth.map(({ othersMs }) => othersMs) },
    }),
    row('links a tab', { unit: 'links', values: links }),
    row('leader changes', {
      unit: 'changes',
      values: [elections],
      target: { bound: 'at most', limit: 0, of: 'value' },
    }),
    row('a write at the leader, p50', written(shownMs, smallest.shownMs)),
    row('hidden, a write at the leader, p50', written(hiddenMs, smallest.hiddenMs)),
  ];
}
