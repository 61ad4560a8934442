import { afterEach, expect, test, vi } from 'vitest';
import { rollbackDatabase } from '../../../../src/rooms/library/rollbacks/rollback-database.ts';
import { settled } from '../../../support/held-storage.ts';
import { entryOf } from './support.ts';

const ENTRY = entryOf('a', 'room');
const FILE = { id: 'a', backup: new Blob(['data'], { type: 'application/gzip' }) };

afterEach(() => vi.unstubAllGlobals());

/**
 * Node has no IndexedDB. This fake returns promises, because `idb` passes plain objects through. If `error` is given, it
 * aborts every write. `rollbacks.waiting.e2e.ts` uses the real database.
 */
function stubDatabase(error: Error | null = null) {
  const stores = new Map<string, Map<string, unknown>>();
  const write = vi.fn(async (change: () => unknown) => {
    await settled();
    if (error !== null) throw new Error('AbortError');
    change();
  });
  const objectStore = (name: string) => ({
    get: (key: string) => Promise.resolve(stores.get(name)?.get(key)),
    put: (value: unknown, key: string) => write(() => stores.get(name)?.set(key, value)),
    delete: (key: string) => write(() => stores.get(name)?.delete(key)),
    clear: () => write(() => stores.get(name)?.clear()),
  });
  const db = {
    createObjectStore: (name: string) => stores.set(name, new Map()),
    get: (name: string, key: string) => objectStore(name).get(key),
    transaction: vi.fn(() => ({ objectStore, error, done: Promise.resolve() })),
    close: vi.fn(),
  };
  class OpenRequest extends EventTarget {
    readonly result = db;
  }
  const open = vi.fn((_name: string) => {
    const request = new OpenRequest();
    queueMicrotask(() => {
      if (stores.size === 0) request.dispatchEvent(new Event('upgradeneeded'));
      request.dispatchEvent(new Event('success'));
    });
    return request;
  });
  const databases = () =>
    Promise.resolve([{ name: 'other' }, ...open.mock.calls.map(([name]) => ({ name }))]);
  vi.stubGlobal('indexedDB', { open, databases });
  vi.stubGlobal('IDBRequest', OpenRequest);
  for (const name of ['IDBDatabase', 'IDBObjectStore', 'IDBIndex', 'IDBCursor', 'IDBTransaction'])
    vi.stubGlobal(name, EventTarget);
  return { stores, db, open, write };
}

test('listing the rollbacks does not create the database', async () => {
  const { open } = stubDatabase();
  expect(await rollbackDatabase.index()).toEqual([]);
  expect(open).not.toHaveBeenCalled();
});

test('a rollback survives later updates with its content and type', async () => {
  stubDatabase();
  await rollbackDatabase.update(() => [ENTRY], FILE);
  await rollbackDatabase.update((index) => [...index]);
  expect(await rollbackDatabase.index()).toEqual([ENTRY]);
  const backup = await rollbackDatabase.read('a');
  expect(backup?.type).toBe('application/gzip');
  expect(await backup?.text()).toBe('data');
});

test('a file is stored as a buffer, because WebKit rejects blobs in a private window', async () => {
  const { stores } = stubDatabase();
  await rollbackDatabase.update(() => [ENTRY], FILE);
  expect(stores.get('files')?.get('a')).toHaveProperty('bytes', expect.any(ArrayBuffer));
});

test('an update is one durable transaction on a short-lived connection', async () => {
  const { db, open } = stubDatabase();
  await rollbackDatabase.update(() => [ENTRY], FILE);
  expect(open).toHaveBeenCalledExactlyOnceWith('tabraft-rollbacks', 1);
  expect(db.transaction).toHaveBeenCalledExactlyOnceWith(['index', 'files'], 'readwrite', {
    durability: 'strict',
  });
  expect(db.close).toHaveBeenCalledOnce();
});

test('a file that the index does not list is not stored', async () => {
  stubDatabase();
  await rollbackDatabase.update(() => [entryOf('b', 'room')], FILE);
  expect(await rollbackDatabase.read('a')).toBeNull();
});

test('an unchanged index is not written', async () => {
  const { write } = stubDatabase();
  await rollbackDatabase.update((index) => index, FILE);
  expect(write).not.toHaveBeenCalled();
});

test('removing the last rollback leaves the database empty', async () => {
  const { stores } = stubDatabase();
  await rollbackDatabase.update(() => [ENTRY], FILE);
  await rollbackDatabase.update(() => []);
  expect([...stores.values()].flatMap((store) => [...store.keys()])).toEqual([]);
});

test('a full disk is reported instead of the aborted request', async () => {
  const error = new DOMException('Disk full.', 'QuotaExceededError');
  stubDatabase(error);
  await expect(rollbackDatabase.update(() => [ENTRY], FILE)).rejects.toBe(error);
});

test.each([
  ['stored', [ENTRY]],
  ['deleted', []],
])('an update fails, and keeps the index, if a file cannot be %s', async (_, entries) => {
  const { write } = stubDatabase();
  const before = [entryOf('b', 'room')];
  await rollbackDatabase.update(() => before);
  write.mockRejectedValueOnce(new Error('Write failed.'));
  await expect(rollbackDatabase.update(() => entries, FILE)).rejects.toThrow('Write failed.');
  expect(await rollbackDatabase.index()).toEqual(before);
});
