import { setTimeout as pause } from 'node:timers/promises';
import type { Locator, Page } from 'playwright';
import { untilReady } from '../../../src/cli/drive/browser.ts';
import type { BenchContext } from '../benchmark.ts';
import { fill } from '../loads.ts';
import { timed, type Timing } from './job.ts';

const WRITES = 1000;
const TIMEOUT_MS = 60_000;
/** Playwright's own waits poll too rarely to time anything. */
const POLL_MS = 10;

/** Each view of the page, and something that it shows once it has its data. */
const VIEWS: Readonly<Record<string, (page: Page) => Locator>> = {
  data: (page) => page.locator('tabraft-data').getByText('bench-0'),
  logs: (page) => page.locator('tabraft-logs .box'),
  timeline: (page) => page.getByRole('application', { name: /space-time diagram/i }),
};

export async function inScripts({ testbed }: BenchContext, scale: number): Promise<Timing[]> {
  await using cluster = await testbed.openCluster({ tabs: 3 });
  const page = await cluster.follower();
  await cluster.prepareLoads(page);
  return await page.evaluate((times) => window.bench.timeScripts(times), scale);
}

export async function inLabPage({ testbed }: BenchContext, scale: number): Promise<Timing[]> {
  await using cluster = await testbed.openCluster({ tabs: 3 });
  const page = await cluster.follower();
  const size = WRITES * scale;
  await cluster.run(page, fill(size, 64));
  const exportAll = (): Promise<number> =>
    page.evaluate(async () => (await window.tabraft.trace.export('text', 'cluster')).length);
  const timings = [{ name: 'exporting the trace of N writes', size, ms: await timed(exportAll) }];
  for (const [view, find] of Object.entries(VIEWS)) {
    const url = new URL(page.url());
    url.search = `?view=${view}`;
    const ms = await timed(async () => {
      await page.goto(url.href);
      await untilVisible(find(page).first());
      await untilReady(page, TIMEOUT_MS);
    });
    timings.push({ name: `loading ?view=${view} after N writes`, size, ms });
  }
  return timings;
}

async function untilVisible(locator: Locator): Promise<void> {
  const deadline = performance.now() + TIMEOUT_MS;
  while (!(await locator.isVisible())) {
    if (performance.now() > deadline) throw new Error(`The page does not show ${String(locator)}.`);
    await pause(POLL_MS);
  }
}
