import type { BrowserContext, Page } from '@playwright/test';
import { addActions, aheadMsOf, run } from '../support/app-rules.ts';
import { AppTab, gather, test, type Driven } from '../support/app-site.ts';
import { setDeviceClock } from '../support/device-clock.ts';
import { expect } from '../support/fixtures.ts';

// The simulator times these calls (`--algorithm waits`). These tests show that they work with real dates and connections.

const AWAY_MS = 3 * 3_600_000;

test('an action succeeds if a laptop calls it before reconnecting after three hours away', async ({
  otherBrowser,
  site,
}) => {
  const visit = async (browser: BrowserContext): Promise<Page & Driven> => {
    const page = await browser.newPage();
    await page.goto(site.url);
    return page;
  };
  const browsers = [await otherBrowser(), await otherBrowser(), await otherBrowser()] as const;
  const [ada, bob, laptop] = await gather([
    await visit(browsers[0]),
    await visit(browsers[1]),
    await visit(browsers[2]),
  ]);
  const invitation = await ada.page.evaluate(() => appCluster.invitation);
  await addActions([ada, bob, laptop]);
  expect(await run(laptop, 'add')).toBe(1);
  await laptop.page.close();
  expect(await run(ada, 'add')).toBe(2);
  await Promise.all([ada.page.close(), bob.page.close()]);

  const comeBack = async (browser: BrowserContext, hasWebRtc = true): Promise<AppTab> => {
    await setDeviceClock(browser, AWAY_MS);
    const page = await visit(browser);
    // The relay opens later than a direct path, so the action comes first.
    if (!hasWebRtc) await page.evaluate(() => Reflect.deleteProperty(globalThis, 'RTCPeerConnection'));
    const tab = new AppTab(page);
    await tab.open({ invitation });
    await addActions([tab]);
    return tab;
  };
  const [first] = await Promise.all([comeBack(browsers[0]), comeBack(browsers[1])]);
  expect(await run(first, 'add')).toBe(3);
  expect(await aheadMsOf(first)).toBeGreaterThan(0.99 * AWAY_MS);
  expect(await run(await comeBack(browsers[2], false), 'add')).toBe(4);
});

test('writes, locks and presence work after the round trip jumps to 3 s, and the status explains the delay', async ({
  newPage,
  tabraft,
}) => {
  const [, follower] = await gather([await newPage(), await newPage(), await newPage()]);
  await tabraft.delay(1500);
  const { token, messages } = await follower.page.evaluate(async () => {
    const said: (string | null)[] = [];
    appCluster.addEventListener(
      'change',
      ({ status }) => status.phase === 'ready' && said.push(status.message),
    );
    await appCluster.put('after', 'yes', { timeoutMs: 120_000 });
    const [granted] = await Promise.all([
      appCluster.locks.request('seat', (lock) => lock.token),
      appCluster.presence('people').set('Bob'),
    ]);
    return { token: granted, messages: said };
  });
  expect(token).toBeGreaterThan(0);
  expect(messages).toContain('The other tabs are slow to respond. The network may be slow.');
  await tabraft.heal();
  await follower.until({ phase: 'ready', message: null });
});
