import { describe, expect, it } from 'vitest';
import { RoomEraser } from '../../../../src/rooms/library/app/room-eraser.ts';
import { DeletionLocks } from '../../../../src/rooms/library/member/deletion-locks.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const APP = { app: 'test', signaling: '/signaling' };

const listedIn = async (tab: SimTab): Promise<string[]> =>
  (await tab.listClusters(APP)).map(({ invitation }) => invitation);

/** Does what a tab does that has `created` these members, and then gets a late deletion notice. */
async function eraseLeftovers(tabs: SimTabs, tab: SimTab, created: readonly string[]): Promise<void> {
  const { platform } = tab.hook().simulated ?? expect.unreachable();
  const keys = await platform.deriveKeys(tabs.invitation.slice('#c='.length), APP.app);
  await new RoomEraser(platform, APP.app, new DeletionLocks(platform, APP.app)).eraseLeftovers(
    keys,
    new Set(created),
  );
}

describe('a tab that gets a late deletion notice', () => {
  it(
    'erases the replica that it has created',
    inTabs(async (tabs) => {
      const [{ tab, cluster }] = await tabs.gather('a');
      await cluster.close();
      await eraseLeftovers(tabs, tab, tab.browser.storage.members);
      expect([tab.browser.storage.members, await listedIn(tab)]).toEqual([[], []]);
    }),
  );

  it(
    'spares that replica if another tab runs it now',
    inTabs(async (tabs) => {
      const [{ tab, cluster }] = await tabs.gather('a');
      await cluster.close();
      const { members } = tab.browser.storage;
      await tabs.open(tabs.openTab(tab.browser));
      await eraseLeftovers(tabs, tab, members);
      expect([tab.browser.storage.members, await listedIn(tab)]).toEqual([members, [tabs.invitation]]);
    }),
  );

  it(
    'does not hold up a room that another tab has stored since',
    inTabs(async (tabs) => {
      const [{ tab }] = await tabs.gather('a');
      const startedAt = tab.page.now();
      await eraseLeftovers(tabs, tabs.openTab(tab.browser), []);
      expect(tab.page.now() - startedAt).toBeLessThan(1000);
      expect(tab.browser.storage.members).toHaveLength(1);
    }),
  );

  it(
    'spares the replica of a node that was already starting',
    inTabs(async (tabs) => {
      await tabs.gather('a');
      const tab = tabs.openTab();
      const { storage } = tab.browser;
      const platformOf = storage.platformOf.bind(storage);
      let erasing: Promise<void> | undefined;
      storage.platformOf = (thread) => {
        const real = platformOf(thread);
        const openMember: typeof real.openMember = async (...given) => {
          erasing ??= eraseLeftovers(tabs, tabs.openTab(tab.browser), []);
          await thread.sleep(500);
          return real.openMember(...given);
        };
        return { ...real, openMember };
      };
      const { cluster } = await tabs.open(tab);
      await cluster.put('seat', 'taken');
      await cluster.close();
      await (erasing ?? expect.unreachable());
      expect([storage.members.length, await listedIn(tab)]).toEqual([1, [tabs.invitation]]);
    }),
  );
});

describe('deleteCluster', () => {
  it(
    'fails if the storage cannot be erased, and hides the room until another attempt',
    inTabs(async (tabs) => {
      const [{ tab, cluster }] = await tabs.gather('a');
      await cluster.close();
      const { storage } = tab.browser;
      const hook = tab.hook.bind(tab);
      tab.hook = () => {
        const real = hook();
        const simulated = real.simulated ?? expect.unreachable();
        const eraseRoom = (): Promise<void> => Promise.reject(new Error('The files are in use.'));
        return { ...real, simulated: { ...simulated, platform: { ...simulated.platform, eraseRoom } } };
      };
      const room = { ...APP, invitation: tabs.invitation };
      await expect(tab.deleteCluster(room)).rejects.toThrow('The files are in use.');
      tab.hook = hook;
      expect([storage.members.length, await listedIn(tab)]).toEqual([1, []]);
      await tab.deleteCluster(room);
      expect([storage.members, await listedIn(tab)]).toEqual([[], []]);
    }),
  );

  it(
    'of the last listed room also erases the predecessor of a room that the browser has left',
    inTabs(async (tabs) => {
      const [host, { tab, cluster }] = await tabs.gather('ab');
      host.tab.closeWithGoodbye();
      await tabs.sleep(3000);
      await cluster.startAnew();
      await (await tabs.openTab().openCluster({ ...APP, invitation: cluster.invitation })).ready();
      await cluster.leave();
      expect([tab.browser.storage.members.length, await listedIn(tab)]).toEqual([1, []]);
      const { invitation } = await tab.createCluster(APP);
      await tab.deleteCluster({ ...APP, invitation });
      expect([tab.browser.storage.members, tab.browser.catalogOf(APP.app)]).toEqual([[], []]);
    }),
  );
});

it(
  'leave() neither waits for another tab of the browser nor changes the list of rooms',
  inTabs(async (tabs) => {
    const [, , { tab, cluster }] = await tabs.gather('abbb');
    const { invitation } = await tabs.openTab(tab.browser).createCluster(APP);
    const startedAt = tab.page.now();
    await cluster.leave();
    expect(tab.page.now() - startedAt).toBeLessThan(1000);
    expect(await listedIn(tab)).toEqual([invitation, tabs.invitation]);
  }),
);
