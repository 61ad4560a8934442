import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { CLUSTER_VERSION } from '../../../src/core/common/cluster-version.ts';
import type * as GuestLibrary from '../../../src/rooms/library/guest.ts';
import type * as Library from '../../../src/rooms/library/index.ts';
import { addActions, run } from '../support/app-rules.ts';
import { AppTab, test as base, type Driven } from '../support/app-site.ts';
import { expect, Tab, TestServer } from '../support/fixtures.ts';
import { StoredBrowsers } from '../support/stored-browsers.ts';
import { visit } from '../support/visit.ts';

// Earlier releases wrote this data. tests/fixtures/stored/README.md says how.

type StoredTab = AppTab<Page & Driven>;

interface RoomNotes {
  readonly invitation: string;
  readonly entries: Library.Entry<string>[];
  readonly backup?: string;
  readonly selfId?: string;
  readonly guestId?: string;
  readonly invitations?: object[];
  readonly links?: Readonly<Record<'plain' | 'revoked', string> & { named?: string; updated?: string }>;
}

const PATIENT = { timeoutMs: 60_000 };

const test = base.extend<{
  /** Opens an empty page in a new browser that has the stored one's data. */
  tabOf: (stored: StoredBrowsers<unknown>, name: string, days?: number) => Promise<StoredTab>;
}>({
  tabOf: async ({ otherBrowser, site }, use) => {
    await use(async (stored, name, days) => {
      const browser = await otherBrowser();
      await stored.restore(name, browser, site.url, days);
      return new AppTab(await visit(browser, site.url));
    });
  },
});

function entriesOf({ page }: StoredTab, consistency: 'linearizable' | 'local' = 'linearizable') {
  return page.evaluate((options) => appCluster.entries({}, options), { consistency, ...PATIENT });
}

async function keysOf(tab: StoredTab, consistency?: 'local'): Promise<string[]> {
  return (await entriesOf(tab, consistency)).map(({ key }) => key);
}

function openGuest({ page }: StoredTab, options: { invitation: string; cache?: boolean }): Promise<string> {
  return page.evaluate(
    async ({ path, more }) => {
      const library = (await import(path)) as typeof GuestLibrary;
      globalThis.appGuest = await library.openGuest({ app: 'test', signaling: '/signaling', ...more });
      return appGuest.self.id;
    },
    { path: '/lib/guest.js', more: options },
  );
}

/** Which of `dish`, `turn` and the guest's own key the link may read. */
async function rightsOf(guest: StoredTab, invitation: string): Promise<string[]> {
  await openGuest(guest, { invitation });
  return guest.page.evaluate(async (options) => {
    const keys = { dish: 'dish', turn: 'turn', own: `own/${appGuest.self.id}` };
    const reads = await Promise.allSettled(Object.values(keys).map((key) => appGuest.get(key, options)));
    await appGuest.close();
    return Object.keys(keys).filter((_, at) => reads[at]?.status === 'fulfilled');
  }, PATIENT);
}

/** Creates a room from a backup in place of the open one. */
async function restore({ page }: StoredTab, backup: string): Promise<void> {
  await page.evaluate(
    async ({ path, text }) => {
      const { createCluster } = (await import(path)) as typeof Library;
      await appCluster.close();
      const from = new Blob([text]);
      globalThis.appCluster = await createCluster({ app: 'test', signaling: '/signaling', from });
    },
    { path: '/lib/index.js', text: backup },
  );
}

for (const [release, storage] of [
  ['0.1.0', 'indexeddb'],
  ['0.2.0', 'indexeddb'],
  ['0.2.0', 'opfs'],
  ['0.3.0', 'indexeddb'],
  ['0.4.0', 'indexeddb'],
  ['0.5.0', 'indexeddb'],
  ['0.6.0', 'indexeddb'],
  ['0.8.0', 'indexeddb'],
  ['0.9.0', 'opfs'],
  ['1.0.0', 'indexeddb'],
  ['1.0.0', 'opfs'],
] as const)
  test(`a room that ${release} stored in ${storage} opens whole, and accepts writes`, async ({ tabOf }) => {
    const stored = new StoredBrowsers<RoomNotes>(`room-${release}-${storage}`);
    const { invitation, entries, backup, selfId, guestId, invitations = [], links } = stored.notes;
    const guest = links && (await tabOf(stored, 'guest'));

    if (guest && release >= '0.5.0')
      await test.step('a guest shows its cache while no member is open', async () => {
        await openGuest(guest, { invitation: links.plain, cache: true });
        const cached = await guest.page.evaluate(() => appGuest.live({ key: 'dish' }).getSnapshot());
        expect(cached).toMatchObject({ stale: true, entries: [{ value: 'Суп 🍲\n' }] });
        await guest.page.reload();
      });

    const host = await tabOf(stored, 'host');
    // Since 0.6.0, IndexedDB has a second copy of the id.
    if (release === '0.6.0') await host.page.evaluate(() => localStorage.clear());
    expect(await host.open({ storage })).toBe(invitation);
    expect(await entriesOf(host)).toEqual(entries);
    await host.put('new');
    await host.page.reload();
    await host.open({ storage });
    expect(await entriesOf(host)).toEqual(
      expect.arrayContaining([...entries, expect.objectContaining({ key: 'new' })]),
    );

    if (guest) {
      await test.step('actions continue, and the stored timer fires', async () => {
        await addActions([host]);
        expect(await run(host, 'add')).toBe(2);
        await expect.poll(() => keysOf(host)).toContain('late');
      });

      await test.step('ids and invitations are unchanged', async () => {
        expect(await host.page.evaluate(() => appCluster.self.id)).toBe(selfId);
        expect(await host.page.evaluate(() => appCluster.invitations())).toMatchObject(invitations);
        expect(await rightsOf(guest, links.plain)).toEqual(['dish']);
        expect(await guest.page.evaluate(() => appGuest.self.id)).toBe(guestId);
        if (links.named) expect(await rightsOf(guest, links.named)).toEqual(['dish', 'own']);
        if (links.updated) expect(await rightsOf(guest, links.updated)).toEqual(['dish']);
        expect(await rightsOf(guest, links.revoked)).toEqual([]);
      });
    }

    if (backup !== undefined)
      await test.step('its backup is restored', async () => {
        await restore(host, backup);
        expect(await entriesOf(host)).toMatchObject(entries.map(({ key, value }) => ({ key, value })));
        await host.put('new');
        if (links?.named && release >= '0.5.0' && guest)
          expect(await rightsOf(guest, links.named)).toEqual(['dish', 'own']);
      });
  });

test('the lab opens the cluster of 0.0.1', async ({ context, server }) => {
  await new StoredBrowsers('lab-0.0.1').restore('host', context, server.url);
  const tab = await Tab.open(context, server.url);
  await tab.ready();
  expect(await tab.get('before')).toMatchObject({ value: 'yes' });
  expect(await tab.page.evaluate(() => window.tabraft.abd.get('register'))).toMatchObject({ value: 'yes' });
  expect(await tab.put('after', 'yes')).toMatchObject({ outcome: 'ok' });
});

test('the lab opens the registers and the module’s values of 3.0.0', async ({ context, profile }) => {
  const stored = new StoredBrowsers<{ module: string }>('lab-3.0.0');
  const file = join(profile, 'register.js');
  await writeFile(file, stored.notes.module);
  const server = new TestServer(undefined, undefined, file);
  await server.start();
  try {
    await stored.restore('host', context, server.url);
    const tab = await Tab.open(context, server.url);
    await tab.ready();
    for (const algorithm of ['raft', 'abd', 'custom'] as const) {
      const values = await tab.page.evaluate(async (name) => {
        const api = window.tabraft[name];
        await api.put('b', 'after');
        return Promise.all(['a', 'b', 'c'].map((key) => api.get(key)));
      }, algorithm);
      expect(values).toMatchObject([{ value: 'new' }, { value: 'after' }, { value: 'old' }]);
    }
  } finally {
    await server.stop();
  }
});

for (const release of ['0.1.0', '0.2.0'])
  test(`two of three voters commit what ${release} left uncommitted, and upgrade its cluster version`, async ({
    tabOf,
  }) => {
    const stored = new StoredBrowsers(`uncommitted-${release}`);
    const ada = await tabOf(stored, 'ada');
    const bob = await tabOf(stored, 'bob');
    await ada.open(stored.notes);
    expect(await keysOf(ada, 'local')).toEqual(['before']);
    await bob.open(stored.notes);
    // The write needs the upgrade, and would time out if the leader waited a minute for the absent voter.
    await bob.page.evaluate(() => appCluster.put('after', 'yes', { timeoutMs: 30_000 }));
    for (const tab of [ada, bob]) expect(await keysOf(tab)).toEqual(['after', 'before', 'uncommitted']);
    const { node } = await bob.page.evaluate(() => appCluster.diagnose());
    expect(node?.level).toBe(CLUSTER_VERSION);
  });

test('a room that 0.2.0 left without a quorum accepts writes', async ({ tabOf }) => {
  const stored = new StoredBrowsers<{ invitation: string; session: [string, string][] }>('stuck-0.2.0');
  const { invitation, session } = stored.notes;
  const ada = await tabOf(stored, 'ada');
  const cleo = await tabOf(stored, 'cleo');
  // A restored tab takes its own member, whose log lacks the configuration that made Cleo's other member a voter.
  await cleo.page.evaluate((items) => items.forEach((item) => sessionStorage.setItem(...item)), session);
  for (const tab of [cleo, ada]) await tab.open({ invitation });
  await cleo.put('morning');
  for (const tab of [ada, cleo]) expect(await keysOf(tab)).toEqual(['before', 'evening', 'morning']);
});

test('a browser that 0.2.0 moved to an empty successor gets its replica back', async ({ tabOf }) => {
  const stored = new StoredBrowsers('stranded-0.2.0');
  const cleo = await tabOf(stored, 'cleo');
  await cleo.open(stored.notes);
  await cleo.until({ phase: 'no-quorum', name: 'C', hasSuccessor: false });
  expect(await keysOf(cleo, 'local')).toEqual(['before']);
  await cleo.call('startAnew');
  await cleo.expectToWrite();
});

for (const [copy, isForked, keys] of [
  ['behind', false, ['before', 'original']],
  ['diverged', true, ['before', 'copy']],
] as const)
  test(`the history marks of 0.5.0 show that a copied browser is ${copy}`, async ({ tabOf }) => {
    const stored = new StoredBrowsers('copied-0.5.0');
    const ada = await tabOf(stored, copy);
    await ada.open(stored.notes);
    await (await tabOf(stored, 'bob')).open(stored.notes);
    await expect.poll(() => keysOf(ada, 'local')).toEqual(keys);
    await ada.until({ phase: 'ready', isForked });
  });

for (const release of ['0.5.0', '0.6.0']) {
  test(`a fork that ${release} recorded is reported while its other side is closed`, async ({ tabOf }) => {
    const stored = new StoredBrowsers(`fork-${release}`);
    for (const name of ['ada', 'bob']) {
      const tab = await tabOf(stored, name);
      await tab.open();
      await tab.put('after');
      expect(await tab.status()).toMatchObject({ isForked: true, fork: { isOtherSideOpen: false } });
      expect(await keysOf(tab)).toEqual(['after', name, 'before'].sort());
      await tab.page.close();
    }
  });

  test(`a fork that ${release} recorded is found after its records have expired`, async ({ tabOf, site }) => {
    const stored = new StoredBrowsers(`fork-${release}`);
    const ada = await tabOf(stored, 'ada', 30);
    const bob = await tabOf(stored, 'bob', 30);
    await bob.open();
    // The leader moves the record of the earlier room into the log. Bob's next page has only that.
    await bob.put('first');
    await bob.put('second');
    await bob.page.goto(site.url);
    await bob.page.evaluate(() => localStorage.clear());
    for (const tab of [ada, bob]) await tab.open();
    await ada.until({ advice: 'join-other-side' });
    await ada.page.evaluate(() => appCluster.joinOtherSide({ dropWrites: true }));
    expect(await keysOf(ada)).toEqual(['before', 'bob', 'first', 'second']);
  });
}

test('a rollback that 0.7.0 stored is restored', async ({ tabOf }) => {
  const ada = await tabOf(new StoredBrowsers('rollback-0.7.0'), 'ada');
  await ada.open();
  expect(await keysOf(ada, 'local')).toEqual(['before', 'bob']);
  const backups = await ada.page.evaluate(async () =>
    Promise.all((await appCluster.rollbacks()).map(({ backup }) => backup.text())),
  );
  expect(backups).toHaveLength(1);
  await restore(ada, backups[0] ?? '');
  await ada.put('after');
  expect(await keysOf(ada)).toEqual(['ada', 'after', 'before']);
});

test('a guest’s sighting of a successor in 0.9.0 reveals the fork to the abandoned room', async ({
  tabOf,
}) => {
  const stored = new StoredBrowsers<{ link: string }>('sighting-0.9.0');
  const ada = await tabOf(stored, 'ada');
  await ada.open();
  await ada.put('after');
  await ada.until({ isForked: false });
  await openGuest(await tabOf(stored, 'guest'), { invitation: stored.notes.link });
  await ada.until({ isForked: true });
});

test('the records of 3.0.0 restrict a restore without localStorage, and a sign-out erases them', async ({
  tabOf,
}) => {
  const stored = new StoredBrowsers<{ backup: string }>('records-3.0.0');
  const bob = await tabOf(stored, 'bob');
  await bob.page.evaluate(() => localStorage.clear());
  await bob.open();
  expect(await keysOf(bob)).toEqual(['after', 'before']);
  expect(await bob.page.evaluate(() => localStorage.getItem('tabraft/histories/test'))).not.toBeNull();
  await restore(bob, stored.notes.backup);
  expect(await bob.page.evaluate(() => appCluster.invitations())).toMatchObject([
    { name: 'updated', read: ['dish'] },
  ]);

  await bob.page.evaluate(async (path) => {
    const { deleteAllClusters } = (await import(path)) as typeof Library;
    await deleteAllClusters({ app: 'test', force: true });
  }, '/lib/index.js');
  const [site] = (await bob.page.context().storageState({ indexedDB: true })).origins;
  expect(site).toHaveProperty(
    'indexedDB',
    expect.arrayContaining([
      expect.objectContaining({
        name: 'tabraft-records',
        stores: [expect.objectContaining({ records: [] })],
      }),
    ]),
  );
});

test('a kept room and a guest’s id open from IndexedDB alone, and the room is handed over', async ({
  tabOf,
}) => {
  const stored = new StoredBrowsers<{ link: string; guestId: string }>('sign-out-3.0.0');
  const ada = await tabOf(stored, 'ada');
  await ada.page.evaluate(() => localStorage.clear());
  expect(await openGuest(ada, { invitation: stored.notes.link })).toBe(stored.notes.guestId);
  await expect(ada.open({ create: false })).rejects.toThrow('A sign-out is unfinished');
  const bob = await tabOf(stored, 'bob');
  await bob.open();
  expect(await keysOf(bob)).toEqual(['before', 'bob']);
  await bob.untilVoters('B');
});
