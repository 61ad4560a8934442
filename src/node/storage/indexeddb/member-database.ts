import { openDB, type DBSchema, type IDBPDatabase, type IDBPTransaction, type OpenDBCallbacks } from 'idb';
import type { ReplicaState } from '../../../core/abd/register.ts';
import type { HardState } from '../../../core/raft/log-entry.ts';
import { removeUncreated } from '../common/databases.ts';
import { anotherMembers, databaseError, deleted, olderVersion, takenAway } from '../common/errors.ts';
import type { ChunkedSnapshot } from './chunks.ts';
import { StorageError, type StoreIdentity } from '../common/storage.ts';
import type { StoredSnapshot } from '../common/stored.ts';
import type { RunRecord } from './records.ts';
import { repeatedRead } from './repeated-read.ts';

/** The database of a member: its layout, its versions, and how it is opened. */

/**
 * The version of a new database. Every layout change needs a new version, and unknown versions are rejected.
 *
 * - 1: no longer readable.
 * - 2: adds the snapshot and the envelopes around commands.
 * - 3: adds the registers.
 * - 4: the same layout as 3, used once the data has a cluster version above the first. Release 0.0.1 then rejects the
 *   database as too new, instead of reporting it as corrupt.
 */
export const DATABASE_VERSION = 3;
export const UPGRADED_FORMAT_VERSION = 4;
/** The version to which a database is upgraded when it first stores a snapshot chunk. */
export const CHUNKED_FORMAT_VERSION = 5;
const VERSIONS = [DATABASE_VERSION, UPGRADED_FORMAT_VERSION, CHUNKED_FORMAT_VERSION];
const OLDEST_VERSION = 2;

export interface NodeSchema extends DBSchema {
  identity: { key: 'identity'; value: StoreIdentity & { readonly createdAt: number } };
  state: { key: 'hardState'; value: HardState };
  replica: { key: 'replica'; value: ReplicaState };
  /** The encoded registers, by key. */
  registers: { key: string; value: Uint8Array };
  snapshot: { key: 'snapshot'; value: StoredSnapshot | ChunkedSnapshot };
  /** The chunks of large snapshots. Exists from version 5 on. */
  pieces: { key: number; value: Uint8Array };
  /** The runs of entries, by the index of their first entry. */
  log: { key: number; value: RunRecord };
}

export type NodeDatabase = IDBPDatabase<NodeSchema>;
/** Reopens the database, upgrading it to `version` if necessary. */
export type OpenVersion = (version: number) => Promise<NodeDatabase>;

export const NAME_PREFIX = 'tabraft';

export function databaseName({ clusterId, memberId }: StoreIdentity): string {
  return `${NAME_PREFIX}/${clusterId}/${memberId}`;
}

/**
 * Opens a member's database, or creates it. A database that must exist is never recreated. `onLost` reports that the
 * browser has closed or deleted it.
 */
export async function openDatabase(
  identity: StoreIdentity,
  mustExist: boolean,
  onLost: (error: StorageError) => void,
): Promise<readonly [NodeDatabase, OpenVersion]> {
  const found = { isMissing: false, isOld: false };
  let isExpected = mustExist;
  const openVersion: OpenVersion = (version) =>
    openUnblocked(databaseName(identity), version, {
      upgrade(created, oldVersion, newVersion, transaction) {
        found.isOld = oldVersion > 0 && oldVersion < OLDEST_VERSION;
        found.isMissing = oldVersion === 0 && isExpected;
        if (found.isOld || found.isMissing) {
          transaction.done.catch(() => undefined); // opening fails for the same reason, and reports it
          transaction.abort();
        } else upgrade(created, oldVersion, newVersion, transaction, identity);
      },
      blocking: () =>
        onLost(new StorageError('lost', 'Another tab is deleting or upgrading this tab’s storage.')),
      terminated: () => onLost(takenAway()),
    });
  const fail = async (error: unknown): Promise<never> => {
    if (found.isMissing) {
      await removeUncreated(databaseName(identity));
      throw deleted();
    }
    if (found.isOld) throw olderVersion();
    throw databaseError(error);
  };
  try {
    const db = await openOldest(openVersion);
    await checkIdentity(db, identity).catch((error: unknown) => {
      db.close();
      throw error;
    });
    // Never recreate the database from now on. It could be deleted unnoticed while it is closed for an upgrade.
    isExpected = true;
    return [db, (version) => openVersion(version).catch(fail)];
  } catch (error) {
    return fail(error);
  }
}

function upgrade(
  created: NodeDatabase,
  oldVersion: number,
  newVersion: number | null,
  transaction: IDBPTransaction<
    NodeSchema,
    ('identity' | 'state' | 'snapshot' | 'pieces' | 'log' | 'replica' | 'registers')[],
    'versionchange'
  >,
  identity: StoreIdentity,
): void {
  if (oldVersion < 3) {
    created.createObjectStore('replica');
    created.createObjectStore('registers');
  }
  if (newVersion === CHUNKED_FORMAT_VERSION) created.createObjectStore('pieces');
  if (oldVersion > 0) return;
  created.createObjectStore('identity');
  created.createObjectStore('state');
  created.createObjectStore('snapshot');
  created.createObjectStore('log');
  void transaction.objectStore('identity').put({ ...identity, createdAt: Date.now() }, 'identity');
}

/** Opens the database at the lowest possible version, so that earlier releases can read it for as long as possible. */
async function openOldest(
  openVersion: OpenVersion,
  versions: readonly number[] = VERSIONS,
): Promise<NodeDatabase> {
  const [version = 0, ...later] = versions;
  return openVersion(version).catch((error: unknown) => {
    if (later.length > 0 && databaseError(error).kind === 'newer-version')
      return openOldest(openVersion, later);
    throw error;
  });
}

/** Rejects an upgrade that another tab blocks, instead of waiting for that tab. */
async function openUnblocked(
  name: string,
  version: number,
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
