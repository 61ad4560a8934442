import { describe, expect, it } from 'vitest';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { StorageSteps } from '../../../support/interrupted/storage-steps.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const app = 'test';
const APP = { app, signaling: '/signaling' };
const KEPT = { name: 'ClusterError', code: 'not-handed-over' };

const storedBy = ({ browser }: SimTab): unknown[] => [
  ...browser.storage.members,
  ...browser.catalogOf(app),
  ...browser.localStorage.keys(),
];

async function expectHidden(tabs: SimTabs, { browser }: SimTab, { roomId }: Cluster): Promise<void> {
  const next = tabs.openTab(browser);
  expect(await next.listClusters(APP)).toEqual([]);
  for (const options of [{ roomId }, { create: false }])
    await expect(next.openCluster({ ...APP, ...options })).rejects.toMatchObject({ code: 'bad-invitation' });
}

describe.each(['deleteAllClusters', 'deleteCluster'] as const)('%s', (call) => {
  const remove = (tab: SimTab, { invitation }: Cluster, more = {}): Promise<void> =>
    tab[call]({ app, invitation, ...more });

  it.each(['open', 'closed', 'open in three tabs', 'closed in three tabs'])(
    'hands over the only vote in a room that is %s',
    (state) =>
      inTabs(async (tabs) => {
        const [bob = expect.unreachable(), ...others] = (
          await tabs.gather(state.includes('three') ? 'aaab' : 'ab')
        ).reverse();
        const { tab, cluster } = others[0] ?? expect.unreachable();
        await cluster.put('seat', 'Ada');
        if (state.startsWith('closed')) for (const each of others) each.tab.closeWithGoodbye();
        await remove(tab, cluster);
        expect(storedBy(tab)).toEqual([]);
        await bob.cluster.put('after', '1');
        expect([(await bob.cluster.get('seat'))?.value, bob.cluster.status.members.length]).toEqual([
          'Ada',
          1,
        ]);
      })(),
  );

  it(
    'keeps track of a room that it cannot hide, because all storage is full',
    inTabs(async (tabs) => {
      const tab = tabs.openTab();
      const steps = new StorageSteps(tab.browser);
      const { cluster } = await tabs.open(tab);
      const [bob] = await tabs.gather('b');
      bob.tab.closeWithGoodbye();
      steps.isFull = true;
      await expect(remove(tab, cluster)).rejects.toThrow(/still listed, because the storage is too full/);
      tab.closeWithGoodbye();
      await expect(tab.deleteAllClusters({ app })).rejects.toMatchObject(KEPT);
      await tab.deleteAllClusters({ app, force: true });
      expect(storedBy(tab)).toEqual([]);
    }),
  );

  it(
    'erases the request of a page that has closed, with its secret',
    inTabs(async (tabs) => {
      const [{ tab, cluster }] = await tabs.gather('a');
      tab.deleteCluster({ app, invitation: cluster.invitation, force: true }).catch(() => undefined);
      tab.closeWithGoodbye();
      await remove(tab, cluster);
      expect(storedBy(tab)).toEqual([]);
    }),
  );

  it.each(['open', 'closed'])('keeps and hides a room that is %s while its other member is away', (state) =>
    inTabs(async (tabs) => {
      const [{ tab, cluster }, bob] = await tabs.gather('ab');
      bob.tab.closeWithGoodbye();
      await cluster.put('seat', 'Ada');
      if (state === 'closed') await cluster.close();
      await expect(remove(tab, cluster)).rejects.toMatchObject(KEPT);
      await expectHidden(tabs, tab, cluster);
      const again = await tabs.open(tab);
      expect((await again.cluster.get('seat'))?.value).toBe('Ada');
      expect(await tab.listClusters(APP)).toHaveLength(1);
      await expect(remove(tab, cluster)).rejects.toMatchObject(KEPT);

      const returned = await tabs.open(bob.tab);
      await remove(tab, cluster);
      expect(storedBy(tab)).toEqual([]);
      expect((await returned.cluster.get('seat'))?.value).toBe('Ada');
    })(),
  );

  it(
    'keeps one of three votes that no other member can confirm, unless it is forced',
    inTabs(async (tabs) => {
      const [a, { tab, cluster }, c] = await tabs.openThree();
      for (const each of [a, c]) each.tab.closeWithGoodbye();
      await expect(remove(tab, cluster)).rejects.toMatchObject(KEPT);
      await remove(tab, cluster, { force: true });
      await tabs.sleep(1000);
      expect(storedBy(tab)).toEqual([]);
    }),
  );

  it(
    'removes a member without a vote from a closed room, so that the last member can delete its copy too',
    inTabs(async (tabs) => {
      const [host, { tab, cluster }] = await tabs.gather('ab');
      await cluster.close();
      await remove(tab, cluster);
      await remove(host.tab, cluster);
      expect([storedBy(tab), storedBy(host.tab)]).toEqual([[], []]);
    }),
  );

  it(
    'hands over even if it is forced',
    inTabs(async (tabs) => {
      const [{ tab, cluster }, bob] = await tabs.gather('ab');
      await cluster.close();
      await remove(tab, cluster, { force: true });
      await bob.cluster.put('after', '1');
    }),
  );

  it(
    'needs no new worker for an open room that only this browser has',
    inTabs(async (tabs) => {
      const [closed, { tab, cluster }] = await tabs.gather('aa');
      await closed.cluster.close();
      tab.isWorkerGone = true;
      await remove(tab, cluster);
      expect(tab.browser.storage.members).toEqual([]);
    }),
  );

  it(
    'hides the room if the page closes in the task of the call, and the next opening erases it with its predecessor',
    inTabs(async (tabs) => {
      const [host, { tab, cluster }] = await tabs.gather('ab');
      host.tab.closeWithGoodbye();
      await tabs.sleep(3000);
      await cluster.startAnew();
      const bob = await tabs.openTab().openCluster({ ...APP, invitation: cluster.invitation });
      await bob.ready();
      remove(tab, cluster).catch(() => undefined);
      tab.closeWithGoodbye();
      await expectHidden(tabs, tab, cluster);
      await tabs.sleep(10_000);
      expect(storedBy(tab)).toEqual([]);
      await bob.put('after', '1');
    }),
  );

  it(
    'empties the views of other tabs, even if the page closes at once',
    inTabs(async (tabs) => {
      const [{ tab }, { cluster }] = await tabs.gather('aa');
      await cluster.put('diary', 'private');
      await cluster.invite({ read: [''], label: 'Bob' });
      const presence = cluster.presence('here');
      await presence.set('Ada');
      const views = [cluster.live({ prefix: '' }), cluster.live({ key: 'diary', predict: true }), presence];
      const shown: number[] = [];
      for (const [at, view] of views.entries()) view.subscribe(({ entries }) => (shown[at] = entries.length));
      const invitations = cluster.liveInvitations();
      invitations.subscribe((snapshot) => (shown[views.length] = snapshot.invitations.length));
      await tabs.until(() => shown.every((count) => count > 0));
      remove(tab, cluster).catch(() => undefined);
      tab.closeWithGoodbye();
      await tabs.sleep(10);
      expect(shown).toEqual([0, 0, 0, 0]);
      expect([...views, invitations].filter((view) => view.getSnapshot().loaded)).toEqual([]);
    }),
  );

  it(
    'closes an opening that began in the same task',
    inTabs(async (tabs) => {
      const [, { tab, cluster }] = await tabs.gather('ab');
      await cluster.close();
      const refused = expect(tabs.open(tab)).rejects.toMatchObject({ code: 'closed' });
      await remove(tab, cluster);
      await refused;
      expect(storedBy(tab)).toEqual([]);
    }),
  );
});

it(
  'simultaneous deletions leave no request that would delete a room again',
  inTabs(async (tabs) => {
    const tab = tabs.openTab();
    const rooms = [await tab.createCluster(APP), await tab.createCluster(APP)];
    await Promise.all(rooms.map(({ invitation }) => tab.deleteCluster({ app, invitation })));
    expect(storedBy(tab)).toEqual([]);
  }),
);

it(
  'a blocked tab keeps only its own room from being erased, and finishes the sign-out when it continues',
  inTabs(async (tabs) => {
    const [{ tab: blocked, cluster }] = await tabs.gather('a');
    const tab = tabs.openTab(blocked.browser);
    await (await tab.createCluster(APP)).close();
    blocked.page.freeze();
    await expect(tab.deleteAllClusters({ app })).rejects.toMatchObject({
      code: 'not-running',
      message: expect.stringContaining('1 of 2 rooms') as string,
    });
    expect(tab.browser.storage.members).toHaveLength(1);
    await expectHidden(tabs, tab, cluster);
    blocked.page.thaw();
    await tabs.sleep(10_000);
    expect(storedBy(tab)).toEqual([]);
  }),
);

it.each([0, 50, 100, 150])('leaves a working room or its vote if the network fails after %i ms', (afterMs) =>
  inTabs(
    async (tabs) => {
      const [{ tab, cluster }, bob] = await tabs.gather('ab');
      await tabs.sleep(3000);
      await cluster.put('seat', 'Ada');
      const signOut = (): Promise<unknown> =>
        tab.deleteAllClusters({ app }).catch((error: unknown) => expect(error).toMatchObject(KEPT));
      const first = signOut();
      await tabs.sleep(afterMs);
      tab.browser.isOffline = true;
      await first;
      // This call judges the stored log.
      await signOut();
      tab.browser.isOffline = false;
      await tab.deleteAllClusters({ app });
      expect((await bob.cluster.get('seat'))?.value).toBe('Ada');
    },
    { networkMs: [50, 50] },
  )(),
);

it(
  'does not trust a tab whose worker failed before the room was shared',
  inTabs(async (tabs) => {
    const [failed] = await tabs.gather('a');
    while (failed.cluster.status.phase !== 'stopped') {
      await failed.cluster.ready();
      failed.tab.worker?.crash();
      await tabs.sleep(50);
    }
    const { tab, cluster } = await tabs.open(tabs.openTab(failed.tab.browser));
    const bob = await tabs.open();
    await bob.cluster.ready();
    bob.tab.closeWithGoodbye();
    await cluster.close();
    await expect(tab.deleteAllClusters({ app })).rejects.toMatchObject(KEPT);
  }),
);

it(
  'waits for a tab that is leaving over a slow network',
  inTabs(
    async (tabs) => {
      const [{ tab, cluster }] = await tabs.gather('ab');
      await tabs.sleep(20_000);
      await Promise.all([cluster.leave(), tab.deleteAllClusters({ app })]);
      await tabs.sleep(1000);
      expect(storedBy(tab)).toEqual([]);
    },
    { networkMs: [1500, 1500] },
  ),
);

it.each(['forget', 'deleteAllClusters'])(
  '%s erases the guest’s identity in all rooms of its app only',
  (call) =>
    inTabs(async (tabs) => {
      const tab = tabs.openTab();
      const links: (typeof APP & { invitation: string })[] = [];
      for (const name of ['other', app, app]) {
        const room = await tabs.openTab().createCluster({ ...APP, app: name });
        await room.put('answer', '1');
        links.push({ ...APP, app: name, invitation: await room.invite({ read: [''] }) });
      }
      const openAll = () => Promise.all(links.map((link) => tabs.openTab(tab.browser).openGuest(link)));
      const guests = await openAll();
      const views = guests.map((guest) => guest.live({ prefix: '' }));
      await tabs.until(() => views.every((view) => view.getSnapshot().loaded));
      await (call === 'forget' ? guests[2]?.forget() : tab.deleteAllClusters({ app }));
      const next = await openAll();
      await tabs.sleep(10);
      expect(next.map(({ self }, at) => self.id === guests[at]?.self.id)).toEqual([true, false, false]);
      expect(views.map((view) => view.getSnapshot().entries.length)).toEqual([1, 0, 0]);
    })(),
);

it(
  'leave() throws if the browser does not delete the copy',
  inTabs(async (tabs) => {
    await tabs.gather('a');
    const tab = tabs.openTab();
    const { storage } = tab.browser;
    const platformOf = storage.platformOf.bind(storage);
    const deleteMember = (): Promise<void> => Promise.reject(new Error('The files are in use.'));
    storage.platformOf = (thread) => ({ ...platformOf(thread), deleteMember });
    const { cluster } = await tabs.open(tab);
    await cluster.ready();
    await expect(cluster.leave()).rejects.toMatchObject({
      code: 'not-running',
      message: expect.stringContaining('The files are in use.') as string,
    });
    await tab.deleteCluster({ app, invitation: cluster.invitation });
    expect(storedBy(tab)).toEqual([]);
  }),
);

describe.each([800, 2000, 6000])('right after a reload, at a round trip of %i ms', (roundTripMs) => {
  it.each([
    ['leave()', 'voter'],
    ['leave()', 'learner'],
    ['a sign-out', 'voter'],
    ['a sign-out without an open room', 'voter'],
  ])('%s removes the %s', (call, kind) =>
    inTabs(
      async (tabs) => {
        const both = await tabs.gather('ab');
        const [{ tab }, other] = kind === 'voter' ? both : [both[1], both[0]];
        await both[0].cluster.put('seat', 'Ada');
        tab.closeWithGoodbye();
        const room = call.includes('without') ? null : (await tabs.open(tab)).cluster;
        await (call === 'leave()' ? room?.leave() : tab.deleteAllClusters({ app }));
        expect(tab.browser.storage.members).toEqual([]);
        expect((await other.cluster.get('seat', { timeoutMs: 120_000 }))?.value).toBe('Ada');
      },
      { networkMs: [roundTripMs / 2, roundTripMs / 2] },
    )(),
  );
});

describe.each([800, 2000, 4000])('through the relay alone, at a round trip of %i ms', (roundTripMs) => {
  // The seed decides which of the two pages dials.
  it.each([1, 2, 3, 4])('leave() right after a reload removes the member (seed %i)', (seed) =>
    inTabs(
      async (tabs) => {
        const [{ tab }, other] = await tabs.gather('ab');
        tabs.links.paths.blockDirect(tab.browser);
        tab.closeWithGoodbye();
        await (await tabs.open(tab)).cluster.leave();
        expect(tab.browser.storage.members).toEqual([]);
        await other.cluster.put('seat', 'Bob', { timeoutMs: 120_000 });
      },
      { seed, networkMs: [roundTripMs / 2, roundTripMs / 2] },
    )(),
  );
});
