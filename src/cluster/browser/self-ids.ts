import { openDB, type DBSchema, type IDBPDatabase } from 'idb';

/** `self.id` by the cluster's id. It is in `localStorage` too, which earlier releases read, but which an app may fill or clear. */
interface SelfSchema extends DBSchema {
  ids: { key: string; value: string };
}

const DATABASE = 'tabraft-self';

/** See `Platform.claimSelfId`. */
export async function claimSelfId(clusterId: string, id: string): Promise<string> {
  const claim = async (db: IDBPDatabase<SelfSchema>): Promise<string> => {
    const { store, done } = db.transaction('ids', 'readwrite');
    const findOrPut = async (): Promise<string> => {
      const stored = await store.get(clusterId);
      if (stored === undefined) await store.put(id, clusterId);
      return stored ?? id;
    };
    const [claimed] = await Promise.all([findOrPut(), done]);
    return claimed;
  };
  // If IndexedDB is full or blocked, the member's node reports that.
  return withDatabase(claim).catch(() => id);
}

export async function deleteSelfId(clusterId: string): Promise<void> {
  await withDatabase((db) => db.delete('ids', clusterId));
}

async function withDatabase<T>(use: (db: IDBPDatabase<SelfSchema>) => Promise<T>): Promise<T> {
  const db = await openDB<SelfSchema>(DATABASE, 1, {
    upgrade: (created) => void created.createObjectStore('ids'),
  });
  try {
    return await use(db);
  } finally {
    db.close();
  }
}
