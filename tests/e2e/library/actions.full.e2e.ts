import type { BrowserContext, Page } from '@playwright/test';
import type * as AddOn from '../../../src/rooms/library/actions/index.ts';
import { addActions, aheadMsOf, expectChannelAmong, run } from '../support/app-rules.ts';
import { gather, test, type AppTab, type Driven } from '../support/app-site.ts';
import { leap, setDeviceClock } from '../support/device-clock.ts';
import { expect } from '../support/fixtures.ts';

// tests/rooms/library/actions and tests/rooms/library test the decisions. These tests need real dates, threads and send buffers.

declare global {
  /** The numbers of the values that have arrived. */
  var arrived: number[];
}

const HOUR_MS = 3_600_000;

async function visit(browser: BrowserContext, url: string): Promise<Page & Driven> {
  const page = await browser.newPage();
  await page.goto(url);
  return page;
}

async function expectAhead(tab: AppTab, aheadMs: number): Promise<void> {
  await expect.poll(async () => Math.abs((await aheadMsOf(tab)) - aheadMs)).toBeLessThan(200);
}

test('devices with clocks hours apart agree on the time, and a looping action blocks only one device', async ({
  otherBrowser,
  site,
}) => {
  const device = async (hours: number) => {
    const browser = await otherBrowser();
    await setDeviceClock(browser, hours * HOUR_MS);
    return visit(browser, site.url);
  };
  const tabs = await gather([await device(3), await device(-5), await device(11)]);
  const [founder, caller, third] = tabs;
  // Tabs start on the relay, whose frames pass through the page that this test blocks.
  await founder.untilPaths({ B: 'direct', C: 'direct' });
  await caller.untilPaths({ A: 'direct', C: 'direct' });
  await third.untilPaths({ A: 'direct', B: 'direct' });
  for (const tab of tabs) await expectAhead(tab, 3 * HOUR_MS);
  await leap(third.page, HOUR_MS);
  await addActions(tabs);
  expect(await run(founder, 'add')).toBe(1);
  expect(await founder.status()).toMatchObject({ role: 'leader' });

  // The loop outlasts the test. If it spread to another tab, the calls below would not return.
  expect(await run(caller, 'block', 2 * test.info().timeout)).toEqual({
    code: 'timed-out',
    outcome: 'failed',
  });
  expect(await run(caller, 'add')).toBe(2);
  expect(await run(third, 'add')).toBe(3);
  for (const tab of [caller, third]) await expectAhead(tab, 3 * HOUR_MS);
});

test('tabs of one browser without WebRTC share a channel', async ({ context, site }) => {
  await context.addInitScript(() => Reflect.deleteProperty(globalThis, 'RTCPeerConnection'));
  const tabs = await gather([await visit(context, site.url), await visit(context, site.url)]);
  await tabs[1].untilPaths({ A: 'local' });
  await expectChannelAmong(tabs);
});

for (const path of ['direct', 'server']) {
  test(`a congested ${path} path drops channel messages, but still delivers writes`, async ({
    otherBrowser,
    site,
  }) => {
    const pages = [
      await visit(await otherBrowser(), site.url),
      await visit(await otherBrowser(), site.url),
    ] as const;
    if (path === 'server')
      await pages[1].evaluate(() => Reflect.deleteProperty(globalThis, 'RTCPeerConnection'));
    const session = await pages[1].context().newCDPSession(pages[1]);
    const limit = (uploadThroughput: number) =>
      session.send('Network.emulateNetworkConditions', {
        offline: false,
        latency: 1,
        downloadThroughput: -1,
        uploadThroughput,
      });
    // Chromium emulates a network only for connections that start after the emulation.
    await session.send('Network.enable');
    await limit(1e7);
    const [host, guest] = await gather(pages);
    await guest.untilPaths({ A: path });
    await host.page.evaluate(() => {
      globalThis.arrived = [];
      appCluster.channel<[number, string]>('flood').subscribe(({ value: [number] }) => arrived.push(number));
    });

    // The rate limit lets 25 KB a second through.
    await limit(6000);
    const flood = await guest.page.evaluate(() => {
      const channel = appCluster.channel('flood');
      let count = 0;
      return window.setInterval(() => {
        while (channel.send([count, 'x'.repeat(1000)])) count += 1;
      }, 20);
    });
    // Chromium applies the limit a little later, and the first burst can lose a few values without it. Only a congested
    // path loses more values than wait in the page.
    const countLost = () => host.page.evaluate(() => (arrived.at(-1) ?? -1) + 1 - arrived.length);
    await expect.poll(countLost, { intervals: [250], timeout: 60_000 }).toBeGreaterThan(60);
    const countArrived = () => host.page.evaluate(() => arrived.length);
    const before = await countArrived();
    await guest.put('key');
    // About 60 values wait in the page. The write follows only the few that are in flight.
    expect((await countArrived()) - before).toBeLessThan(40);
    await guest.page.evaluate((timer) => clearInterval(timer), flood);
    await limit(1e7);
    const hasRecovered = async (): Promise<boolean> => {
      await guest.page.evaluate(() => appCluster.channel('flood').send([-1, '']));
      return host.page.evaluate(() => arrived.includes(-1));
    };
    await expect.poll(hasRecovered, { intervals: [100] }).toBe(true);
    const numbers = await host.page.evaluate(() => arrived.filter((number) => number >= 0));
    expect(numbers).toEqual([...new Set(numbers)].sort((a, b) => a - b));
    expect(await guest.paths()).toEqual({ A: path });
  });
}

test('the executor names an action whose unawaited check throws before the action returns', async ({
  context,
  site,
}) => {
  const page = await visit(context, site.url);
  await gather([page]);
  const warning = page.waitForEvent('console', (message) => message.text().includes('`await` is missing'));
  await page.evaluate(async (path) => {
    const { withActions } = (await import(path)) as typeof AddOn;
    async function requireHost(tx: AddOn.ActionScope<string>): Promise<void> {
      if ((await tx.get('host')) === null) throw new Error('Only the host may do this.');
    }
    async function clearScores(tx: AddOn.ActionScope<string>): Promise<void> {
      void requireHost(tx);
      for (const { key } of await tx.entries({ prefix: 'score/' })) tx.delete(key);
    }
    // The check's error is expected, so keep it out of the page's errors.
    addEventListener('unhandledrejection', (event) => event.preventDefault());
    await withActions(appCluster, { version: 1, actions: { clearScores } }).run('clearScores');
  }, '/lib/actions.js');
  expect((await warning).text()).toContain('while the action "clearScores" ran');
});
