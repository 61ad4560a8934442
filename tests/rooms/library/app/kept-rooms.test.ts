import { expect, it } from 'vitest';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const APP = { app: 'test', signaling: '/signaling' };
const NOT_HANDED_OVER = { code: 'not-handed-over' };

/** The first till has the room's vote, and signs out while the second is closed. */
async function afterRefusal(tabs: SimTabs) {
  const [first, second] = await tabs.gather('ab');
  second.tab.closeWithGoodbye();
  await first.cluster.put('receipt', '42');
  await expect(first.tab.deleteAllClusters(APP)).rejects.toMatchObject(NOT_HANDED_OVER);
  first.tab.closeWithGoodbye();
  return [first.tab, second.tab] as const;
}

it.each(['before', 'after'])(
  'the next opening hands over a kept room, if the other member opens %s it',
  (order) =>
    inTabs(async (tabs) => {
      const [first, second] = await afterRefusal(tabs);
      const early = order === 'before' ? await tabs.open(second) : null;
      await expect(first.openCluster({ ...APP, create: false })).rejects.toThrow('A sign-out is unfinished');
      if (early === null) {
        await tabs.sleep(60_000);
        expect(first.workers).toEqual([]);
      }
      const { cluster } = early ?? (await tabs.open(second));
      await tabs.until(() => first.browser.storage.members.length === 0);
      await cluster.put('next', '43');
      expect((await cluster.get('receipt'))?.value).toBe('42');
      await tabs.sleep(1000);
      expect([first.browser.catalogOf('test'), first.listeners]).toEqual([[], 0]);
    })(),
);

it.each(['member', 'guest'])('a kept room does not make the sign-out of a later %s throw', (role) =>
  inTabs(async (tabs) => {
    const [tab, second] = await afterRefusal(tabs);
    await expect(tab.openCluster({ ...APP, create: false })).rejects.toMatchObject({
      code: 'bad-invitation',
    });
    await expect(tab.deleteAllClusters(APP)).rejects.toMatchObject(NOT_HANDED_OVER);
    const host = await tabs.openTab().createCluster(APP);
    if (role === 'member') await tab.createCluster(APP);
    else await tab.openGuest({ ...APP, invitation: await host.invite({ read: [''] }) });
    await tab.deleteAllClusters(APP);
    await tab.deleteAllClusters(APP);
    expect(tab.browser.storage.members).toHaveLength(1);
    const { cluster } = await tabs.open(second);
    expect((await cluster.get('receipt', { timeoutMs: 30_000 }))?.value).toBe('42');
  })(),
);

it(
  'a later user’s forced sign-out erases a kept room, and ends the wait for its members',
  inTabs(async (tabs) => {
    const [tab] = await afterRefusal(tabs);
    await tab.createCluster(APP);
    await tabs.sleep(1000);
    await tab.deleteAllClusters({ ...APP, force: true });
    await tabs.sleep(10_000);
    const sockets = [...tabs.links.sockets].filter(({ page, hasEnded }) => page === tab.page && !hasEnded);
    expect([tab.browser.storage.members, tab.listeners, sockets.length]).toEqual([[], 0, 0]);
  }),
);

it(
  'a sign-out reports a room that the same user’s deleteCluster had to keep',
  inTabs(async (tabs) => {
    const [{ tab, cluster }, second] = await tabs.gather('ab');
    second.tab.closeWithGoodbye();
    const deleting = tab.deleteCluster({ ...APP, invitation: cluster.invitation });
    await expect(deleting).rejects.toMatchObject(NOT_HANDED_OVER);
    await tab.createCluster(APP);
    await expect(tab.deleteAllClusters(APP)).rejects.toMatchObject(NOT_HANDED_OVER);
  }),
);

it(
  'a kept room that its link has opened again is not handed over',
  inTabs(async (tabs) => {
    const [tab, second] = await afterRefusal(tabs);
    await tab.createCluster(APP);
    await tabs.sleep(1000);
    const { cluster } = await tabs.open(tab);
    await tabs.open(second);
    await tabs.sleep(30_000);
    expect([cluster.status.phase, cluster.status.members.length]).toEqual(['ready', 2]);
  }),
);

it(
  'a page waits for a kept room with one connection, however often it opens the app',
  inTabs(async (tabs) => {
    const [tab] = await afterRefusal(tabs);
    for (let count = 0; count < 3; count += 1)
      await tab.openCluster({ ...APP, create: false }).catch(() => undefined);
    await tabs.sleep(1000);
    const socketsOf = () =>
      [...tabs.links.sockets].filter(({ page, hasEnded }) => page === tab.page && !hasEnded);
    expect(socketsOf()).toHaveLength(1);
    await tabs.openTab(tab.browser).deleteAllClusters({ ...APP, force: true });
    await tabs.sleep(10_000);
    expect(socketsOf()).toEqual([]);
  }),
);

it(
  'a page stops waiting for a kept room that another tab erases without announcing a member',
  inTabs(async (tabs) => {
    const [tab] = await afterRefusal(tabs);
    await tab.openCluster({ ...APP, create: false }).catch(() => undefined);
    await tabs.sleep(1000);
    expect(tab.listeners).toBeGreaterThan(0);
    // Without a replica, no node starts for a handover.
    tab.browser.restore({ ...tab.browser.backUp(), disks: new Map() });
    await tabs.openTab(tab.browser).deleteAllClusters({ ...APP, force: true });
    await tabs.sleep(10_000);
    const sockets = [...tabs.links.sockets].filter(({ page, hasEnded }) => page === tab.page && !hasEnded);
    expect([tab.listeners, sockets.length]).toEqual([0, 0]);
  }),
);
