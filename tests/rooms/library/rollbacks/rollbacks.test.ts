import { expect, it } from 'vitest';
import {
  Rollbacks,
  type RollbackEntry,
  type RollbackStore,
} from '../../../../src/rooms/library/rollbacks/rollbacks.ts';

function entryOf(id: string, ...clusters: string[]): RollbackEntry {
  return { id, savedAt: 0, clusters, fingerprint: { digest: id, lastWrite: 1, leaders: [], bases: [] } };
}

it('erasing a room keeps the rollbacks of other rooms, even of those that the app does not list', async () => {
  const foreign = entryOf('foreign', 'room of another app');
  let index: readonly RollbackEntry[] = [
    entryOf('own', 'erased'),
    entryOf('inherited', 'predecessor', 'erased'),
    entryOf('shared', 'erased', 'listed'),
    foreign,
  ];
  const store: RollbackStore = {
    index: () => Promise.resolve(index),
    read: () => Promise.resolve(null),
    update: (change) => {
      index = change(index);
      return Promise.resolve();
    },
  };
  await new Rollbacks(store, 'erased').erase(() => Promise.resolve(['erased', 'listed']));
  expect(index).toEqual([entryOf('shared', 'listed'), foreign]);
});
