import { deleteDB, openDB, type DBSchema } from 'idb';
import type { Disk } from '../../../harness/module/disk.ts';
import type { StoredIdentity } from '../../../node/platform/stores.ts';
import { databaseError } from '../../../node/storage/errors.ts';
import type { FreeSpace } from '../../../node/storage/storage.ts';

interface Schema extends DBSchema {
  values: { key: [instance: string, key: string]; value: [key: string, json: string] };
  instance: { key: 'last'; value: string };
}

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
  const db = await openDB<Schema>(nameOf(identity), 1, {
    upgrade(created) {
      created.createObjectStore('values');
      created.createObjectStore('instance');
    },
    blocking: () => db.close(),
  });
  const last = await db.get('instance', 'last');
  /** Like the node's own storage, this releases the reserve on a full disk, which also stops further growth. */
  const withSpace = async (write: () => Promise<unknown>): Promise<void> => {
    try {
      await write();
    } catch (error) {
      if (databaseError(error).kind !== 'quota') throw error;
      await freeSpace?.();
      await write();
    }
  };
  // An unchanged module must open without a write, because the disk may be full.
  if (last !== instance) await withSpace(() => db.put('instance', instance, 'last'));
  const commit = async (rows: ReadonlyMap<string, string>): Promise<void> => {
    const { store, done } = db.transaction('values', 'readwrite', { durability: 'strict' });
    await Promise.all([...Array.from(rows, (row) => store.put(row, [instance, row[0]])), done]);
  };
  const batches = new Batches((rows) => withSpace(() => commit(rows)));
  return {
    rows: await db.getAll('values', rangeOf(instance)),
    replaces:
      last !== undefined && last !== instance && (await db.count('values', rangeOf(last))) > 0 ? last : null,
    write: (key, json) => batches.add(key, json),
    close() {
      batches.close();
      db.close();
    },
  };
}

/** Joins the writes that arrive during a commit, because each commit waits for the disk. */
class Batches {
  #last: Promise<unknown> = Promise.resolve();
  #next: { readonly rows: Map<string, string>; readonly done: Promise<void> } | null = null;
  /** The rows of a failed commit join the next, because a module may await only the last of several writes. */
  readonly #unwritten = new Map<string, string>();
  #isClosed = false;

  constructor(private readonly commit: (rows: ReadonlyMap<string, string>) => Promise<void>) {}

  add(key: string, json: string): Promise<void> {
    if (this.#next === null) {
      const rows = new Map<string, string>();
      const done = this.#last.then(async () => {
        this.#next = null;
        if (this.#isClosed) await new Promise(() => undefined);
        for (const row of rows) this.#unwritten.set(...row);
        await this.commit(this.#unwritten);
        this.#unwritten.clear();
      });
      // The writes of a failed batch get its error.
      this.#last = done.catch(() => undefined);
      this.#next = { rows, done };
    }
    this.#next.rows.set(key, json);
    return this.#next.done;
  }

  /** Writes that have not begun are lost and never settle, as in a crash. */
  close(): void {
    this.#isClosed = true;
  }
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
