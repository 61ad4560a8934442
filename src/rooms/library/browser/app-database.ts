import { openDB, type IDBPDatabase } from 'idb';
import type { Store } from '../../../tab/browser/database.ts';
import type { AppRecords, AppStore } from '../common/app-records.ts';

/** Its keys are `[app, name]`. */
const DATABASE = 'tabraft-sign-ins';
const STORE = 'records';

/** The connection stays open, because opening one takes longer than a closing page lives. */
let connection: Promise<IDBPDatabase> | null = null;

export function openAppStore(app: string): AppStore {
  const readAll = async (store: Store<'readonly' | 'readwrite'>): Promise<AppRecords> => {
    // Arrays sort after all strings.
    const range = IDBKeyRange.bound([app], [app, []]);
    const [keys, values] = await Promise.all([store.getAllKeys(range), store.getAll(range)]);
    return new Map((keys as [string, string][]).map(([, name], at) => [name, values[at] as string]));
  };
  return {
    read: () =>
      transact('readonly', readAll).catch((error: unknown) => {
        // A full disk has no space for the new, empty database. The app's rooms must open anyway.
        if (error instanceof DOMException && error.name === 'QuotaExceededError') return new Map();
        throw error;
      }),
    update: (change) =>
      transact('readwrite', async (store) => {
        const stored = await readAll(store);
        const records = new Map(stored);
        change(records);
        const removed = [...stored.keys()].filter((name) => !records.has(name));
        const changed = [...records].filter(([name, value]) => value !== stored.get(name));
        await Promise.all([
          ...removed.map((name) => store.delete([app, name])),
          ...changed.map(([name, value]) => store.put(value, [app, name])),
        ]);
        return records;
      }),
    put: (name, value) =>
      transact('readwrite', async (store) => {
        const request = store.put(value, [app, name]);
        // Otherwise, the commit would wait for the page to receive the request's result.
        store.transaction.commit();
        await request;
      }),
  };
}

async function transact<T, Mode extends IDBTransactionMode>(
  mode: Mode,
  use: (store: Store<Mode>) => Promise<T>,
): Promise<T> {
  try {
    const database = await (connection ??= connect());
    const transaction = database.transaction<string, Mode>(STORE, mode, { durability: 'strict' });
    const [result] = await Promise.all([use(transaction.store), transaction.done]);
    return result;
  } catch (error) {
    // Safari can lose a connection without an event.
    disconnect();
    throw error;
  }
}

async function connect(): Promise<IDBPDatabase> {
  let creation = Promise.resolve();
  const opening = openDB(DATABASE, 1, {
    upgrade(created, _from, _to, { done }) {
      creation = done;
      created.createObjectStore(STORE);
    },
    blocking: disconnect,
    terminated: disconnect,
  });
  // If the creation fails, only its transaction has the cause. The request says that it was aborted.
  return opening.finally(() => creation);
}

function disconnect(): void {
  connection?.then((database) => database.close()).catch(() => undefined);
  connection = null;
}
