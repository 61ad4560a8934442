import { setTimeout as sleep } from 'node:timers/promises';
import {
  agreedLeader,
  connectedTo,
  directTo,
  expect,
  openCluster,
  test,
  type Tab,
  searchEvents,
} from '../support/fixtures.ts';
import { shareCluster, shareRealCluster } from '../support/shared-cluster.ts';
import { missingWrites, Writer } from '../support/writer.ts';

declare global {
  /** The newest connection of the node's worker. */
  var database: IDBDatabase | undefined;
  /** How many WebRTC connections the page has made since the test asked. */
  var connectionsMade: number;
}

/**
 * Closes the database of the tab's node as browsers do: unasked, with an event. A write before it shows the test which
 * connection the worker has.
 */
async function closeDatabase(tab: Tab, before: () => Promise<void> = () => Promise.resolve()): Promise<void> {
  const [worker] = tab.page.workers();
  if (worker === undefined) throw new Error('the tab runs no worker');
  await worker.evaluate(() => {
    const { prototype } = IDBDatabase;
    // oxlint-disable-next-line typescript/unbound-method -- called with its database below
    const original = prototype.transaction;
    prototype.transaction = function (this: IDBDatabase, ...asked) {
      // The worker also opens the database of the site's reserve from time to time.
      if (this.name.startsWith('tabraft/')) globalThis.database = this;
      return original.apply(this, asked);
    };
  });
  expect(await tab.put('before', 'closing')).toMatchObject({ outcome: 'ok' });
  await before();
  await worker.evaluate(() => {
    globalThis.database?.close();
    globalThis.database?.dispatchEvent(new Event('close'));
  });
}

/** How often the tab has told of this in its events. */
async function noticesOf(tab: Tab, text: string): Promise<number> {
  await tab.show();
  await searchEvents(tab.page, text);
  return Number.parseInt(await tab.page.getByText(/^\d+ events?, newest last$/).innerText(), 10);
}

const AGAIN = 'This tab’s node is running again.';

test('a deliberately paused node is not restarted', async ({ context, server }) => {
  const [tab] = await openCluster(context, server.url, 1);
  if (tab === undefined) throw new Error('one tab');
  await closeDatabase(tab, () => tab.page.evaluate(() => window.tabraft.node.pause()));
  await expect(tab.page.locator('tabraft-banner-list')).toContainText('has closed this tab’s storage');
  expect(await noticesOf(tab, AGAIN)).toBe(0);
  expect((await tab.status()).role).toBe('stopped');
});

test.describe('when all tabs are visible:', () => {
  const cluster = shareCluster();

  test('a leader whose page is blocked for three seconds still leads', async () => {
    const tabs = await cluster.tabs();
    const leader = await agreedLeader(tabs);
    const { term } = await leader.status();
    const follower = tabs.find((tab) => tab !== leader);
    let writes = 0;
    // Once, and again where a busy machine writes little in three seconds.
    while (writes <= 10) {
      const blocked = leader.page.evaluate(() => {
        const until = performance.now() + 3000;
        while (performance.now() < until);
        return true;
      });
      const blockade = { isOver: false };
      void blocked.then(() => (blockade.isOver = true));
      while (!blockade.isOver) {
        expect(await follower?.put(`key-${writes}`, 'written')).toMatchObject({ outcome: 'ok' });
        writes += 1;
      }
      expect(await blocked).toBe(true);
    }
    for (const tab of tabs) expect((await tab.status()).term).toBe(term);
    expect(await agreedLeader(tabs)).toBe(leader);
  });

  test('a node restarts automatically without data loss when the browser closes its database', async () => {
    const tabs = await cluster.tabs();
    const writer = new Writer('closed', () => tabs);
    for (const [round, tab] of [...tabs, await agreedLeader(tabs)].entries()) {
      const { memberId } = await tab.status();
      const restarts = await noticesOf(tab, AGAIN);
      await closeDatabase(tab);
      await expect.poll(() => noticesOf(tab, AGAIN)).toBe(restarts + 1);
      expect(await tab.ready()).toMatchObject({ memberId, stoppedReason: null });
      const { size } = writer.acknowledged;
      await expect.poll(() => writer.acknowledged.size, `round ${round}`).toBeGreaterThan(size + 20);
    }
    await writer.stop();
    for (const tab of tabs) expect(await missingWrites(tab, writer.acknowledged)).toEqual([]);
  });
});

test.describe('when two of the tabs are hidden:', () => {
  const cluster = shareRealCluster();

  test('hidden, throttled tabs keep their leader for a minute and commit writes', async () => {
    const tabs = await cluster.tabs();
    const leader = await agreedLeader(tabs);
    const { term } = await leader.status();
    const visibility = await Promise.all(
      tabs.map(({ page }) => page.evaluate(() => document.visibilityState)),
    );
    expect(visibility).toEqual(['hidden', 'hidden', 'visible']);
    // The throttling is the browser's own: a page's 10 ms interval fires about once a second.
    const beats = await tabs[0].page.evaluate(
      () =>
        new Promise<number>((resolve) => {
          let count = 0;
          const timer = setInterval(() => (count += 1), 10);
          const startedAt = performance.now();
          const end = (): void => {
            if (performance.now() - startedAt < 3000) return;
            clearInterval(timer);
            resolve(count);
          };
          setInterval(end, 10);
        }),
    );
    expect(beats).toBeLessThan(10);

    const startedAt = Date.now();
    let writes = 0;
    // For a minute, and longer where a busy machine is slow to write. A person does not write without a pause.
    while (Date.now() - startedAt < 60_000 || writes <= 60) {
      await sleep(200);
      const tab = tabs[writes % tabs.length];
      expect(await tab?.put(`key-${writes}`, 'written')).toMatchObject({ outcome: 'ok' });
      writes += 1;
      const statuses = await Promise.all(tabs.map((each) => each.status()));
      expect(statuses.map((status) => status.term)).toEqual([term, term, term]);
    }
    expect(await agreedLeader(tabs)).toBe(leader);
  });

  test('a frozen tab and a busy one keep their connections', async () => {
    const tabs = await cluster.tabs();
    for (const tab of tabs) {
      await directTo(tab, 2);
      await tab.page.evaluate(() => {
        globalThis.connectionsMade = 0;
        window.RTCPeerConnection = class extends RTCPeerConnection {
          constructor(configuration?: RTCConfiguration) {
            super(configuration);
            globalThis.connectionsMade += 1;
          }
        };
      });
    }
    const [frozen, busy] = tabs;
    await cluster.browser.setFrozen(frozen.page, true);
    // Longer than ICE needs to give a dead path up.
    await busy.page.evaluate(() => {
      const end = performance.now() + 20_000;
      while (performance.now() < end);
    });
    await cluster.browser.setFrozen(frozen.page, false);
    await agreedLeader(tabs);
    for (const tab of tabs) {
      await connectedTo(tab, 2);
      expect(await tab.page.evaluate(() => globalThis.connectionsMade)).toBe(0);
    }
  });
});
