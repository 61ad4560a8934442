import { deleteDB, openDB, type DBSchema, type IDBPDatabase } from 'idb';
import type { Disk } from '../../../harness/module/disk.ts';
import type { StoredIdentity } from '../../../node/platform/stores.ts';
import { databaseError } from '../../../node/storage/errors.ts';
import { Packs, type PackId, type RowShape } from '../../../node/storage/indexeddb/packs.ts';
import type { FreeSpace } from '../../../node/storage/storage.ts';
import { batched } from '../../../shared/base/batched.ts';

type Row = readonly [key: string, json: string];

interface Schema extends DBSchema {
  /** Packs of rows. Version 1 stored single rows, under their keys. */
  values: { key: [instance: string, id: PackId]; value: readonly Row[] | Row };
  instance: { key: 'last'; value: string };
}

const VERSION = 2;
const SHAPE: RowShape<Row> = { keyOf: (row) => row[0], sizeOf: (row) => row[0].length + row[1].length };

const nameOf = ({ clusterId, memberId }: StoredIdentity): string => `tabraft-custom/${clusterId}/${memberId}`;
const rangeOf = (instance: string): IDBKeyRange => IDBKeyRange.bound([instance], [instance, []]);

/**
 * The values of earlier instances stay until the member is wiped. An instance returns if an edit or a membership change
 * is undone, and members that never left it would otherwise see the others lose acknowledged writes.
 */
export async function openDisk(
  identity: StoredIdentity,
  instance: string,
  freeSpace?: FreeSpace,
): Promise<Disk> {
  /** Like the node's own storage, this releases the reserve on a full disk, which also stops further growth. */
  const withSpace = async <T>(write: () => Promise<T>): Promise<T> => {
    try {
      return await write();
    } catch (error) {
      if (databaseError(error).kind !== 'quota') throw error;
      await freeSpace?.();
      return write();
    }
  };
  const db: IDBPDatabase<Schema> = await withSpace(() =>
    openDB<Schema>(nameOf(identity), VERSION, {
      upgrade(created, oldVersion) {
        if (oldVersion > 0) return;
        created.createObjectStore('values');
        created.createObjectStore('instance');
      },
      blocking: () => db.close(),
    }),
  );
  const last = await db.get('instance', 'last');
  // An unchanged module must open without a write, because the disk may be full.
  if (last !== instance) await withSpace(() => db.put('instance', instance, 'last'));
  const packs = await loadPacks(db, instance);
  const commit = async (rows: ReadonlyMap<string, string>): Promise<void> => {
    const { puts, deletes, onCommitted } = packs.plan([...rows]);
    const { store, done } = db.transaction('values', 'readwrite', { durability: 'strict' });
    await Promise.all([
      ...deletes.map((id) => store.delete([instance, id])),
      ...Array.from(puts, ([id, pack]) => store.put(pack, [instance, id])),
      done,
    ]);
    onCommitted();
  };
  let isClosed = false;
  /** The rows of a failed commit join the next, because a module may await only the last of several writes. */
  const unwritten = new Map<string, string>();
  /** Joins the writes that arrive during a commit, because each commit waits for the disk. */
  const add = batched<Row>(async (rows) => {
    // Writes that have not begun are lost and never settle, as in a crash.
    if (isClosed) await new Promise(() => undefined);
    for (const row of rows) unwritten.set(...row);
    await withSpace(() => commit(unwritten));
    unwritten.clear();
  });
  return {
    rows: packs.rows,
    replaces:
      last !== undefined && last !== instance && (await db.count('values', rangeOf(last))) > 0 ? last : null,
    write: (key, json) => add([key, json]),
    close() {
      isClosed = true;
      db.close();
    },
  };
}

async function loadPacks(db: IDBPDatabase<Schema>, instance: string): Promise<Packs<Row>> {
  const { store } = db.transaction('values');
  const range = rangeOf(instance);
  const [keys, records] = await Promise.all([store.getAllKeys(range), store.getAll(range)]);
  const stored = keys.map(([, id], at) => [id, typeof id === 'string' ? [records[at]] : records[at]]);
  return new Packs(SHAPE, stored as [PackId, Row[]][]);
}

/** The disk of a member with `storage.kind` `memory`, which never restarts. */
export const NO_DISK: Disk = {
  rows: [],
  replaces: null,
  write: () => Promise.resolve(),
  close: () => undefined,
};

export function deleteDisk(identity: StoredIdentity): Promise<void> {
  return deleteDB(nameOf(identity));
}
