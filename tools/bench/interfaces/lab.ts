import type { Locator, Page } from 'playwright';
import { untilReady } from '../../../src/cli/drive/browser.ts';
import type { BenchContext } from '../benchmark.ts';
import { openAlgorithms } from '../lab-calls.ts';
import { fill } from '../loads.ts';
import { until } from '../until.ts';
import { timeMonitor } from './commands.ts';
import { timed, type AtBothSizes } from './job.ts';

const WRITES = 1100;
const TIMEOUT_MS = 60_000;

const TAB_EXPORT = 'exporting the tab’s trace after N writes';
const CLUSTER_EXPORT = 'exporting the cluster’s trace after N writes';

/** Each view of the page. `find` returns something that it shows once it has its data. */
const VIEWS: Readonly<Record<string, { neighbor: string; find: (page: Page) => Locator }>> = {
  timeline: {
    neighbor: 'logs',
    find: (page) => page.getByRole('application', { name: /space-time diagram/i }),
  },
  logs: { neighbor: 'data', find: (page) => page.locator('tabraft-logs .box') },
  data: { neighbor: 'logs', find: (page) => page.locator('tabraft-data').getByText('bench-0') },
};

export async function inScripts({ testbed }: BenchContext, atBothSizes: AtBothSizes): Promise<void> {
  await using cluster = await openAlgorithms(testbed);
  const page = await cluster.follower();
  await cluster.prepareLoads(page);
  await atBothSizes((scale) => page.evaluate((times) => window.bench.timeScripts(times), scale));
}

export async function inLabPage({ testbed }: BenchContext, atBothSizes: AtBothSizes): Promise<void> {
  await using cluster = await testbed.openCluster({ tabs: 3 });
  await atBothSizes(async (scale) => {
    const page = await cluster.follower();
    const size = WRITES * scale;
    await cluster.run(page, fill(size, 64));
    const exports = [
      { name: TAB_EXPORT, neighbor: CLUSTER_EXPORT, ...(await timeExport(page, 'node')) },
      { name: CLUSTER_EXPORT, neighbor: TAB_EXPORT, ...(await timeExport(page, 'cluster')) },
      {
        name: 'tabraft monitor after N writes',
        neighbor: CLUSTER_EXPORT,
        ...(await timeMonitor(cluster.pages)),
      },
    ];
    const waits = [
      { name: 'Why? after N writes', neighbor: loading('timeline'), ms: await timeWhy(page) },
      { name: 'a node’s restart after N writes', neighbor: loading('data'), ms: await timeRestart(page) },
    ];
    for (const [view, { neighbor, find }] of Object.entries(VIEWS))
      waits.push({
        name: loading(view),
        neighbor: loading(neighbor),
        ms: await timeLoading(page, view, find(page)),
      });
    return [
      ...exports.map(({ bytes, ...timing }) => ({
        ...timing,
        size,
        per: { count: bytes / 1e6, unit: 'ms/MB' },
      })),
      ...waits.map((timing) => ({ ...timing, size, per: { count: 1, unit: 'ms' } })),
    ];
  });
}

function loading(view: string): string {
  return `loading ?view=${view} after N writes`;
}

function timeExport(page: Page, scope: 'node' | 'cluster'): Promise<{ ms: number; bytes: number }> {
  return page.evaluate(async (of) => {
    const start = performance.now();
    const { length } = await window.tabraft.trace.export('text', of);
    return { ms: performance.now() - start, bytes: length };
  }, scope);
}

/** Makes a write whose outcome is unknown, and times its explanation. */
async function timeWhy(page: Page): Promise<number> {
  await page.getByRole('navigation', { name: 'Views' }).getByRole('button', { name: 'Use' }).click();
  for (const label of ['Key', 'Value'])
    await page.locator('tabraft-data').getByLabel(label, { exact: true }).fill('why');
  await page.getByRole('button', { name: 'Write while cut off' }).click();
  const why = page.getByRole('button', { name: /^Why\?/ });
  await untilVisible(why);
  await untilReady(page, TIMEOUT_MS);
  return timed(async () => {
    await why.press('Enter');
    await untilVisible(page.getByRole('button', { name: 'Check again' }));
  });
}

function timeRestart(page: Page): Promise<number> {
  return timed(async () => {
    await page.evaluate(() => window.tabraft.node.restart());
    await untilReady(page, TIMEOUT_MS);
  });
}

function timeLoading(page: Page, view: string, content: Locator): Promise<number> {
  const url = new URL(page.url());
  url.search = `?view=${view}`;
  return timed(async () => {
    await page.goto(url.href);
    await untilVisible(content.first());
    await untilReady(page, TIMEOUT_MS);
  });
}

function untilVisible(locator: Locator): Promise<void> {
  return until(() => locator.isVisible(), `The page does not show ${String(locator)}.`);
}
