import { withStore, type Store } from './database.ts';

/** `self.id` by the cluster's id. It is in `localStorage` too, which earlier releases read, but which an app may fill or clear. */
const IDS = { database: 'tabraft-self', store: 'ids' };

/** See `Platform.claimSelfId`. */
export async function claimSelfId(clusterId: string, id: string): Promise<string> {
  const findOrPut = async (store: Store<'readwrite'>): Promise<string> => {
    const stored = (await store.get(clusterId)) as string | undefined;
    if (stored === undefined) await store.put(id, clusterId);
    return stored ?? id;
  };
  // If IndexedDB is full or blocked, the member's node reports that.
  return withStore(IDS, 'readwrite', findOrPut).catch(() => id);
}

export async function deleteSelfId(clusterId: string): Promise<void> {
  await withStore(IDS, 'readwrite', (store) => store.delete(clusterId));
}
