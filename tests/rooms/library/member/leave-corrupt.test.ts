import { describe, expect, it, vi } from 'vitest';
import { corrupt, newerVersion, storageError, takenAway } from '../../../../src/node/storage/errors.ts';
import { StorageError } from '../../../../src/node/storage/storage.ts';
import { inTabs, type OpenTab } from '../../../support/sim-tabs.ts';
import { fillRows } from '../../../support/slow-room.ts';

const APP = { app: 'test', signaling: '/signaling' };
const CORRUPT = corrupt('a value is lost');

/** Makes the loads of a stored member fail. Returns a function that ends the failure. */
function failLoads({ tab }: OpenTab, member: string, error: Error): () => void {
  const disk = tab.browser.storage.diskOf(member) ?? expect.unreachable();
  const open = disk.open.bind(disk);
  const spy = vi
    .spyOn(disk, 'open')
    .mockImplementation((...given) => ({ ...open(...given), load: () => Promise.reject(error) }));
  return () => spy.mockRestore();
}

describe('leave()', () => {
  it.each([
    ['is corrupt', CORRUPT, false],
    ['has lost its connection', takenAway(), true],
    ['has an I/O error', storageError(new Error('The disk is busy')), true],
    ['was written by a newer release', newerVersion(), true],
    ['is open elsewhere', new StorageError('blocked', 'Another tab uses it.'), true],
    ['needs a script that has not loaded', new StorageError('not-loaded', 'The device is offline.'), true],
    ['does not fit into memory', new RangeError('Array buffer allocation failed'), true],
  ])('deletes a closed tab’s replica only if it is corrupt: it %s', (_, error, isKept) =>
    inTabs(async (tabs) => {
      const [, , leaving, closed] = await tabs.gather('abcc');
      const { storage } = leaving.tab.browser;
      const [, member = ''] = storage.members;
      await closed.cluster.close();
      failLoads(closed, member, error);
      await leaving.cluster.leave();
      expect(storage.members).toEqual(isKept ? [member] : []);
    })(),
  );

  it.each([
    ['stays readable', false],
    ['fails again', true],
  ])('keeps a skipped replica that has confirmed the removal, if it then %s', (_, failsAgain) =>
    inTabs(async (tabs) => {
      const [only] = await tabs.gather('a');
      await only.cluster.put('seat', 'taken');
      only.tab.closeWithGoodbye();
      const [member = ''] = only.tab.browser.storage.members;
      let repair = failLoads(only, member, CORRUPT);
      const { cluster, tab } = await tabs.open(only.tab);
      repair();
      // A stand-in runs the room's only voter, and has not yet moved its vote.
      await cluster.ready();
      if (failsAgain) repair = failLoads(only, member, CORRUPT);
      await cluster.leave();
      repair();
      expect(tab.browser.storage.members).toEqual([member]);
      expect((await (await tabs.open(tab)).cluster.get('seat'))?.value).toBe('taken');
    })(),
  );

  it(
    'keeps the replica that has confirmed the removal, if the leaving member does not know that it votes',
    inTabs(async (tabs) => {
      const [creator, voter, lagging] = await tabs.gather('abb');
      const { storage } = voter.tab.browser;
      const [member = ''] = storage.members;
      lagging.tab.closeWithGoodbye();
      // The lagging member is removed before it has received this data, and the change of voters that follows it.
      await fillRows(creator.cluster, 150);
      await creator.cluster.leave();
      await voter.cluster.put('seat', 'taken');
      voter.tab.closeWithGoodbye();
      let repair = failLoads(voter, member, CORRUPT);
      const { cluster, tab } = await tabs.open(lagging.tab);
      repair();
      await tabs.until(() => cluster.status.hasQuorum);
      repair = failLoads(voter, member, CORRUPT);
      await cluster.leave();
      repair();
      expect(storage.members).toEqual([member]);
      expect((await (await tabs.open(tab)).cluster.get('seat'))?.value).toBe('taken');
    }),
  );

  it(
    'keeps the only voter’s replica if the leaving member has missed a change of voters in the current term',
    inTabs(async (tabs) => {
      const [voter, first, second, lagging] = await tabs.gather('bacb');
      const { storage } = voter.tab.browser;
      const [member = ''] = storage.members;
      lagging.tab.closeWithGoodbye();
      await first.cluster.leave();
      await second.cluster.leave();
      await voter.cluster.put('seat', 'taken');
      const { cluster, tab } = await tabs.open(lagging.tab);
      await tabs.until(() => cluster.status.hasQuorum);
      const { raft } = tab.worker?.replica ?? expect.unreachable();
      const repair = failLoads(voter, member, CORRUPT);
      const leaving = cluster.leave();
      await tabs.until(() => raft.membership.isRemoved);
      voter.tab.closeWithGoodbye();
      await leaving;
      repair();
      expect(storage.members).toEqual([member]);
      expect((await (await tabs.open(tab)).cluster.get('seat'))?.value).toBe('taken');
    }),
  );

  // The stand-in starts about a second after the tab, and `leave()` must be running when its notice arrives.
  it.each([1050, 1100, 1150])(
    'keeps the only voter’s replica if its stand-in reports an earlier removal: called after %i ms',
    (delayMs) =>
      inTabs(async (tabs) => {
        const [creator, voter, lagging] = await tabs.gather('abb');
        const { storage } = voter.tab.browser;
        const [member = ''] = storage.members;
        const { id } = lagging.tab.worker?.replica?.raft ?? expect.unreachable();
        lagging.tab.closeWithGoodbye();
        await creator.cluster.leave();
        await voter.cluster.put('seat', 'taken');
        const { driver } = voter.tab.worker?.replica ?? expect.unreachable();
        await new Promise((done) =>
          driver.request({ kind: 'change', changes: [{ kind: 'remove', id }] }, 3000, done),
        );
        voter.tab.closeWithGoodbye();
        let repair = failLoads(voter, member, CORRUPT);
        const { cluster, tab } = await tabs.open(lagging.tab);
        repair();
        const { raft } = tab.worker?.replica ?? expect.unreachable();
        await tabs.sleep(delayMs);
        const leaving = Promise.allSettled([cluster.leave()]);
        await tabs.until(() => raft.membership.isRemoved);
        repair = failLoads(voter, member, CORRUPT);
        await leaving;
        repair();
        expect(storage.members).toContain(member);
      })(),
  );

  it(
    'keeps a replica that was readable when the call began, because it may have received a vote since',
    inTabs(async (tabs) => {
      const [, , leaving, closed] = await tabs.gather('abcc');
      const { storage } = leaving.tab.browser;
      const [, member = ''] = storage.members;
      await closed.cluster.close();
      await tabs.sleep(1000);
      const { raft } = leaving.tab.worker?.replica ?? expect.unreachable();
      const left = leaving.cluster.leave();
      await tabs.until(() => raft.membership.isRemoved);
      failLoads(closed, member, CORRUPT);
      await left;
      expect(storage.members).toEqual([member]);
    }),
  );

  it(
    'deletes a corrupt replica while another member keeps writing',
    inTabs(async (tabs) => {
      const [writer, , leaving, closed] = await tabs.gather('abcc');
      const { storage } = leaving.tab.browser;
      await closed.cluster.close();
      failLoads(closed, storage.members[1] ?? '', CORRUPT);
      const writes = Array.from({ length: 200 }, async (_, count) => {
        await tabs.sleep(5 * count);
        await writer.cluster.put('count', String(count));
      });
      await leaving.cluster.leave();
      expect(storage.members).toEqual([]);
      await Promise.all(writes);
    }),
  );

  it(
    'deletes a corrupt replica if the leader has just crashed',
    inTabs(async (tabs) => {
      const [leader, , , , leaving, closed] = await tabs.gather('abdecc');
      const { storage } = leaving.tab.browser;
      await closed.cluster.close();
      failLoads(closed, storage.members[1] ?? '', CORRUPT);
      expect(leader.cluster.status.role).toBe('leader');
      leader.tab.crash();
      await leaving.cluster.leave();
      expect(storage.members).toEqual([]);
    }),
  );

  it(
    'keeps a skipped replica that is readable again',
    inTabs(async (tabs) => {
      const [, , voter] = await tabs.openThree();
      voter.tab.closeWithGoodbye();
      const [member = ''] = voter.tab.browser.storage.members;
      const repair = failLoads(voter, member, CORRUPT);
      const { cluster, tab } = await tabs.open(voter.tab);
      await cluster.ready();
      repair();
      await cluster.leave();
      expect(tab.browser.storage.members).toEqual([member]);
    }),
  );

  it(
    'waits for a slow read of a corrupt replica, and deletes it',
    inTabs(async (tabs) => {
      const [, , voter] = await tabs.openThree();
      voter.tab.closeWithGoodbye();
      const { storage } = voter.tab.browser;
      const disk = storage.diskOf(storage.members[0] ?? '') ?? expect.unreachable();
      const open = disk.open.bind(disk);
      let reads = 0;
      const load = async (): Promise<never> => {
        reads += 1;
        await tabs.sleep(1000);
        throw CORRUPT;
      };
      vi.spyOn(disk, 'open').mockImplementation((...given) => ({ ...open(...given), load }));
      const { cluster, tab } = await tabs.open(voter.tab);
      await cluster.ready();
      const before = reads;
      await tabs.until(() => reads > before);
      await cluster.leave();
      expect([storage.members, await tab.listClusters(APP)]).toEqual([[], []]);
    }),
  );

  it(
    'keeps a corrupt replica if no other member has the room',
    inTabs(async (tabs) => {
      const [only] = await tabs.gather('a');
      await only.cluster.put('seat', 'taken');
      only.tab.closeWithGoodbye();
      const repair = failLoads(only, only.tab.browser.storage.members[0] ?? '', CORRUPT);
      const { cluster, tab } = await tabs.open(only.tab);
      await cluster.leave();
      repair();
      expect((await (await tabs.open(tab)).cluster.get('seat'))?.value).toBe('taken');
    }),
  );
});
