import { openDB, type DBSchema, type IDBPDatabase } from 'idb';
import { listDatabases } from '../../../node/storage/databases.ts';
import type { RollbackEntry, RollbackStore } from './rollbacks.ts';

const DATABASE = 'tabraft-rollbacks';
const VERSION = 1;

interface Schema extends DBSchema {
  index: { key: 'entries'; value: readonly RollbackEntry[] };
  /** Files are stored as buffers, because WebKit cannot store blobs in a private window. */
  files: { key: string; value: { readonly type: string; readonly bytes: ArrayBuffer } };
}

/**
 * Stores rollbacks in IndexedDB. The worker saves them, and the page reads them. The database is not created until the
 * first rollback is saved.
 */
export const rollbackDatabase: RollbackStore = {
  async index() {
    if (!(await listDatabases()).includes(DATABASE)) return [];
    return (await withDatabase((db) => db.get('index', 'entries'))) ?? [];
  },

  async read(id) {
    const file = await withDatabase((db) => db.get('files', id));
    return file === undefined ? null : new Blob([file.bytes], { type: file.type });
  },

  async update(change, added) {
    const file = added && { type: added.backup.type, bytes: await added.backup.arrayBuffer() };
    await withDatabase(async (db) => {
      const transaction = db.transaction(['index', 'files'], 'readwrite', { durability: 'strict' });
      const index = transaction.objectStore('index');
      const files = transaction.objectStore('files');
      const write = async (): Promise<void> => {
        const before = (await index.get('entries')) ?? [];
        const after = change(before);
        if (after === before) return;
        const ids = after.map(({ id }) => id);
        if (added && file && ids.includes(added.id)) await files.put(file, added.id);
        for (const { id } of before) if (!ids.includes(id)) await files.delete(id);
        await (after.length === 0 ? index.clear() : index.put(after, 'entries'));
      };
      // Prefer the transaction's error, which reveals a full disk. Its requests may report only `AbortError`.
      await Promise.all([write(), transaction.done]).catch((error: unknown) => {
        throw transaction.error ?? error;
      });
    });
  },
};

async function withDatabase<T>(use: (db: IDBPDatabase<Schema>) => Promise<T>): Promise<T> {
  const db = await openDB<Schema>(DATABASE, VERSION, {
    upgrade(created) {
      created.createObjectStore('index');
      created.createObjectStore('files');
    },
  });
  return use(db).finally(() => db.close());
}
