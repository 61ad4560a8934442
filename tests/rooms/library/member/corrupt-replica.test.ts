import { describe, expect, it, vi } from 'vitest';
import { corrupt, takenAway, unreadable } from '../../../../src/node/storage/errors.ts';
import type { Storage } from '../../../../src/node/storage/storage.ts';
import { SimDisk } from '../../../../src/sim/disk/disk.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

const APP = { app: 'test', signaling: '/signaling' };
const LOCAL = { consistency: 'local' } as const;
const UNREADABLE = 'This browser cannot read its stored copy of the room.';

type Damage = (storage: Storage) => Storage;

const failingLoad =
  (error: Error): Damage =>
  (storage) => ({ ...storage, load: () => Promise.reject(error) });
const LOST_VALUE = failingLoad(unreadable(new DOMException('Data lost', 'UnknownError')));
const LOST_VOTE: Damage = (storage) => ({
  ...storage,
  load: async () => ({ ...(await storage.load()), hardState: null }),
});

function damageMember({ tab }: OpenTab, member: string, how = LOST_VALUE) {
  const disk = tab.browser.storage.diskOf(member) ?? expect.unreachable();
  const open = disk.open.bind(disk);
  return vi.spyOn(disk, 'open').mockImplementation((...given) => how(open(...given)));
}

/** Closes the tab and damages all replicas of its browser. */
function damage(opened: OpenTab, how = LOST_VALUE) {
  opened.tab.closeWithGoodbye();
  const { members } = opened.tab.browser.storage;
  const spies = members.map((member) => damageMember(opened, member, how));
  const repair = (): void => {
    for (const spy of spies) spy.mockRestore();
  };
  return { members, repair };
}

async function reload(tabs: SimTabs, { tab }: OpenTab): Promise<OpenTab> {
  tab.closeWithGoodbye();
  return tabs.open(tab);
}

describe('a browser whose replica is corrupt', () => {
  it.each([
    ['a value is lost', LOST_VALUE],
    ['the log is damaged', failingLoad(corrupt('entry 3 is missing'))],
    ['the vote is lost', LOST_VOTE],
  ])('keeps it, warns, and joins as a new member if %s', (_, how) =>
    inTabs(async (tabs) => {
      const [ada, , voter] = await tabs.openThree();
      await voter.cluster.put('seat', 'taken');
      const { members } = damage(voter, how);
      const { cluster, tab } = await tabs.open(voter.tab);
      expect(tab.notices).toEqual([expect.stringMatching(/is damaged \(.*\)\. It is kept/)]);
      await cluster.put('other seat', 'free');
      expect((await cluster.get('seat', LOCAL))?.value).toBe('taken');
      expect((await cluster.diagnose()).storage.unreadableReplicas).toBe(1);

      await tabs.sleep(60_000);
      expect(cluster.status).toMatchObject({ phase: 'ready', message: null });
      expect(tab.browser.storage.members).toEqual([...members, expect.any(String)]);
      expect(ada.cluster.status.members.map(({ id }) => id)).not.toContain(members[0]);
      await tab.deleteCluster({ app: APP.app, invitation: tabs.invitation });
      expect(tab.browser.storage.members).toEqual([]);
    })(),
  );

  it(
    'deletes it and forgets the room when the new member leaves',
    inTabs(async (tabs) => {
      const [, , voter] = await tabs.openThree();
      damage(voter);
      const { cluster, tab } = await tabs.open(voter.tab);
      await cluster.ready();
      await cluster.leave();
      expect([tab.browser.storage.members, await tab.listClusters(APP)]).toEqual([[], []]);
    }),
  );

  it(
    'skips each of several corrupt replicas',
    inTabs(async (tabs) => {
      const [ada, , first, second] = await tabs.gather('abcc');
      await ada.cluster.put('seat', 'taken');
      first.tab.closeWithGoodbye();
      damage(second);
      const { cluster, tab } = await tabs.open(second.tab);
      expect(cluster.status.phase).toBe('joining');
      expect((await cluster.get('seat'))?.value).toBe('taken');
      expect(tab.browser.storage.members).toHaveLength(3);
    }),
  );

  it(
    'replaces a running member whose storage turns out to be corrupt',
    inTabs(async (tabs) => {
      const [ada, , voter] = await tabs.openThree();
      let isDamaged = false;
      damage(voter, (storage) => ({
        ...storage,
        write: (batch) => (isDamaged ? Promise.reject(corrupt('a run is missing')) : storage.write(batch)),
      }));
      const { cluster, tab } = await tabs.open(voter.tab);
      const watch = cluster.watch({ key: 'seat' });
      expect((await watch.next()).value).toMatchObject({ value: null });
      isDamaged = true;
      await ada.cluster.put('seat', 'taken');
      expect((await watch.next()).value).toMatchObject({ value: 'taken' });
      await cluster.put('seat', 'free');
      expect(tab.browser.storage.members).toHaveLength(2);
    }),
  );

  it(
    'reports the corruption if it was the only member, and never shows an empty room',
    inTabs(async (tabs) => {
      let [only] = await tabs.gather('a');
      await only.cluster.put('seat', 'taken');
      const { repair } = damage(only);
      for (let load = 0; load < 2; load += 1) {
        only = await reload(tabs, only);
        const { cluster, tab } = only;
        const view = cluster.live({ prefix: '' });
        await expect(cluster.get('seat', LOCAL)).rejects.toThrow(UNREADABLE);
        await expect(cluster.export(LOCAL)).rejects.toThrow(UNREADABLE);
        await tabs.until(() => cluster.status.advice === 'ask-owner');
        expect(cluster.status.message).toMatch(/cannot read its stored copy.*a backup can restore it/);
        await expect(cluster.startAnew()).rejects.toThrow('holds no data');
        expect([view.getSnapshot().loaded, tab.browser.storage.members.length]).toEqual([false, 2]);
      }

      // The error was temporary after all.
      repair();
      await only.cluster.ready();
      expect((await only.cluster.get('seat'))?.value).toBe('taken');
    }),
  );

  it(
    'recovers with startAnew() from another browser’s replica if it was the sole voter',
    inTabs(async (tabs) => {
      const [ada, bob] = await tabs.gather('ab');
      await bob.cluster.put('seat', 'taken');
      const { members } = damage(ada);
      const { cluster, tab } = await tabs.open(ada.tab);
      await tabs.sleep(40_000);
      expect(cluster.status).toMatchObject({ phase: 'joining', advice: 'start-anew' });
      expect(cluster.status.message).toContain(UNREADABLE);
      await cluster.startAnew();
      expect((await cluster.get('seat'))?.value).toBe('taken');
      expect((await cluster.diagnose()).storage.unreadableReplicas).toBeUndefined();
      await tabs.until(() => bob.cluster.status.advice === 'join-other-side');
      await bob.cluster.joinOtherSide();
      await bob.cluster.put('seat', 'free');
      expect(tab.browser.storage.members).toContain(members[0]);
    }),
  );

  it(
    'joins a successor although its earlier replica of that room is corrupt',
    inTabs(async (tabs) => {
      const [ada, bob, cleo] = await tabs.gather('abc');
      await ada.cluster.put('seat', 'taken');
      await tabs.sleep(1000);
      ada.tab.crash();
      cleo.tab.crash();
      await tabs.until(() => bob.cluster.status.advice === 'start-anew');
      await bob.cluster.startAnew();
      const { storage } = cleo.tab.browser;
      const visit = await cleo.tab.openCluster({ ...APP, invitation: bob.cluster.invitation });
      await visit.ready();
      cleo.tab.closeWithGoodbye();
      damageMember(cleo, storage.members[1] ?? '');

      const { cluster } = await tabs.open(cleo.tab);
      await tabs.until(() => cluster.status.advice === 'join-other-side');
      await cluster.joinOtherSide();
      expect([cluster.roomId, (await cluster.get('seat'))?.value]).toEqual([bob.cluster.roomId, 'taken']);
    }),
  );

  it(
    'does not answer local reads from an older replica',
    inTabs(async (tabs) => {
      const [ada, older, newer] = await tabs.gather('abb');
      const { storage } = newer.tab.browser;
      older.tab.closeWithGoodbye();
      await newer.cluster.put('seat', 'taken');
      newer.tab.closeWithGoodbye();
      ada.tab.closeWithGoodbye();
      damageMember(newer, storage.members[1] ?? '');
      const { cluster } = await tabs.open(older.tab);
      await expect(cluster.get('seat', LOCAL)).rejects.toMatchObject({ outcome: 'failed' });
      expect(cluster.status.message).not.toContain(UNREADABLE);
      await tabs.open(ada.tab);
      expect((await cluster.get('seat', LOCAL))?.value).toBe('taken');
    }),
  );

  it(
    'stops instead of creating more replicas if the new one is also corrupt',
    inTabs(async (tabs) => {
      const [, , voter] = await tabs.openThree();
      voter.tab.closeWithGoodbye();
      const stored = vi.spyOn(SimDisk.prototype, 'stored', 'get').mockImplementation(() => {
        throw corrupt('a bad disk');
      });
      await expect(tabs.open(voter.tab).finally(() => stored.mockRestore())).rejects.toThrow(
        'use another browser',
      );
      expect(voter.tab.browser.storage.members).toHaveLength(2);
    }),
  );
});

it(
  'a member is not replaced just because its storage connection closed',
  inTabs(async (tabs) => {
    const [, , voter] = await tabs.openThree();
    const { members, repair } = damage(voter, failingLoad(takenAway()));
    await expect(tabs.open(voter.tab)).rejects.toThrow('Reload the page');
    repair();
    await (await tabs.open(voter.tab)).cluster.put('seat', 'taken');
    expect(voter.tab.browser.storage.members).toEqual(members);
  }),
);
