/** The little of IndexedDB that the page needs. The package `idb` would add a kilobyte to each app for it. */

export function resultOf<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error ?? aborted());
  });
}

/** A database that has one store, and only ever had version 1. */
export interface StoreAddress {
  readonly database: string;
  readonly store: string;
  readonly keyPath?: string;
}

/**
 * Runs `use` in one transaction, and resolves once that has committed. `use` may wait only for requests of the store. The
 * database is open only for that time, so it blocks no other tab.
 */
export async function withStore<T>(
  { database, store, keyPath }: StoreAddress,
  mode: IDBTransactionMode,
  use: (store: IDBObjectStore) => Promise<T>,
  durability: IDBTransactionDurability = 'default',
): Promise<T> {
  const opening = indexedDB.open(database, 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore(store, { keyPath: keyPath ?? null });
  const db = await resultOf(opening);
  try {
    const transaction = db.transaction(store, mode, { durability });
    const [result] = await Promise.all([use(transaction.objectStore(store)), commitOf(transaction)]);
    return result;
  } finally {
    db.close();
  }
}

function commitOf(transaction: IDBTransaction): Promise<void> {
  return new Promise((resolve, reject) => {
    transaction.oncomplete = () => resolve();
    transaction.onabort = () => reject(transaction.error ?? aborted());
  });
}

function aborted(): DOMException {
  return new DOMException('AbortError', 'AbortError');
}
