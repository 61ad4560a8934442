import type { Page } from '@playwright/test';
import { forceTurn } from '../../../tools/bench/force-turn.ts';
import { AppTab, gather, IN_ONE_BROWSER, test, type Driven } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';

// Simulated tabs test the logic and its timing. These tests show that browsers give the notices and free the locks on which
// it relies.

const DYNAMIC = { quorum: 'dynamic' } as const;
/** Without a goodbye, an ephemeral key would outlive its tab by at least 7.5 seconds. */
const BEFORE_LEASE_ENDS = { timeout: 7000 };

const databasesOf = (page: Page) =>
  page.evaluate(
    async () => (await indexedDB.databases()).filter(({ name }) => name?.startsWith('tabraft/')).length,
  );

for (const [departure, play] of Object.entries(IN_ONE_BROWSER)) {
  test(`a single Chromium browser can write after ${departure}`, async ({ context, newPage }) => {
    await play(() => newPage(context));
  });
}

test('a room of six people accepts writes after two voters have closed their tabs', async ({ newPage }) => {
  const three = () => Promise.all([newPage(), newPage(), newPage()]);
  const [first, second, , , , last] = await gather([...(await three()), ...(await three())]);
  await first.page.close();
  await last.untilVoters(/^BC[DEF]$/);
  await second.page.close();
  await last.untilVoters(/^C[DEF]{2}$/);
  await last.expectToWrite();
});

test('a room of four people accepts writes after the host, who had two tabs, has left', async ({
  context,
  newPage,
}) => {
  const pages = await Promise.all([newPage(context), newPage(context), newPage(), newPage(), newPage()]);
  const [, , guest] = await gather(pages);
  await guest.untilVoters(/^[AB][CDE]{2}$/);
  await context.close();
  await guest.expectToWrite();
});

for (const [quorum, call] of [
  ['dynamic', 'close'],
  ['fixed', 'leave'],
] as const) {
  test(`with a ${quorum} quorum, the guest can write after the host has called ${call}()`, async ({
    newPage,
  }) => {
    const [host, guest] = await gather([await newPage(), await newPage()], { quorum });
    await host.until({ isEssential: true });
    await host.call(call);
    expect(await databasesOf(host.page)).toBe(call === 'leave' ? 0 : 1);
    await guest.expectToWrite();
  });
}

test('with a dynamic quorum, the host can write after the guests have closed their tabs', async ({
  newPage,
}) => {
  const [host, first, second] = await gather([await newPage(), await newPage(), await newPage()], DYNAMIC);
  await first.page.close();
  await host.untilVoters('A');
  await second.page.close();
  await host.expectToWrite();
});

test('a closing leader notifies its peers, and after quorum loss an old link leads to the successor room', async ({
  newPage,
}) => {
  const [leader, second, third] = await gather([await newPage(), await newPage(), await newPage()]);
  const old = await third.page.evaluate(() => appCluster.invitation);
  await leader.page.evaluate(() => appCluster.put('here', 'yes', { ephemeral: true }));
  await leader.page.close();
  await expect.poll(() => second.page.evaluate(() => appCluster.get('here')), BEFORE_LEASE_ENDS).toBeNull();
  await second.expectToWrite();

  const fourth = new AppTab(await newPage());
  await second.page.close();
  await third.until({ outage: { cause: 'others-left', missing: ['A', 'B'], needed: 1 } });
  await fourth.open({ invitation: old });
  await third.call('startAnew');
  await fourth.until({ hasSuccessor: true });
  await fourth.call('startAnew');
  await fourth.expectToWrite();
  await fourth.page.reload();
  expect(await fourth.open({ invitation: old })).toBe(await third.page.evaluate(() => appCluster.invitation));
  await fourth.until({ phase: 'ready', name: 'B' });
});

test('a closing page’s goodbye message arrives even if the browser drops its last WebRTC messages', async ({
  newPage,
}) => {
  const [host, visitor] = await gather([await newPage(), await newPage()]);
  await visitor.untilPaths({ A: 'direct' });
  await host.untilPaths({ B: 'direct' });
  await visitor.page.evaluate(async () => {
    await appCluster.put('here', 'yes', { ephemeral: true });
    // The worker has its own prototype, so only the page's control messages are dropped.
    RTCDataChannel.prototype.send = () => undefined;
  });
  await visitor.page.close();
  await expect.poll(() => host.page.evaluate(() => appCluster.get('here')), BEFORE_LEASE_ENDS).toBeNull();
});

test('a tab of the same browser stands in for a crashed and a frozen tab, and deletes the crashed replica', async ({
  realBrowser,
  site,
}) => {
  const newPage = async () => {
    const page = await realBrowser.newPage('about:blank');
    await page.goto(site.url);
    return page as Page & Driven;
  };
  const [crashed, frozen] = await gather([await newPage(), await newPage()]);
  await realBrowser.crash(crashed.page);
  await frozen.untilVoters('B');
  await expect.poll(() => databasesOf(frozen.page), { timeout: 60_000 }).toBe(1);

  const front = new AppTab(await newPage());
  await front.open();
  await front.until({ role: 'learner' });
  await realBrowser.setFrozen(frozen.page, true);
  await front.expectToWrite();
  await realBrowser.setFrozen(frozen.page, false);
  await frozen.expectToWrite();
});

test('on an emulated iPhone, the foreground tab takes over the hidden tab’s member, and later returns it', async ({
  context,
  newPage,
}) => {
  await context.addInitScript(() => {
    Reflect.deleteProperty(Document.prototype, 'onfreeze');
    Object.defineProperty(navigator, 'userAgent', { value: 'Mozilla/5.0 (iPhone)' });
  });
  const [first] = await gather([await newPage(context)]);
  const second = new AppTab(await newPage(context));
  await first.page.evaluate(() => globalThis.setHidden?.(true));
  await expect.poll(() => second.page.evaluate(async () => (await navigator.locks.query()).held)).toEqual([]);
  await second.open();
  await second.until({ phase: 'ready', name: 'A' });
  await second.expectToWrite();
  await second.page.evaluate(() => globalThis.setHidden?.(true));
  await first.page.evaluate(() => globalThis.setHidden?.(false));
  await first.expectToWrite();
  await second.until({ phase: 'starting' });
});

test('both peers report a failed direct connection, and connect through the relay as the warning advises', async ({
  newPage,
}) => {
  const [host] = await gather([await newPage()]);
  const guest = new AppTab(await newPage());
  await guest.page.evaluate(forceTurn);
  const advice = guest.page.waitForEvent('console', (message) => message.type() === 'warning');
  const invitation = await host.page.evaluate(() => appCluster.invitation);
  await guest.open({ invitation, relay: false });
  expect((await advice).text()).toMatch(/relay: false.*iceServers/);
  const message = expect.stringContaining('this tab cannot connect to it') as unknown as string;
  await guest.until({ phase: 'joining', failedConnections: 1, message });
  await host.until({ phase: 'ready', failedConnections: 1, message });
  await guest.page.close();
  await host.until({ failedConnections: 0, message: null });

  const relayed = new AppTab(await newPage());
  await relayed.page.evaluate(forceTurn);
  await relayed.open({ invitation });
  await relayed.expectToWrite();
});
