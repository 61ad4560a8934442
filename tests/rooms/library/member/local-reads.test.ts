import { describe, expect, it } from 'vitest';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import { inTabs, SimTabs, type OpenTab } from '../../../support/sim-tabs.ts';
import { DSL, noise, ROW_BYTES } from '../../../support/slow-room.ts';

const LOCAL = { consistency: 'local' } as const;
const COMPLETE = { get: 'taken', entries: ['taken'], view: ['taken'], isExported: true };

/** Reads the key `seat` in each way that works without a majority. */
async function localData(tabs: SimTabs, cluster: Cluster) {
  const view = cluster.live({ prefix: 'seat' });
  await tabs.sleep(2000);
  return {
    get: (await cluster.get('seat', LOCAL))?.value,
    entries: (await cluster.entries({ prefix: 'seat' }, LOCAL)).map(({ value }) => value),
    view: view.getSnapshot().entries.map(({ value }) => value),
    isExported: (await (await cluster.export(LOCAL)).text()).includes('taken'),
  };
}

async function reload(tabs: SimTabs, { tab }: OpenTab): Promise<OpenTab> {
  tab.closeWithGoodbye();
  return tabs.open(tab);
}

/** The room removes Bob's member while he is away. He returns, and Ada closes her tab before he has joined again. */
async function interruptRejoin(tabs: SimTabs, writer: 'ada' | 'bob') {
  const [ada, first] = await tabs.gather('ab');
  await (writer === 'ada' ? ada : first).cluster.put('seat', 'taken');
  await tabs.sleep(5000);
  first.tab.closeWithGoodbye();
  while (ada.cluster.status.members.length > 1) await tabs.sleep(60_000);
  const bob = await tabs.open(tabs.openTab(first.tab.browser));
  await tabs.until(() => bob.cluster.status.phase === 'joining');
  ada.tab.closeWithGoodbye();
  await tabs.sleep(15_000);
  expect([bob.cluster.status.phase, bob.tab.browser.storage.members.length]).toEqual(['joining', 2]);
  return { ada, bob };
}

function forHours(body: (tabs: SimTabs) => Promise<void>, tabs = new SimTabs()): Promise<void> {
  return tabs.time.run(body(tabs), 2 * 3_600_000);
}

describe('after an interrupted rejoin', () => {
  it.each(['ada', 'bob'] as const)(
    'local reads use the old replica, even after a reload (%s wrote)',
    (writer) =>
      forHours(async (tabs) => {
        const { bob } = await interruptRejoin(tabs, writer);
        expect(await localData(tabs, bob.cluster)).toEqual(COMPLETE);
        const reloaded = await reload(tabs, bob);
        expect(await localData(tabs, reloaded.cluster)).toEqual(COMPLETE);

        // The second tab takes the old member, so the third one finds no replica that it can load.
        const second = await tabs.open(tabs.openTab(bob.tab.browser));
        expect(await localData(tabs, second.cluster)).toEqual(COMPLETE);
        const { cluster } = await tabs.open(tabs.openTab(bob.tab.browser));
        await expect(cluster.export(LOCAL)).rejects.toMatchObject({ outcome: 'failed' });
        await expect(cluster.get('seat', LOCAL)).rejects.toMatchObject({ outcome: 'failed' });
      }),
  );

  it('a view continues on the new replica without showing older data', () =>
    forHours(async (tabs) => {
      const { ada, bob } = await interruptRejoin(tabs, 'ada');
      const view = bob.cluster.live({ prefix: 'seat' });
      await tabs.sleep(2000);
      expect(view.getSnapshot()).toMatchObject({ stale: true, entries: [{ value: 'taken' }] });
      const shown: string[] = [];
      view.subscribe(() =>
        shown.push(
          view
            .getSnapshot()
            .entries.map(({ value }) => value)
            .join(),
        ),
      );

      await (await tabs.open(ada.tab)).cluster.put('seat', 'free');
      await bob.cluster.put('seat', 'Bob');
      expect(view.getSnapshot()).toMatchObject({ entries: [{ value: 'Bob' }] });
      expect((await bob.cluster.get('seat', LOCAL))?.value).toBe('Bob');
      expect(shown.filter((value) => !['taken', 'free', 'Bob'].includes(value))).toEqual([]);
      await tabs.until(() => !view.getSnapshot().stale);
      await tabs.until(() => bob.tab.browser.storage.members.length === 1);
    }));
});

it.each(['slow', 'interrupted'])('only views show a removed member’s replica while a rejoin is %s', (kind) =>
  forHours(async (tabs) => {
    const [ada, first] = await tabs.gather('ab');
    await ada.cluster.put('job/1', 'old');
    const link = await ada.cluster.invite({ read: ['job/'] });
    await ada.cluster.presence('people').set('Ada');
    await tabs.sleep(5000);
    first.tab.closeWithGoodbye();
    while (ada.cluster.status.members.length > 1) await tabs.sleep(60_000);
    for (let photo = 0; photo < 25; photo += 1)
      await ada.cluster.put(`photo/${photo}`, noise(String(photo), ROW_BYTES));
    await ada.cluster.transact({ then: [{ delete: 'job/1' }, { put: 'job/2', value: 'new' }] });
    await ada.cluster.revoke(link);
    await ada.cluster.presence('people').set(null);
    ada.tab.browser.uplink.limit = DSL;

    const { cluster } = await tabs.open(tabs.openTab(first.tab.browser));
    const view = cluster.live({ prefix: 'job/' });
    const firstChange = cluster.watch({ prefix: 'job/' }).next();
    const firstBatch = cluster.watch({ prefix: 'job/' }, { batch: true }).next();
    const seen: unknown[] = [];
    cluster.presence('people').subscribe(({ entries }) => seen.push(...entries));
    cluster.liveInvitations().subscribe(({ invitations }) => seen.push(...invitations));
    await tabs.until(() => cluster.status.phase === 'joining');
    if (kind === 'interrupted') ada.tab.closeWithGoodbye();
    await tabs.sleep(kind === 'slow' ? 2500 : 60_000);
    expect(cluster.status.phase).toBe('joining');
    expect(view.getSnapshot()).toMatchObject({ stale: true, entries: [{ value: 'old' }] });

    if (kind === 'interrupted') await tabs.open(ada.tab);
    expect((await firstChange).value).toMatchObject({ key: 'job/2' });
    expect((await firstBatch).value).toMatchObject({ type: 'state', changes: [{ key: 'job/2' }] });
    expect(seen).toEqual([]);
  }),
);

it.each([40, 75, 95])('a removed member’s watch waits while it connects, at %i ms each way', (ms) =>
  forHours(
    async (tabs) => {
      const [ada, first] = await tabs.gather('ab');
      await ada.cluster.put('job/1', 'old');
      await ada.cluster.presence('people').set('Ada');
      await tabs.sleep(5000);
      first.tab.closeWithGoodbye();
      while (ada.cluster.status.members.length > 1) await tabs.sleep(60_000);
      await ada.cluster.transact({ then: [{ delete: 'job/1' }, { put: 'job/2', value: 'new' }] });
      await ada.cluster.presence('people').set(null);

      const { cluster } = await tabs.open(tabs.openTab(first.tab.browser));
      const seen: unknown[] = [];
      cluster.presence('people').subscribe(({ entries }) => seen.push(...entries));
      expect((await cluster.watch({ prefix: 'job/' }).next()).value).toMatchObject({ key: 'job/2' });
      await tabs.sleep(5000);
      expect(seen).toEqual([]);
    },
    new SimTabs({ networkMs: [ms, ms] }),
  ),
);

/** Only the page that dials has a link before the other responds. The pages' ids decide that, and so does the seed. */
const DIALS_FIRST = { seed: 6 };

it.each([
  ['is alone', 1, 1],
  ['is offline', 1, 1],
  ['has reached a minority', 1, 2],
  ['cannot finish connecting', 1, 5],
])(
  'if a returning tab %s, its view loads after %i s, its presence after %i s, and its watch waits',
  (kind, ...seconds) =>
    inTabs(async (tabs) => {
      const [ada, bob, cleo] = await tabs.gather('abc');
      const learner = kind === 'has reached a minority' ? await tabs.open() : null;
      await ada.cluster.put('seat', 'taken');
      await tabs.sleep(1000);
      for (const { tab } of [ada, bob, cleo]) tab.page.freeze();
      bob.tab.crash();
      cleo.tab.crash();
      if (kind === 'is alone' || learner !== null) ada.tab.crash();
      await tabs.sleep(kind === 'cannot finish connecting' ? 0 : 60_000);
      bob.tab.browser.isOffline = kind === 'is offline';

      const { cluster } = await tabs.open(tabs.openTab(bob.tab.browser));
      const start = tabs.time.now;
      const elapsed = () => Math.floor((tabs.time.now - start) / 1000);
      const view = cluster.live({ key: 'seat' });
      const loading = tabs.until(() => view.getSnapshot().loaded).then(elapsed);
      const people = cluster.presence('people');
      const starting = tabs.until(() => people.getSnapshot().loaded).then(elapsed);
      const first = cluster.watch({ key: 'seat' }).next();
      const invitations = cluster.liveInvitations();
      expect(await Promise.all([loading, starting])).toEqual(seconds);
      expect(await Promise.race([first, tabs.sleep(40_000)])).toBeUndefined();
      expect(invitations.getSnapshot().loaded).toBe(false);
    }, DIALS_FIRST)(),
);

it(
  'local reads omit the writes that the newest replica has not seen committed',
  inTabs(async (tabs) => {
    const [leader, bob, cleo, older] = await tabs.gather('abca');
    older.tab.closeWithGoodbye();
    await leader.cluster.put('seat', 'taken');
    for (const { tab } of [bob, cleo]) tab.crash();
    const { storage } = leader.tab.browser;
    const lastIndex = () => storage.diskOf(storage.members[0] ?? '')?.stored.entries.at(-1)?.index;
    const before = lastIndex();
    leader.cluster.put('seat', 'uncommitted').catch(() => undefined);
    await tabs.until(() => lastIndex() !== before);
    leader.tab.crash();
    expect(await localData(tabs, (await tabs.open(older.tab)).cluster)).toEqual(COMPLETE);
  }),
);

it(
  'a tab that reopens an older member during an outage reads the browser’s newest replica',
  inTabs(async (tabs) => {
    const [ada, older, newer] = await tabs.gather('abb');
    older.tab.closeWithGoodbye();
    await ada.cluster.put('seat', 'taken');
    await newer.cluster.get('seat');
    newer.tab.closeWithGoodbye();
    ada.tab.closeWithGoodbye();
    const { cluster } = await tabs.open(older.tab);
    expect(await localData(tabs, cluster)).toEqual(COMPLETE);
  }),
);

/**
 * Ada's disk goes back in time, and she repeats the same revisions with another value. Of Bob's two closed members, only
 * the newer one has the lost value, unless `areBothForked` is set.
 */
async function revertVoter(tabs: SimTabs, areBothForked: boolean) {
  const [ada, older, newer] = await tabs.gather('abb');
  const close = async (...all: OpenTab[]): Promise<void> => {
    for (const { tab } of all) {
      await tabs.sleep(1000);
      tab.closeWithGoodbye();
    }
  };
  await close(older, newer, ada);
  const backup = ada.tab.browser.backUp();
  const write = async (value: string): Promise<number> => {
    const { cluster } = await tabs.open(ada.tab);
    let revision = 0;
    while (revision < 50) ({ revision } = await cluster.put('seat', value));
    return revision;
  };

  const revision = await write('lost');
  const readers = areBothForked ? [older, newer] : [newer];
  for (const { tab } of readers) {
    const { cluster } = await tabs.open(tab);
    // Make the lost history the longer one.
    for (let left = 10; left > 0; left -= 1) await cluster.put('other', 'lost');
  }
  await close(...readers, ada);
  ada.tab.browser.restore(backup);
  expect(await write('current')).toBe(revision);
  return { ada, older, newer };
}

it.each<[string, (cluster: Cluster) => Promise<unknown>]>([
  ['update', (cluster) => cluster.update('seat', (value) => `${value}!`)],
  [
    'runTransaction',
    (cluster) => cluster.runTransaction(async (tx) => tx.put('seat', `${(await tx.get('seat'))?.value}!`)),
  ],
])('%s does not use a replica from the other side of a fork', (_, append) =>
  inTabs(async (tabs) => {
    const { older } = await revertVoter(tabs, false);
    const { cluster } = await tabs.open(older.tab);
    await append(cluster);
    expect((await cluster.get('seat'))?.value).toBe('current!');
  })(),
);

it(
  'a tab that has dropped its writes does not read them from another tab’s replica after a reload',
  inTabs(async (tabs) => {
    const { ada, older, newer } = await revertVoter(tabs, true);
    const moving = await tabs.open(older.tab);
    await tabs.open(newer.tab);
    await tabs.until(() => moving.cluster.status.isForked);
    await tabs.sleep(3000);
    await moving.cluster.joinOtherSide({ dropWrites: true });
    ada.tab.crash();
    await tabs.sleep(15_000);
    newer.tab.closeWithGoodbye();
    const { cluster } = await reload(tabs, moving);
    expect(cluster.status.phase).toBe('joining');
    await expect(cluster.get('seat', LOCAL)).rejects.toMatchObject({ outcome: 'failed' });
    await tabs.open(ada.tab);
    await tabs.until(() => cluster.status.hasQuorum);
    expect((await cluster.get('seat', LOCAL))?.value).toBe('current');
  }),
);
