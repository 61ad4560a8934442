import { openDB, type DBSchema, type IDBPDatabase, type OpenDBCallbacks } from 'idb';
import type { ReplicaState } from '../../../core/abd/register.ts';
import type { HardState } from '../../../core/raft/log-entry.ts';
import { removeUncreated } from '../databases.ts';
import { anotherMembers, databaseError, deleted, newerVersion, olderVersion, takenAway } from '../errors.ts';
import type { ChunkedSnapshot } from './chunks.ts';
import { StorageError, type StoreIdentity } from '../storage.ts';
import type { StoredSnapshot } from '../stored.ts';
import type { PackId } from './packs.ts';
import type { RunRecord } from './records.ts';
import type { RegistersRecord } from './registers.ts';
import { repeatedRead } from './repeated-read.ts';

/** The database of a member: its layout, its versions, and how it is opened. */

/**
 * The version of a new database. Every layout change needs a new version, and unknown versions are rejected. Versions 3
 * and 4 lack only the store `pieces`.
 */
export const DATABASE_VERSION = 5;
/**
 * The version from which registers are stored in packs. Only the lab stores any, so a database gets this version with
 * its first register, and 2.0.0 can still open a room's.
 */
export const PACKS_VERSION = 6;
const OLDEST_VERSION = 3;

export interface NodeSchema extends DBSchema {
  identity: { key: 'identity'; value: StoreIdentity & { readonly createdAt: number } };
  state: { key: 'hardState'; value: HardState };
  replica: { key: 'replica'; value: ReplicaState };
  registers: { key: PackId; value: RegistersRecord };
  snapshot: { key: 'snapshot'; value: StoredSnapshot | ChunkedSnapshot };
  /** The chunks of large snapshots. Exists from version 5 on. */
  pieces: { key: number; value: Uint8Array };
  /** The runs of entries, by the index of their first entry. */
  log: { key: number; value: RunRecord };
}

export type NodeDatabase = IDBPDatabase<NodeSchema>;
/** Reopens the database at a later version. */
export type Upgrade = (version: number) => Promise<NodeDatabase>;

export const NAME_PREFIX = 'tabraft';

export function databaseName({ clusterId, memberId }: StoreIdentity): string {
  return `${NAME_PREFIX}/${clusterId}/${memberId}`;
}

/**
 * Opens a member's database, or creates it. A database that must exist is never recreated. It also keeps its version,
 * because an upgrade is a write, and a replica must open on a full disk. `onLost` reports that the browser has closed or
 * deleted it.
 */
export async function openDatabase(
  identity: StoreIdentity,
  mustExist: boolean,
  onLost: (error: StorageError) => void,
): Promise<readonly [NodeDatabase, Upgrade]> {
  const open = async (version: number | undefined, isExpected: boolean): Promise<NodeDatabase> => {
    const found = { isMissing: false };
    try {
      return await openUnblocked(databaseName(identity), version, {
        upgrade(db, oldVersion, _newVersion, transaction) {
          found.isMissing = oldVersion === 0 && isExpected;
          if (found.isMissing) {
            transaction.done.catch(() => undefined); // opening fails for the same reason, and reports it
            transaction.abort();
            return;
          }
          if (oldVersion < DATABASE_VERSION) db.createObjectStore('pieces');
          if (oldVersion > 0) return;
          for (const name of ['state', 'snapshot', 'log', 'replica', 'registers'] as const)
            db.createObjectStore(name);
          void db.createObjectStore('identity').put({ ...identity, createdAt: Date.now() }, 'identity');
        },
        blocking: () =>
          onLost(new StorageError('lost', 'Another tab is deleting or upgrading this tab’s storage.')),
        terminated: () => onLost(takenAway()),
      });
    } catch (error) {
      if (!found.isMissing) throw databaseError(error);
    }
    await removeUncreated(databaseName(identity));
    throw deleted();
  };
  const db = await open(mustExist ? undefined : DATABASE_VERSION, mustExist);
  try {
    if (db.version > PACKS_VERSION) throw newerVersion();
    if (db.version < OLDEST_VERSION) throw olderVersion();
    await checkIdentity(db, identity);
  } catch (error) {
    db.close();
    throw databaseError(error);
  }
  // An upgrade never recreates the database, which could be deleted unnoticed while it is closed.
  return [db, (version) => open(version, true)];
}

/** Closes a connection and waits for its transactions, because Chromium reports an upgrade as blocked while any is left. */
export async function closeForUpgrade(db: NodeDatabase): Promise<void> {
  const earlierTransactions = async (): Promise<void> =>
    db.transaction(db.objectStoreNames, 'readwrite').done;
  // This fails if the connection is closed already, as after a failed upgrade.
  const ended = earlierTransactions().catch(() => undefined);
  db.close();
  await ended;
}

/** Rejects an upgrade that another tab blocks, instead of waiting for that tab. */
async function openUnblocked(
  name: string,
  version: number | undefined,
  callbacks: OpenDBCallbacks<NodeSchema>,
): Promise<NodeDatabase> {
  return new Promise((resolve, reject) => {
    let isRejected = false;
    const blocked = (): void => {
      const text =
        'Another tab still uses an older version of this tab’s storage. Close or reload the others.';
      isRejected = true;
      reject(new StorageError('blocked', text));
    };
    openDB<NodeSchema>(name, version, { ...callbacks, blocked }).then((db) => {
      if (isRejected) db.close();
      else resolve(db);
    }, reject);
  });
}

async function checkIdentity(db: NodeDatabase, { clusterId, memberId }: StoreIdentity): Promise<void> {
  if (!db.objectStoreNames.contains('identity')) throw anotherMembers();
  const stored = await repeatedRead(
    () => readIdentity(db),
    () => db.transaction('identity').done,
  );
  if (stored?.clusterId !== clusterId || stored.memberId !== memberId) throw anotherMembers();
}

/** Reads a small record that never changes. If this succeeds, the connection works. */
export function readIdentity(db: NodeDatabase): Promise<StoreIdentity | undefined> {
  return db.get('identity', 'identity');
}
