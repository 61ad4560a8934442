import { openDB, type DBSchema, type IDBPDatabase } from 'idb';
import { listDatabases } from './databases.ts';
import { databaseError, takenAway } from './errors.ts';

/**
 * The reserve is filler data that the site deletes when its quota runs out, to make space for votes, deletions and
 * snapshots. Watching the reported quota would not work, because Chromium always claims that 10 GiB are left. All tabs
 * of a browser share one quota, so they share one reserve (docs/decisions/storage.md).
 */

interface ReserveSchema extends DBSchema {
  /**
   * The filler data, in parts. Earlier releases stored it in one record, `kept`. The special key `spent` exists if the
   * reserve was released and has not been refilled.
   */
  reserve: { key: string; value: Uint8Array };
  /** The size of the reserve. It has its own record, so that it can be read without loading the reserve. */
  size: { key: 'kept'; value: number };
}

const DATABASE = 'tabraft-reserve';
/** `getRandomValues` returns at most this many bytes at once. */
const BLOCK_BYTES = 65_536;
/** The reserve is written in parts of this size, because generating a part blocks the worker. */
const PART_BYTES = 256 * 1024;

/** Whether the reserve was released, and has not been refilled since. */
export async function isReserveSpent(): Promise<boolean> {
  if (!(await listDatabases()).includes(DATABASE)) return false;
  return withDatabase(async (db) => (await db.count('reserve', 'spent')) > 0);
}

/** The size of the reserve. 0: there is none. */
export async function reserveBytes(): Promise<number> {
  return withDatabase(async (db) => (await db.get('size', 'kept')) ?? 0);
}

/** Grows the reserve to `bytes`, one part at a time. If space runs out, removes the added parts and returns false. */
export async function fillReserve(bytes: number): Promise<boolean> {
  return withDatabase(async (db) => {
    const added: string[] = [];
    try {
      const held = (await db.get('size', 'kept')) ?? 0;
      for (let at = held; at < bytes; at += PART_BYTES) {
        const size = Math.min(PART_BYTES, bytes - at);
        // Include a short part's size in its key, so that another tab cannot mistake it for a full-sized part.
        const key = size === PART_BYTES ? `from ${at}` : `${size} from ${at}`;
        added.push(key);
        await addPart(db, key, size);
      }
      // Check that the reserve is intact, because any tab that ran out of space may have released it in the meantime.
      const [first] = added;
      const isWhole =
        ((await db.get('size', 'kept')) ?? 0) >= held &&
        (first === undefined || (await db.count('reserve', first)) > 0);
      if (isWhole) {
        await db.put('size', bytes, 'kept');
        await db.delete('reserve', 'spent');
        return true;
      }
    } catch (error) {
      if (databaseError(error).kind !== 'quota') throw error;
    }
    await Promise.all(added.map((key) => db.delete('reserve', key)));
    return false;
  });
}

/** Frees the space of the reserve. */
export async function releaseReserve(): Promise<void> {
  await withDatabase(async (db) => {
    await db.clear('reserve');
    await db.clear('size');
    await addPart(db, 'spent', 1);
  });
}

/** Stores a part unless it already exists, which is common because all tabs fill the reserve at about the same time. */
async function addPart(db: IDBPDatabase<ReserveSchema>, key: string, bytes: number): Promise<void> {
  const { store, done } = db.transaction('reserve', 'readwrite');
  const add = async (): Promise<void> => {
    // The transaction reports the cause of a failure, so the request's error is ignored.
    if ((await store.count(key)) === 0) store.put(randomBytes(bytes), key).catch(() => undefined);
  };
  await Promise.all([add(), done]);
}

/** Random bytes. Browsers compress what they store, so repetitive data would reserve no space. */
function randomBytes(bytes: number): Uint8Array {
  const content = new Uint8Array(bytes);
  for (let at = 0; at < bytes; at += BLOCK_BYTES)
    crypto.getRandomValues(content.subarray(at, at + BLOCK_BYTES));
  return content;
}

async function withDatabase<T>(use: (db: IDBPDatabase<ReserveSchema>) => Promise<T>): Promise<T> {
  const db = await openDB<ReserveSchema>(DATABASE, 1, {
    upgrade: (created) => {
      created.createObjectStore('reserve');
      created.createObjectStore('size');
    },
  });
  try {
    return await new Promise<T>((resolve, reject) => {
      // Reject if the browser closes the database, because Chromium never settles a transaction started just before
      // that.
      db.addEventListener('close', () => reject(takenAway()));
      use(db).then(resolve, reject);
    });
  } finally {
    db.close();
  }
}
