import { vi } from 'vitest';
import type { RollbackEntry, RollbackStore } from '../../../../src/rooms/library/rollbacks/rollbacks.ts';
import { fingerprintOf } from '../successors/support.ts';

export function entryOf(id: string, ...clusters: string[]): RollbackEntry {
  return { id, savedAt: 0, clusters, fingerprint: fingerprintOf(id, 20) };
}

/** An update takes effect only after `commit` has resolved. */
export function fakeStore(commit: () => Promise<unknown>) {
  const files = new Map<string, Blob>();
  const store = {
    entries: [] as readonly RollbackEntry[],
    index: (): Promise<readonly RollbackEntry[]> => Promise.resolve(store.entries),
    read: (id: string) => Promise.resolve(files.get(id) ?? null),
    update: vi.fn<RollbackStore['update']>(async (change, added): Promise<void> => {
      await commit();
      store.entries = change(store.entries);
      if (added !== undefined) files.set(added.id, added.backup);
    }),
  };
  return store;
}
