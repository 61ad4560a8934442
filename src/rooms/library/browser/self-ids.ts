import { withStore, type Store } from '../../../tab/browser/database.ts';

/**
 * The IndexedDB store that maps cluster ids to `self.id`. The id is also kept in `localStorage` for earlier releases,
 * but that is unreliable, because an app may fill or clear it.
 */
const IDS = { database: 'tabraft-self', store: 'ids' };

/** Stores `id` unless this browser already has an id for the cluster, and returns the id to use. */
export async function claimSelfId(clusterId: string, id: string): Promise<string> {
  const findOrPut = async (store: Store<'readwrite'>): Promise<string> => {
    const stored = (await store.get(clusterId)) as string | undefined;
    if (stored === undefined) await store.put(id, clusterId);
    return stored ?? id;
  };
  // Fall back to `id` if IndexedDB is full or blocked. The node reports that problem separately.
  return withStore(IDS, 'readwrite', findOrPut, 'strict').catch(() => id);
}

export async function deleteSelfId(clusterId: string): Promise<void> {
  await withStore(IDS, 'readwrite', (store) => store.delete(clusterId), 'strict');
}
