import fc from 'fast-check';
import { expect, it } from 'vitest';
import { eraseRoom, hasReplica } from '../../src/rooms/library/browser/deletion.ts';
import {
  deleteStoredMember,
  listStoredMembers,
  openIndexedDbStorage,
} from '../../src/node/storage/indexeddb/indexeddb.ts';
import { deleteOpfsMember } from '../../src/node/storage/opfs.ts';
import { ROOT } from '../../src/node/storage/opfs-layout.ts';

const MEMBER = 'member-000000001';
const keyOf = (clusterId: string): string => `tabraft/${clusterId}/note`;

async function store(clusterId: string): Promise<void> {
  const storage = await openIndexedDbStorage({ clusterId, memberId: MEMBER }, () => undefined);
  await storage.close();
  let folder = await navigator.storage.getDirectory();
  for (const name of [ROOT, clusterId, MEMBER])
    folder = await folder.getDirectoryHandle(name, { create: true });
  for (const area of [localStorage, sessionStorage]) area.setItem(keyOf(clusterId), MEMBER);
}

async function storedOf(clusterId: string): Promise<string[]> {
  const notes = [localStorage, sessionStorage].flatMap((area) => area.getItem(keyOf(clusterId)) ?? []);
  const logs = await (await navigator.storage.getDirectory()).getDirectoryHandle(ROOT);
  const folders = await logs.getDirectoryHandle(clusterId).then(
    ({ name }) => [name],
    () => [],
  );
  return [...(await listStoredMembers(clusterId)), ...folders, ...notes];
}

it('erasing a room deletes all of its data, and none of a room with a similar id', async () => {
  const ids = fc.uniqueArray(fc.stringMatching(/^a?erased[a-]{0,2}$/), { minLength: 3, maxLength: 4 });
  await fc.assert(
    fc.asyncProperty(ids, async (rooms) => {
      for (const room of rooms) await store(room);
      for (const room of rooms) {
        expect(await storedOf(room)).toHaveLength(4);
        await eraseRoom(room);
        expect(await storedOf(room)).toEqual([]);
      }
    }),
    { seed: 1, numRuns: 10 },
  );
});

it.each([
  ['OPFS', deleteStoredMember, deleteOpfsMember],
  ['IndexedDB', deleteOpfsMember, deleteStoredMember],
])('a page finds a replica in %s until it is deleted', async (kind, deleteOther, deleteLast) => {
  const identity = { clusterId: `found-in-${kind}`, memberId: MEMBER };
  await store(identity.clusterId);
  await deleteOther(identity);
  expect(await hasReplica(identity.clusterId)).toBe(true);
  await deleteLast(identity);
  expect(await hasReplica(identity.clusterId)).toBe(false);
  await eraseRoom(identity.clusterId);
});
