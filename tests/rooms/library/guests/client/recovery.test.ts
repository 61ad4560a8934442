import { describe, expect, it } from 'vitest';
import type { SimTab } from '../../../../../src/rooms/simulated-browser/tab.ts';
import { visit } from '../../../../support/sim-guests.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../../support/sim-tabs.ts';

function comeOnline({ browser }: SimTab): void {
  browser.isOffline = true;
  browser.isOffline = false;
}

function countDials(tabs: SimTabs): { dials: number } {
  const count = { dials: 0 };
  tabs.taps.onDial = () => {
    count.dials += 1;
    return () => undefined;
  };
  return count;
}

describe('after a network change', () => {
  it.each([
    { mover: 'guest', path: 'server', withinMs: 2500 },
    { mover: 'guest', path: 'direct', withinMs: 2500 },
    { mover: 'host', path: 'server', withinMs: 2500 },
    { mover: 'host', path: 'direct', withinMs: 4000 },
  ])('at the $mover, a guest on the $path path can read within $withinMs ms', ({ mover, path, withinMs }) =>
    inTabs(async (tabs) => {
      const host = await tabs.open();
      const { guest, tab } = await visit(tabs, await host.cluster.invite({ read: [''] }));
      if (path === 'server') tabs.links.paths.blockDirect(tab.browser);
      await tabs.sleep(3000);
      expect(guest.status.path).toBe(path);

      // No end is told that the connections are dead.
      const moved = mover === 'guest' ? tab : host.tab;
      for (const socket of tabs.links.sockets) if (socket.page === moved.page) socket.hasEnded = true;
      tabs.links.paths.blockDirect(moved.browser);
      comeOnline(moved);
      expect(await guest.get('key', { timeoutMs: withinMs })).toBeNull();
    })(),
  );

  it.each([10, 1000])('a guest with %i ms of latency keeps a path that still works', (oneWayMs) =>
    inTabs(
      async (tabs) => {
        const { cluster } = await tabs.open();
        const { guest, tab } = await visit(tabs, await cluster.invite({}));
        await tabs.until(() => guest.status.path === 'direct');
        const count = countDials(tabs);
        comeOnline(tab);
        comeOnline(tab);
        await tabs.sleep(15_000);
        expect([count.dials, guest.status.path]).toEqual([0, 'direct']);
      },
      { networkMs: [oneWayMs, oneWayMs] },
    )(),
  );
});

describe('with one slow member', () => {
  const servedBy = async ({ cluster }: OpenTab) => (await cluster.diagnose()).guests.servedTabs;
  const crowd = (tabs: SimTabs, link: string) =>
    Promise.all(Array.from({ length: 8 }, () => visit(tabs, link)));

  it(
    'guests stay with the fast member, back off from the slow one, and rebalance once it recovers',
    inTabs(
      async (tabs) => {
        const [quick, slow] = await tabs.gather('ab');
        // Only the guests can measure this delay, because the members have a direct path.
        slow.tab.browser.linkDelaysMs.set('server', 1000);
        await crowd(tabs, await quick.cluster.invite({}));
        await tabs.sleep(70_000);
        const count = countDials(tabs);
        await tabs.sleep(30_000);
        expect([await servedBy(quick), count.dials]).toEqual([8, 0]);
        slow.tab.browser.linkDelaysMs.clear();
        await tabs.sleep(50_000);
        expect(await servedBy(slow)).toBeGreaterThan(0);
      },
      // Each guest ranks the members at random. With this seed, some prefer the slow one.
      { seed: 2 },
    ),
  );

  it(
    'guests leave a member that becomes slow while it serves them',
    inTabs(async (tabs) => {
      const [quick, slow] = await tabs.gather('ab');
      await crowd(tabs, await quick.cluster.invite({}));
      await tabs.sleep(15_000);
      expect(await servedBy(slow)).toBeGreaterThan(0);
      slow.tab.browser.linkDelaysMs.set(quick.tab.browser, 400);
      await tabs.sleep(30_000);
      expect([await servedBy(quick), await servedBy(slow)]).toEqual([8, 0]);
    }),
  );

  it(
    'guests that started on it move to the fast member, except those in the slow member’s browser',
    inTabs(async (tabs) => {
      const [quick, slow] = await tabs.gather('ab');
      slow.tab.browser.linkDelaysMs.set(quick.tab.browser, 300);
      await tabs.sleep(30_000);
      const link = await quick.cluster.invite({});
      await tabs.sleep(2000);
      await crowd(tabs, link);
      await visit(tabs, link, tabs.openTab(slow.tab.browser));
      await tabs.until(async () => (await servedBy(slow)) > 1);
      await tabs.sleep(200);
      const movers = (await servedBy(slow)) - 1;
      const count = countDials(tabs);
      await tabs.sleep(13_000);
      expect([await servedBy(quick), await servedBy(slow)]).toEqual([8, 1]);
      // They do not try the member that they have just left.
      await tabs.sleep(15_000);
      expect(count.dials).toBe(movers);
    }),
  );
});
