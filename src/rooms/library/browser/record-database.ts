import { listDatabases } from '../../../node/storage/databases.ts';
import { withStore, type Store } from '../../../tab/browser/database.ts';
import type { RecordStore } from '../common/room-records.ts';

/** Its keys are `[clusterId, name]`. A database under `roomPrefix` would be taken for a member's replica. */
const RECORDS = { database: 'tabraft-records', store: 'records' };

/** Stores the rooms' records in IndexedDB. The database is not created until the first record is stored. */
export const recordDatabase: RecordStore = {
  async read(name, clusterIds) {
    if (!(await exists())) return clusterIds.map(() => undefined);
    return withStore(RECORDS, 'readonly', (store) =>
      Promise.all(clusterIds.map((clusterId) => store.get([clusterId, name]))),
    );
  },

  async readAll(name) {
    if (!(await exists())) return [];
    return withStore(RECORDS, 'readonly', async (store) => {
      const keys = (await store.getAllKeys()) as [string, string][];
      return Promise.all(keys.filter((key) => key[1] === name).map((key) => store.get(key)));
    });
  },

  async update(name, clusterId, change) {
    const replace = async (store: Store<'readwrite'>): Promise<void> => {
      const stored = (await store.get([clusterId, name])) as Parameters<typeof change>[0];
      const changed = change(stored);
      if (JSON.stringify(changed) !== JSON.stringify(stored)) await store.put(changed, [clusterId, name]);
    };
    await withStore(RECORDS, 'readwrite', replace, 'strict');
  },
};

export async function deleteRecords(clusterId: string): Promise<void> {
  // Arrays sort after all strings.
  const ofRoom = IDBKeyRange.bound([clusterId], [clusterId, []]);
  if (await exists()) await withStore(RECORDS, 'readwrite', (store) => store.delete(ofRoom), 'strict');
}

async function exists(): Promise<boolean> {
  return (await listDatabases()).includes(RECORDS.database);
}
