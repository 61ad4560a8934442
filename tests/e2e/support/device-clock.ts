import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BrowserContext, Page } from '@playwright/test';
import { builtLab } from './fixtures.ts';

const CHANNEL = 'device-clock';

/** Runs in every page and worker of the device. `aheadMs`: how far its clock is ahead from the start. */
function install(channel: string, aheadMs: number): void {
  const now = Date.now.bind(Date);
  let leaptMs = aheadMs;
  Date.now = () => now() + leaptMs;
  Object.defineProperty(performance, 'timeOrigin', { value: performance.timeOrigin + aheadMs });
  new BroadcastChannel(channel).addEventListener('message', ({ data }) => (leaptMs += Number(data)));
}

/**
 * Gives all pages and workers of a browser the clock of another device. Call it before the first page opens. The browser
 * must block service workers, which would load the scripts of other workers unaltered.
 */
export async function setDeviceClock(context: BrowserContext, aheadMs = 0): Promise<void> {
  const script = `(${install.toString()})(${JSON.stringify(CHANNEL)}, ${aheadMs});`;
  await context.addInitScript(script);
  // Init scripts do not run in workers. The files are read from the disk, because a page may ask for one while the test
  // ends, and a request that the test passed on to the server would then fail.
  await context.route(/\/assets\/.*\.js$/, async (route) => {
    const source = await readFile(join(builtLab(), new URL(route.request().url()).pathname), 'utf8');
    const body = `if (typeof document === 'undefined') ${script}\n${source}`;
    await route.fulfill({ contentType: 'text/javascript', body });
  });
}

/**
 * Lets the clock of the device leap, but not `performance.now()`. Most browsers show the same after the device has
 * slept, and all do after its clock was set.
 */
export async function leap(page: Page, ms: number): Promise<void> {
  await page.evaluate(
    ([channel, leapMs]) => {
      const sender = new BroadcastChannel(channel);
      sender.postMessage(leapMs);
      sender.close();
    },
    [CHANNEL, ms] as const,
  );
}
