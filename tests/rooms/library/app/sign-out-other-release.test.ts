import { beforeAll, describe, expect, it } from 'vitest';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { MAX_UNSAVED_MS } from '../../../../src/rooms/simulated-browser/device/web-storage.ts';
import { APP } from '../../../support/interrupted/scene.ts';
import { expectSignedOut, signOut } from '../../../support/interrupted/sign-out.ts';
import { hasReleases } from '../../../support/release-sources.ts';
import { loadRelease, ReleaseTab, type ReleaseCode } from '../../../support/release-tabs.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

describe.runIf(hasReleases())('in a browser that also has a tab of release 2.0.0', () => {
  let code: ReleaseCode;
  beforeAll(async () => {
    code = await loadRelease('2.0.0');
  }, 120_000);

  function openTabs(tabs: SimTabs): Record<'old' | 'new', SimTab> {
    const tab = tabs.openTab();
    return { new: tab, old: new ReleaseTab(code, tabs, tab.browser) };
  }

  it.each([
    ['new', 'old'],
    ['old', 'new'],
  ] as const)('a sign-out in the %s tab closes and erases the rooms of the %s one', (signer, other) =>
    inTabs(async (tabs) => {
      const [host] = await tabs.gather('a');
      const own = openTabs(tabs);
      const joined = [(await tabs.open(own[signer])).cluster, (await tabs.open(own[other])).cluster];
      const rooms = [...joined, await own[other].createCluster(APP)];
      for (const room of rooms) await room.put('key', '1');
      const creating = own[other].createCluster(APP).catch((error: unknown) => error);
      await tabs.sleep(3);

      await signOut(own[signer]);
      expect(await creating).toMatchObject({ code: 'closed' });
      await tabs.sleep(1000);
      expect(rooms.map(({ status }) => status.phase)).toEqual(['closed', 'closed', 'closed']);
      const { browser } = own.new;
      expectSignedOut(browser, [tabs.invitation]);
      expect([browser.storage.members, [...browser.localStorage], [...browser.selfIds]]).toEqual([
        [],
        [],
        [],
      ]);
      expect(host.cluster.status.members).toHaveLength(1);

      const next = await tabs.open(own[other]);
      await next.cluster.put('next', '1');
      await tabs.sleep(10_000);
      expect(await own.new.listClusters(APP)).toHaveLength(1);
    })(),
  );

  it(
    'a frozen new tab spares the replica that the old tab has stored since its sign-out',
    inTabs(async (tabs) => {
      const [host] = await tabs.gather('a');
      const own = openTabs(tabs);
      await (await tabs.open(own.new)).cluster.ready();
      const resume = own.new.freeze();
      await signOut(own.old);
      const next = await tabs.open(own.old);
      await next.cluster.ready();
      await host.cluster.leave();
      await next.cluster.put('essay', 'finished');
      own.old.closeWithGoodbye();
      resume();
      await tabs.sleep(20_000);
      const { cluster } = await tabs.open(tabs.openTab(own.new.browser));
      expect((await cluster.get('essay'))?.value).toBe('finished');
    }),
  );

  it.each([
    ['new', 'old'],
    ['old', 'new'],
  ] as const)(
    'the %s tab’s sign-out, whose page closes at once, is carried out once by the %s tab',
    (signer, other) =>
      inTabs(async (tabs) => {
        const own = openTabs(tabs);
        // The second request of the old tab equals its first.
        for (const user of ['Bob', 'Cy']) {
          const room = await own[signer].createCluster(APP);
          await room.put('diary', 'Ada');
          await room.close();
          own[signer].deleteAllClusters(APP).catch(() => undefined);
          own[signer].closeWithGoodbye();
          const { browser } = own.new;
          browser.saveWebStorage();
          await tabs.sleep(1000);
          const next = await own[other].openCluster(APP);
          expect(await next.get('diary')).toBeNull();
          await next.put('diary', user);
          await tabs.sleep(1000);
          own[other].crash();
          browser.onKilled(MAX_UNSAVED_MS);
          const again = await own.new.openCluster(APP);
          expect((await again.get('diary'))?.value).toBe(user);
          await again.close();
        }
      })(),
  );

  it.each([
    ['new', 'old'],
    ['old', 'new'],
  ] as const)(
    'a guest of the %s tab has the same id in the %s tab, until either signs out',
    (first, second) =>
      inTabs(async (tabs) => {
        const [host] = await tabs.gather('a');
        const options = { ...APP, invitation: await host.cluster.invite({ read: [''] }) };
        const own = openTabs(tabs);
        const idIn = async (tab: SimTab): Promise<string> => {
          const guest = await tab.openGuest(options);
          await guest.close();
          return guest.self.id;
        };
        const ids = new Set<string>();
        for (const signer of [own.old, own.new, own.old]) {
          const id = await idIn(own[first]);
          expect([ids.has(id), await idIn(own[second])]).toEqual([false, id]);
          ids.add(id);
          await signer.deleteAllClusters(APP);
          await tabs.sleep(10);
        }
      })(),
  );

  it(
    'an open guest of a new tab erases its id when the old tab signs out and clears localStorage',
    inTabs(async (tabs) => {
      const [host] = await tabs.gather('a');
      const options = { ...APP, invitation: await host.cluster.invite({ read: [''] }) };
      const own = openTabs(tabs);
      const { self } = await own.new.openGuest(options);
      await own.old.deleteAllClusters(APP);
      own.old.browser.localStorage.clear();
      await tabs.sleep(10);
      expect((await own.new.openGuest(options)).self).not.toEqual(self);
    }),
  );

  it.each(['old', 'new'] as const)(
    'a crash does not give a new tab the old tab’s guest, after a sign-out in the %s tab',
    (signer) =>
      inTabs(async (tabs) => {
        const [host] = await tabs.gather('a');
        const options = { ...APP, invitation: await host.cluster.invite({ read: [''] }) };
        const own = openTabs(tabs);
        const { self } = await own.old.openGuest(options);
        own.old.browser.saveWebStorage();
        await own[signer].deleteAllClusters(APP);
        // A sign-out in the old tab leaves nothing durable, but the next guest does.
        if (signer === 'old') await own.new.openGuest(options);
        for (const tab of [own.old, own.new]) tab.crash();
        own.new.browser.onKilled(MAX_UNSAVED_MS);
        expect((await own.new.openGuest(options)).self).not.toEqual(self);
      })(),
  );

  it(
    'a new tab finishes a forced deletion that the old tab has begun',
    inTabs(async (tabs) => {
      const own = openTabs(tabs);
      const { cluster } = await tabs.open(own.old);
      const bob = await tabs.open();
      await bob.cluster.ready();
      await bob.cluster.close();
      await cluster.close();
      own.old.deleteAllClusters({ ...APP, force: true }).catch(() => undefined);
      await tabs.sleep(500);
      own.old.crash();
      expect(own.new.browser.storage.members).toHaveLength(1);
      await expect(own.new.openCluster({ ...APP, create: false })).rejects.toThrow('no room yet');
      await tabs.until(() => own.new.browser.storage.members.length === 0);
    }),
  );
});
