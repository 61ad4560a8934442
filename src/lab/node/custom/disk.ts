import { deleteDB, openDB, type DBSchema } from 'idb';
import type { StoredIdentity } from '../../../node/platform/stores.ts';

/** The stored values of one instance of a user's algorithm at one member. */
export interface Disk {
  /** Each key with its value as JSON, as they were when the disk was opened. */
  readonly rows: readonly (readonly [string, string])[];
  /** The instance that this member ran before, if that is another one and has stored values. */
  readonly replaces: string | null;
  /** Resolves once the value is durable. Writes take effect in order. */
  write(key: string, json: string): Promise<void>;
  close(): void;
}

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
export async function openDisk(identity: StoredIdentity, instance: string): Promise<Disk> {
  const db = await openDB<Schema>(nameOf(identity), 1, {
    upgrade(created) {
      created.createObjectStore('values');
      created.createObjectStore('instance');
    },
    blocking: () => db.close(),
  });
  const last = (await db.get('instance', 'last')) ?? instance;
  await db.put('instance', instance, 'last');
  return {
    rows: await db.getAll('values', rangeOf(instance)),
    replaces: last !== instance && (await db.count('values', rangeOf(last))) > 0 ? last : null,
    async write(key, json) {
      const { store, done } = db.transaction('values', 'readwrite', { durability: 'strict' });
      await Promise.all([store.put([key, json], [instance, key]), done]);
    },
    close: () => db.close(),
  };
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
