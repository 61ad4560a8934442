import { openDB, type IDBPObjectStore } from 'idb';

export type Store<Mode extends IDBTransactionMode> = IDBPObjectStore<unknown, [string], string, Mode>;

/** Identifies an IndexedDB database and its only object store. The database's version is always 1. */
export interface StoreAddress {
  readonly database: string;
  readonly store: string;
  readonly keyPath?: string;
}

/**
 * Runs `use` in one transaction, and resolves once that has committed. `use` may wait only for requests of the store. The
 * database is open only for that time, so it blocks no other tab.
 */
export async function withStore<T, Mode extends IDBTransactionMode>(
  { database, store, keyPath }: StoreAddress,
  mode: Mode,
  use: (store: Store<Mode>) => Promise<T>,
  durability: IDBTransactionDurability = 'default',
): Promise<T> {
  const db = await openDB(database, 1, {
    upgrade: (created) => void created.createObjectStore(store, { keyPath: keyPath ?? null }),
  });
  try {
    const transaction = db.transaction(store, mode, { durability });
    const [result] = await Promise.all([use(transaction.store), transaction.done]);
    return result;
  } finally {
    db.close();
  }
}
