import type { Page } from 'playwright';
import { statusOf } from '../../src/cli/drive/browser.ts';
import { interleave, rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import { watchReady, type ClusterOptions } from './cluster-tabs.ts';
import { fill, WRITE_BYTES } from './loads.ts';
import { spreadOf } from './statistics.ts';

const TABS = 3;
const ENTRIES = 100_000;
const ENTRIES_IF_QUICK = 5000;
const IN_FLIGHT = 1024;
const UNLIMITED = { snapshotEntries: 10_000_000, snapshotBytes: 1_073_741_824 };

/** One variant has the usual snapshots. The other has none, so that all entries are in the log. */
const VARIANTS: Readonly<Record<string, ClusterOptions>> = {
  'with snapshots': { tabs: TABS },
  'all in the log': {
    tabs: TABS,
    amend: (config) => ({ ...config, limits: { ...config.limits, ...UNLIMITED } }),
  },
};

export const reload: Benchmark = {
  name: 'reload',
  about: `time until a reloaded follower catches up, with ${ENTRIES.toLocaleString('en')} entries for distinct keys`,
  note: `With a small state, the page load dominates the reload time. The browser loads and compiles the page and its worker, opens a
database and makes two connections. The node then verifies each chunk, indexes each key and applies the entries after the snapshot.
The baseline only reads the bytes. The ratio falls as values and states grow.`,
  run: async (context) => {
    const rows: Row[] = [];
    for (const [what, options] of Object.entries(VARIANTS))
      rows.push(...(await measure(context, what, options)));
    return rows;
  },
};

async function measure(context: BenchContext, what: string, options: ClusterOptions): Promise<Row[]> {
  await using baseline = await context.testbed.openBaseline(TABS);
  await using cluster = await context.testbed.openCluster(options);
  const entries = context.isQuick ? ENTRIES_IF_QUICK : ENTRIES;
  const page = await cluster.follower();
  await page.bringToFront();
  await watchReady(page);
  const empty: number[] = [];
  while (empty.length < context.runs) empty.push(await reloadUntilCaughtUp(page));
  context.tell(`${what}: ${entries.toLocaleString('en')} entries`);
  await cluster.run(await cluster.leader(), fill(entries, IN_FLIGHT));
  const bytes = entries * (WRITE_BYTES + `bench-${entries}`.length);
  const { baselines, values } = await interleave(
    context,
    () => baseline.run({ kind: 'read', bytes }),
    async () => {
      await page.bringToFront();
      return reloadUntilCaughtUp(page);
    },
  );
  const below = { what: 'reading the same bytes', values: baselines.map(({ p50 }) => p50) };
  return [
    rowOf('reload', { figure: `${what}: until caught up`, unit: 'ms', values, baseline: below }),
    rowOf('reload', {
      figure: `${what}: the same, beyond an empty cluster’s`,
      unit: 'ms',
      values: values.map((ms) => ms - spreadOf(empty).value),
      baseline: below,
    }),
    rowOf('reload', { figure: `${what}: an empty cluster`, unit: 'ms', values: empty }),
  ];
}

/**
 * Returns the time from the start of the navigation until everything that was committed before is applied, by the
 * page's own clock.
 */
export async function reloadUntilCaughtUp(page: Page): Promise<number> {
  const { commitIndex } = await statusOf(page);
  await page.reload({ waitUntil: 'commit' });
  return page.evaluate(async (target) => {
    const { begun, ready, appliedIndex } = await window.benchReady;
    if (appliedIndex >= target) return ready - begun;
    while ((await window.tabraft.status()).appliedIndex < target);
    return performance.now();
  }, commitIndex);
}
