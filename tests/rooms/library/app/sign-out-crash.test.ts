import { describe, expect, it } from 'vitest';
import { TAKEN_LINK_KEY } from '../../../../src/rooms/library/api/taken-link.ts';
import { LOST_COPY } from '../../../../src/rooms/library/app/copy-flags.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { MAX_UNSAVED_MS } from '../../../../src/rooms/simulated-browser/device/web-storage.ts';
import { StorageSteps } from '../../../support/interrupted/storage-steps.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const APP = { app: 'test', signaling: '/signaling' };

/** Kills the browser of its only tab. Web Storage returns to its last `saveWebStorage`. */
function kill(tab: SimTab): void {
  tab.crash();
  tab.browser.onKilled(MAX_UNSAVED_MS);
}

async function createRoom(tab: SimTab, value: string) {
  const room = await tab.openCluster(APP);
  await room.put('diary', value);
  return room;
}

async function diaryOf(tab: SimTab) {
  const room = await tab.openCluster(APP);
  return (await room.get('diary'))?.value;
}

function signOutAndClose(tab: SimTab, options = {}): void {
  tab.deleteAllClusters({ ...APP, ...options }).catch(() => undefined);
  tab.closeWithGoodbye();
}

describe('after the browser is killed', () => {
  it(
    'a consumed sign-out does not erase the next user’s room',
    inTabs(async (tabs) => {
      const tab = tabs.openTab();
      await createRoom(tab, 'Ada');
      signOutAndClose(tab);
      tab.browser.saveWebStorage();
      expect(await diaryOf(tab)).toBeUndefined();
      await createRoom(tab, 'Bob');
      kill(tab);
      expect(await diaryOf(tab)).toBe('Bob');
      expect([...tab.browser.localStorage.keys()].filter((key) => /request|deletions/.test(key))).toEqual([]);
    }),
  );

  it(
    'an awaited sign-out leaves no key, no false warning, and no identity for the next user',
    inTabs(async (tabs) => {
      const [, { tab, cluster }] = await tabs.gather('ab');
      tab.browser.saveWebStorage();
      await tab.deleteAllClusters(APP);
      kill(tab);
      expect(tab.browser.localStorage.size).toBeGreaterThan(0);
      expect(await tab.listClusters(APP)).toEqual([]);
      expect([...tab.browser.localStorage.keys()]).toEqual([]);
      const next = await tabs.open(tab);
      expect(next.cluster.self.id).not.toBe(cluster.self.id);
      expect(tab.notices).not.toContain(LOST_COPY);
    }),
  );

  it.each(['erased', 'kept'])('a restored tab ignores its link to a room that was %s', (state) =>
    inTabs(async (tabs) => {
      const [{ tab, cluster }, bob] = await tabs.gather('ab');
      const { invitation } = cluster;
      if (state === 'kept') await bob.cluster.close();
      tab.sessionStorage.set(TAKEN_LINK_KEY, JSON.stringify({ link: invitation, isUsed: true, app: 'test' }));
      tab.browser.saveWebStorage();
      await tab.deleteAllClusters(APP).catch(() => undefined);
      kill(tab);
      const opening = tab.openCluster({ ...APP, invitation, create: false });
      await expect(opening).rejects.toMatchObject({ code: 'bad-invitation' });
      expect(tab.sessionStorage.has(TAKEN_LINK_KEY)).toBe(false);
    })(),
  );

  it(
    'the `force` of an earlier deletion does not apply to a later one',
    inTabs(async (tabs) => {
      const [ada, { tab }] = await tabs.gather('ab');
      const deleting = tab.deleteAllClusters({ ...APP, force: true });
      await tabs.until(() => [...tab.browser.localStorage.values()].includes('forced'));
      tab.browser.saveWebStorage();
      await deleting;
      const { cluster } = await tabs.open(tab);
      await cluster.ready();
      await ada.cluster.leave();
      const cy = await tabs.open();
      await cy.cluster.ready();
      await cy.cluster.close();
      await expect(tab.deleteAllClusters(APP)).rejects.toMatchObject({ code: 'not-handed-over' });
      kill(tab);
      await tab.createCluster(APP);
      await tabs.sleep(30_000);
      expect(tab.browser.storage.members).toHaveLength(2);
    }),
  );

  it(
    'the state of an earlier deletion does not erase a join that is still in progress',
    inTabs(async (tabs) => {
      const tab = tabs.openTab();
      const secret = tabs.time.createId();
      const { clusterId } = await (tab.hook().simulated ?? expect.unreachable()).platform.deriveKeys(
        secret,
        APP.app,
      );
      await tab.openCluster({ ...APP, invitation: `#c=${secret}` });
      tab.crash();
      tab.browser.localStorage.set(`tabraft/deletion/${clusterId}`, 'forced');
      await tab.createCluster(APP);
      await tabs.sleep(10_000);
      expect(tab.browser.storage.hasReplica(clusterId)).toBe(true);
    }),
  );

  it(
    'a sign-out finds the replica of a join that never finished',
    inTabs(async (tabs) => {
      const tab = tabs.openTab();
      await tab.openCluster({ ...APP, invitation: `#c=${tabs.time.createId()}` });
      kill(tab);
      expect(tab.browser.storage.members).toHaveLength(1);
      await tab.deleteAllClusters(APP);
      expect(tab.browser.storage.members).toEqual([]);
    }),
  );

  it(
    'the record of an earlier join does not make its room the most recent one',
    inTabs(async (tabs) => {
      const [, { tab }] = await tabs.gather('ab');
      const { invitation } = await tab.createCluster(APP);
      tab.crash();
      tab.browser.localStorage.set('tabraft/pending/test', tabs.invitation.slice('#c='.length));
      expect((await tab.listClusters(APP))[0]?.invitation).toBe(invitation);
    }),
  );
});

describe('a sign-out whose page closes at once, and whose write to IndexedDB is lost,', () => {
  /** A page that has opened nothing has no connection, and so always loses that write. */
  async function afterRoom(tabs: SimTabs): Promise<SimTab> {
    const tab = tabs.openTab();
    await createRoom(tab, 'Ada');
    tab.closeWithGoodbye();
    return tab;
  }

  it.each(['in the same task', 'in a later pagehide listener'])('survives localStorage.clear() %s', (when) =>
    inTabs(async (tabs) => {
      const tab = await afterRoom(tabs);
      tab.deleteAllClusters(APP).catch(() => undefined);
      if (when !== 'in the same task') await Promise.resolve();
      tab.browser.localStorage.clear();
      if (when === 'in the same task') await Promise.resolve();
      else tab.sayGoodbye();
      tab.crash();
      expect(await diaryOf(tab)).toBeUndefined();
    })(),
  );

  it(
    'displaces hints from a full localStorage, but none of the app’s keys',
    inTabs(async (tabs) => {
      const tab = await afterRoom(tabs);
      const storage = tab.browser.localStorage;
      const hints = [...storage];
      storage.clear();
      for (const [key, value] of [['app/self', 'own'] as const, ...hints]) storage.set(key, value);
      const charsOf = (entries: Iterable<string[]>): number => [...entries].flat().join('').length;
      const quota = charsOf(storage);
      const set = storage.set.bind(storage);
      storage.set = (key, value) =>
        charsOf(new Map([...storage, [key, value]])) > quota ? storage : set(key, value);
      signOutAndClose(tab);
      storage.set = set;
      expect([await diaryOf(tab), storage.get('app/self')]).toEqual([undefined, 'own']);
    }),
  );

  it(
    'does not affect another app',
    inTabs(async (tabs) => {
      const tab = await afterRoom(tabs);
      signOutAndClose(tab, { app: 'other' });
      expect(await diaryOf(tab)).toBe('Ada');
    }),
  );

  it(
    'closes an opening that learns of it late, before the app can write',
    inTabs(
      async (tabs) => {
        const tab = await afterRoom(tabs);
        const other = tabs.openTab(tab.browser);
        await tabs.sleep(1000);
        signOutAndClose(tab);
        await tabs.sleep(2);
        await expect(other.createCluster(APP)).rejects.toMatchObject({ code: 'closed' });
        expect(await other.listClusters(APP)).toEqual([]);
      },
      { storageLagMs: 10 },
    ),
  );
});

it(
  'a sign-out whose page closes at once takes effect through IndexedDB if localStorage stores nothing',
  inTabs(async (tabs) => {
    const tab = tabs.openTab();
    const { localStorage } = tab.browser;
    localStorage.set = () => localStorage;
    await createRoom(tab, 'Ada');
    tab.deleteAllClusters(APP).catch(() => undefined);
    await tabs.sleep(1);
    tab.crash();
    expect(await diaryOf(tab)).toBeUndefined();
  }),
);

it(
  'no room opens while a full disk cannot record that a sign-out is consumed',
  inTabs(async (tabs) => {
    const tab = tabs.openTab();
    const steps = new StorageSteps(tab.browser);
    await createRoom(tab, 'Ada');
    signOutAndClose(tab);
    steps.isFull = true;
    await expect(tab.createCluster(APP)).rejects.toThrow('too full to record');
    steps.isFull = false;
    await createRoom(tab, 'Bob');
    tab.closeWithGoodbye();
    expect(await diaryOf(tab)).toBe('Bob');
  }),
);

function failCatalogUpdates({ browser }: SimTab, nextError: () => DOMException | null): void {
  const openCatalog = browser.openCatalog.bind(browser);
  browser.openCatalog = (page, app) => {
    const catalog = openCatalog(page, app);
    return {
      ...catalog,
      update: (...given) => {
        const error = nextError();
        return error === null ? catalog.update(...given) : Promise.reject(error);
      },
    };
  };
}

it.each([
  ['hides a room', 0, 'Internal error', 'Internal error'],
  ['records a handover', 1, 'Internal error', 'Internal error'],
  ['hides a room', 0, 'database or disk is full', 'too full to hide it'],
  ['records a handover', 1, 'database or disk is full', 'The copy is hidden'],
])(
  'a sign-out whose catalog fails when it %s (after %i updates) reports the cause: %s',
  (_, successes, cause, message) =>
    inTabs(async (tabs) => {
      const tab = tabs.openTab();
      let left = Infinity;
      failCatalogUpdates(tab, () => (left-- > 0 ? null : new DOMException(cause, 'UnknownError')));
      const { cluster } = await tabs.open(tab);
      const bob = await tabs.open();
      await bob.cluster.ready();
      await bob.cluster.close();
      await cluster.close();
      left = successes;
      await expect(tab.deleteAllClusters(APP)).rejects.toThrow(message);
      left = Infinity;
      await tab.deleteAllClusters({ ...APP, force: true });
      expect(tab.browser.storage.members).toEqual([]);
    })(),
);

it(
  'a room that a full disk cannot hide stays closed and unlisted, and a later sign-out still finds it',
  inTabs(async (tabs) => {
    const tab = tabs.openTab();
    let isFull = false;
    failCatalogUpdates(tab, () => (isFull ? new DOMException('', 'QuotaExceededError') : null));
    await tabs.open(tab);
    const bob = await tabs.open();
    await bob.cluster.ready();
    await bob.cluster.close();
    isFull = true;
    await expect(tab.deleteAllClusters(APP)).rejects.toMatchObject({ code: 'not-handed-over' });
    kill(tab);
    expect(await tab.listClusters(APP)).toEqual([]);
    await expect(tab.openCluster(APP)).rejects.toThrow('too full');
    await tab.deleteAllClusters({ ...APP, force: true });
    expect(tab.browser.storage.members).toEqual([]);
    expect(await diaryOf(tab)).toBeUndefined();
  }),
);

it(
  'a sign-out whose page closes at once covers a room that another tab is just opening',
  inTabs(async (tabs) => {
    const tab = tabs.openTab();
    const { invitation } = await createRoom(tab, 'Ada');
    tab.deleteAllClusters(APP).catch(() => undefined);
    await tabs.sleep(1);
    tab.crash();
    tab.browser.localStorage.clear();
    await tab.browser.openCatalog(tab.page, APP.app).rememberKnown(invitation.slice('#c='.length));
    expect(await diaryOf(tab)).toBeUndefined();
  }),
);

it(
  'a room that is joined again after its deletion keeps its keys',
  inTabs(async (tabs) => {
    const [, { tab }] = await tabs.gather('ab');
    await tab.deleteAllClusters(APP);
    await (await tabs.open(tab)).cluster.put('diary', 'Bob');
    tab.closeWithGoodbye();
    const stored = [...tab.browser.localStorage];
    await tab.listClusters(APP);
    expect([...tab.browser.localStorage]).toEqual(stored);
  }),
);
