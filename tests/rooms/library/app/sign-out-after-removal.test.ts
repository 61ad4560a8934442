import { describe, expect, it } from 'vitest';
import { APP_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import { StorageSteps } from '../../../support/interrupted/storage-steps.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const APP = { app: 'test', signaling: '/signaling' };
const SOON_REMOVED = {
  config: { ...APP_DEFAULTS, timing: { ...APP_DEFAULTS.timing, removeLearnerMs: 20_000 } },
};

describe('a sign-out after the other member was removed for its absence', () => {
  async function afterRemoval(tabs: SimTabs) {
    const [ada, bob] = await tabs.gather('ab');
    bob.tab.closeWithGoodbye();
    await ada.cluster.put('seat', 'Ada');
    await tabs.until(() => ada.cluster.status.members.length === 1);
    return { ada, bob };
  }

  it.each(['open', 'closed'])(
    'keeps a room that is %s, and hands it over once that member is back',
    (state) =>
      inTabs(async (tabs) => {
        const { ada, bob } = await afterRemoval(tabs);
        if (state === 'closed') await ada.cluster.close();
        // Many apps do this when they sign out.
        ada.tab.browser.localStorage.clear();
        await expect(ada.tab.deleteAllClusters(APP)).rejects.toMatchObject({ code: 'not-handed-over' });
        expect(await ada.tab.listClusters(APP)).toEqual([]);
        const returned = await tabs.open(bob.tab);
        await ada.tab.deleteAllClusters(APP);
        expect([...ada.tab.browser.storage.members, ...ada.tab.browser.localStorage.keys()]).toEqual([]);
        expect((await returned.cluster.get('seat'))?.value).toBe('Ada');
      }, SOON_REMOVED)(),
  );

  it.each(['open', 'closed'])(
    'keeps a room that is %s, although the disk was full during the absence',
    (state) =>
      inTabs(async (tabs) => {
        const tab = tabs.openTab();
        const steps = new StorageSteps(tab.browser);
        const { cluster } = await tabs.open(tab);
        const bob = await tabs.open();
        await bob.cluster.put('seat', 'Bob');
        steps.isFull = true;
        bob.tab.closeWithGoodbye();
        await tabs.until(() => cluster.status.members.length === 1);
        steps.isFull = false;
        if (state === 'closed') await cluster.close();
        await expect(tab.deleteAllClusters(APP)).rejects.toMatchObject({ code: 'not-handed-over' });
      }, SOON_REMOVED)(),
  );

  it(
    'erases the room once that member has returned and left',
    inTabs(async (tabs) => {
      const { ada, bob } = await afterRemoval(tabs);
      const returned = await tabs.open(bob.tab);
      await returned.cluster.put('seat', 'Bob');
      await returned.cluster.leave();
      await ada.tab.deleteAllClusters(APP);
      expect([...ada.tab.browser.storage.members, ...ada.tab.browser.localStorage.keys()]).toEqual([]);
    }, SOON_REMOVED),
  );
});

it(
  'a tab that has slept through a removal does not make the browser forget it',
  inTabs(async (tabs) => {
    const [ada, , sleeper, bob] = await tabs.gather('aaab');
    const wake = sleeper.tab.suspend(0);
    await tabs.sleep(5000);
    bob.tab.closeWithGoodbye();
    await ada.cluster.put('seat', 'Ada');
    await tabs.sleep(60_000);
    wake();
    await tabs.sleep(10_000);
    await expect(ada.tab.deleteAllClusters(APP)).rejects.toMatchObject({ code: 'not-handed-over' });
  }, SOON_REMOVED),
);

it(
  'a link that reveals a kept room does not make the browser forget the removal',
  inTabs(async (tabs) => {
    const [ada, bob] = await tabs.gather('ab');
    bob.tab.closeWithGoodbye();
    await tabs.until(() => ada.cluster.status.members.length === 1);
    await expect(ada.tab.deleteAllClusters(APP)).rejects.toMatchObject({ code: 'not-handed-over' });
    await (await tabs.open(ada.tab)).cluster.ready();
    await expect(ada.tab.deleteAllClusters(APP)).rejects.toMatchObject({ code: 'not-handed-over' });
  }, SOON_REMOVED),
);

it.each([50, 300])('both members of a closed room can sign out, %i ms apart', (apartMs) =>
  inTabs(async (tabs) => {
    const [ada, bob] = await tabs.gather('ab');
    await bob.cluster.close();
    await ada.cluster.close();
    await tabs.sleep(2000);
    await Promise.all([
      ada.tab.deleteAllClusters(APP),
      tabs.sleep(apartMs).then(() => bob.tab.deleteAllClusters(APP)),
    ]);
    expect([ada, bob].flatMap(({ tab }) => tab.browser.storage.members)).toEqual([]);
  })(),
);
