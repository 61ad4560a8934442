import { expect, test } from 'vitest';
import { Rollbacks, type RollbackEntry } from '../../../../src/rooms/library/rollbacks/rollbacks.ts';
import { settled } from '../../../support/held-storage.ts';
import { fingerprintOf } from '../successors/support.ts';
import { entryOf, fakeStore } from './support.ts';

const FILE = { id: 'new', backup: new Blob(['new']) };
const WRITTEN = fingerprintOf('new', 20);
const IDLE = fingerprintOf('idle', 5);

function stored(...entries: RollbackEntry[]) {
  const store = fakeStore(settled);
  store.entries = entries;
  return { store, rollbacks: new Rollbacks(store, 'own'), ids: () => store.entries.map(({ id }) => id) };
}

test('a room lists only the rollbacks whose files still exist', async () => {
  const { rollbacks } = stored(entryOf('removed', 'own'));
  await rollbacks.add(FILE, WRITTEN, 7);
  expect(await rollbacks.list()).toEqual([{ savedAt: 7, backup: FILE.backup }]);
});

test('a fourth rollback evicts the oldest of the same room', async () => {
  const { rollbacks, ids } = stored(
    ...['c', 'b', 'a'].map((id) => entryOf(id, 'own')),
    entryOf('foreign', 'other'),
  );
  await rollbacks.add(FILE, WRITTEN, 7);
  expect(ids()).toEqual(['new', 'c', 'b', 'foreign']);
});

test('a rollback is not saved if another one has all its writes', async () => {
  const { rollbacks, ids } = stored(entryOf('a', 'own'));
  await rollbacks.add(FILE, IDLE, 7);
  expect(ids()).toEqual(['a']);
});

test('a rollback replaces a redundant one in all rooms that listed it', async () => {
  const { rollbacks, store } = stored({ ...entryOf('a', 'old', 'own'), fingerprint: IDLE });
  await rollbacks.add(FILE, WRITTEN, 0, ['grant']);
  expect(store.entries).toEqual([{ ...entryOf('new', 'own', 'old'), grantKeys: ['grant'] }]);
});

test('a move lists the room’s rollbacks in both rooms, within the limit', async () => {
  const unchanged = [entryOf('b', 'own', 'next'), entryOf('c', 'other'), entryOf('d', 'next')];
  const { rollbacks, store } = stored(entryOf('a', 'own'), ...unchanged, entryOf('e', 'next'));
  await rollbacks.carryTo('next');
  expect(store.entries).toEqual([entryOf('a', 'own', 'next'), ...unchanged]);
});

test('a room without rollbacks never writes to the store', async () => {
  const { rollbacks, store } = stored(entryOf('a', 'other'));
  await rollbacks.carryTo('next');
  await rollbacks.erase(() => Promise.resolve([]));
  expect(store.update).not.toHaveBeenCalled();
});

test('erasing keeps a rollback that any remaining room lists', async () => {
  const { rollbacks, store } = stored(entryOf('a', 'old', 'own', 'next'));
  await rollbacks.erase(() => Promise.resolve(['next']));
  expect(store.entries).toEqual([entryOf('a', 'old', 'next')]);
});
