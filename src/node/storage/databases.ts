import { deleteDB, openDB } from 'idb';
import { databaseError } from './errors.ts';

/**
 * Finds out which databases exist. `indexedDB.databases()` alone is no evidence: once WebKit has lost its network
 * process, it resolves with an empty list, while `open()` fails.
 */

/** No database has this name. */
const PROBE = 'tabraft-probe';

/** The names of the site's databases. Throws a `StorageError` if the browser cannot tell. */
export async function listDatabases(): Promise<string[]> {
  const databases = await indexedDB.databases().catch((error: unknown) => {
    throw databaseError(error);
  });
  if (databases.length === 0) await hasDatabase(PROBE);
  return databases.map(({ name = '' }) => name);
}

/**
 * Whether `open()` finds the database. Throws a `StorageError` if the browser cannot tell. Nothing may create the
 * database during this call.
 */
export async function hasDatabase(name: string): Promise<boolean> {
  const found = { isMissing: false };
  try {
    const db = await openDB(name, undefined, {
      upgrade(_db, _oldVersion, _newVersion, transaction) {
        found.isMissing = true;
        transaction.done.catch(() => undefined); // opening fails for the same reason
        transaction.abort();
      },
    });
    db.close();
    return true;
  } catch (error) {
    if (!found.isMissing) throw databaseError(error);
  }
  await removeUncreated(name);
  return false;
}

/**
 * Call this after aborting the creation of a database. WebKit would keep it, and list it with version 0. This deletes
 * no data, because `open()` has just shown that there is none, and member ids are never reused.
 */
export async function removeUncreated(name: string): Promise<void> {
  await deleteDB(name).catch((error: unknown) => {
    throw databaseError(error);
  });
}
