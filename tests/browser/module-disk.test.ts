import { openDB } from 'idb';
import { expect, it, onTestFinished, vi } from 'vitest';
import { deleteDisk, openDisk } from '../../src/lab/node/custom/disk.ts';
import type { StoredIdentity } from '../../src/node/platform/stores.ts';

function newIdentity(): StoredIdentity {
  const identity = { clusterId: crypto.randomUUID(), memberId: 'A' } as StoredIdentity;
  onTestFinished(() => deleteDisk(identity));
  return identity;
}

it('writes that arrive during a commit share the next one, and take effect in order', async () => {
  const identity = newIdentity();
  const disk = await openDisk(identity, 'one');
  const transactions = vi.spyOn(IDBDatabase.prototype, 'transaction');
  onTestFinished(() => transactions.mockRestore());
  const first = disk.write('x', '1');
  await Promise.resolve();
  await Promise.all([first, disk.write('x', '2'), disk.write('y', '3'), disk.write('x', '4')]);
  expect(transactions).toHaveBeenCalledTimes(2);
  disk.close();
  expect(Object.fromEntries((await openDisk(identity, 'one')).rows)).toEqual({ x: '4', y: '3' });
});

it('a write that has not begun when the disk closes is neither stored nor settled', async () => {
  const identity = newIdentity();
  const disk = await openDisk(identity, 'one');
  const first = disk.write('x', '1');
  await Promise.resolve();
  const settled = vi.fn();
  disk.write('x', '2').then(settled, settled);
  disk.close();
  await first;
  expect((await openDisk(identity, 'one')).rows).toEqual([['x', '1']]);
  expect(settled).not.toHaveBeenCalled();
});

it('a commit that aborts, as on a full disk, fails all its writes, and the next commit includes them', async () => {
  const identity = newIdentity();
  const disk = await openDisk(identity, 'one');
  const transactions = vi.spyOn(IDBDatabase.prototype, 'transaction');
  onTestFinished(() => transactions.mockRestore());
  const aborted = Promise.allSettled([disk.write('x', '1'), disk.write('y', '2')]);
  await Promise.resolve();
  const later = disk.write('z', '3');
  for (const { value } of transactions.mock.results) (value as IDBTransaction).abort();
  expect((await aborted).map(({ status }) => status)).toEqual(['rejected', 'rejected']);
  await later;
  disk.close();
  expect(Object.fromEntries((await openDisk(identity, 'one')).rows)).toEqual({ x: '1', y: '2', z: '3' });
});

it('the values that 2.0.0 stored stay until they are replaced, and 2.0.0 then refuses the database', async () => {
  const identity = newIdentity();
  const name = `tabraft-custom/${identity.clusterId}/A`;
  const old = await openDB(name, 1, {
    upgrade: (db) => ['values', 'instance'].forEach((store) => db.createObjectStore(store)),
  });
  await old.put('instance', 'one', 'last');
  for (const key of ['x', 'y']) await old.put('values', [key, '1'], ['one', key]);
  old.close();
  const disk = await openDisk(identity, 'one');
  expect(Object.fromEntries(disk.rows)).toEqual({ x: '1', y: '1' });
  await disk.write('x', '0');
  await Promise.all([disk.write('x', '2'), disk.write('z', '3')]);
  disk.close();
  expect(Object.fromEntries((await openDisk(identity, 'one')).rows)).toEqual({ x: '2', y: '1', z: '3' });
  await expect(openDB(name, 1)).rejects.toMatchObject({ name: 'VersionError' });
  const db = await openDB(name);
  expect(JSON.stringify(await db.getAll('values'))).toBe('[[["x","2"],["z","3"]],["y","1"]]');
  db.close();
});
