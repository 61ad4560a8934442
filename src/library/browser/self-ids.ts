import { withStore, type Store } from '../../tab/browser/database.ts';

/**
 * Maps cluster ids to `self.id`. `localStorage` also has the id, for earlier releases, but an app may fill or clear
 * that storage.
 */
const IDS = { database: 'tabraft-self', store: 'ids' };

/** See `Platform.claimSelfId`. */
export async function claimSelfId(clusterId: string, id: string): Promise<string> {
  const findOrPut = async (store: Store<'readwrite'>): Promise<string> => {
    const stored = (await store.get(clusterId)) as string | undefined;
    if (stored === undefined) await store.put(id, clusterId);
    return stored ?? id;
  };
  // Fall back to `id` if IndexedDB is full or blocked. The node reports that problem separately.
  return withStore(IDS, 'readwrite', findOrPut).catch(() => id);
}

export async function deleteSelfId(clusterId: string): Promise<void> {
  await withStore(IDS, 'readwrite', (store) => store.delete(clusterId));
}
