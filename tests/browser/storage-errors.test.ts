import { openDB } from 'idb';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { listMembers } from '../../src/node/platform/stores.ts';
import { listDatabases } from '../../src/node/storage/databases.ts';
import type { Storage, StoreIdentity } from '../../src/node/storage/storage.ts';
import { openIndexedDbStorage } from '../../src/node/storage/indexeddb/indexeddb.ts';
import { databaseName } from '../../src/node/storage/indexeddb/member-database.ts';
import type { RunRecord } from '../../src/node/storage/indexeddb/records.ts';
import { batch, entries, snapshotAt } from '../contracts/storage-suite.ts';

const STORED = {
  hardState: { term: 2, votedFor: null, commitIndex: 3 },
  snapshot: snapshotAt(2),
  entries: entries(1, 6),
};

const open = (identity: StoreIdentity, mustExist = true): Promise<Storage> =>
  openIndexedDbStorage(identity, () => undefined, mustExist);

async function storedMember(): Promise<StoreIdentity> {
  const identity = { clusterId: crypto.randomUUID(), memberId: 'member' };
  const storage = await open(identity, false);
  await storage.load();
  await storage.write(batch({ entries: entries(1, 3) }));
  await storage.write(batch({ ...STORED, entries: entries(4, 6), replica: { ready: 1, sealed: 0 } }));
  await storage.close();
  return identity;
}

async function load(identity: StoreIdentity): Promise<unknown> {
  const storage = await open(identity);
  try {
    await storage.loadRegisters();
    return await storage.load();
  } finally {
    await storage.close();
  }
}

/** Makes the next `times` reads of the store fail. `onFailure` gets the connection. */
function failReads(
  store: string,
  error: Error,
  times = Infinity,
  onFailure?: (db: IDBDatabase) => void,
): void {
  let left = times;
  for (const method of ['get', 'getAll'] as const) {
    const read = IDBObjectStore.prototype[method] as (...given: unknown[]) => IDBRequest;
    vi.spyOn(IDBObjectStore.prototype, method).mockImplementation(function (
      this: IDBObjectStore,
      ...given: unknown[]
    ) {
      if (this.name !== store || left === 0) return read.apply(this, given);
      left -= 1;
      onFailure?.(this.transaction.db);
      throw error;
    });
  }
}

afterEach(() => vi.restoreAllMocks());

describe.each(['NotReadableError', 'UnknownError', 'DataError', 'FutureError'])(
  'a read that throws %s',
  (name) => {
    const error = new DOMException('It failed.', name);

    it('makes the replica corrupt if it keeps failing, and leaves the data for a later attempt', async () => {
      const identity = await storedMember();
      failReads('log', error);
      await expect(load(identity)).rejects.toMatchObject({ kind: 'corrupt' });
      vi.restoreAllMocks();
      expect(await load(identity)).toEqual(STORED);
    });

    it('is repeated, so a passing failure has no effect', async () => {
      const identity = await storedMember();
      failReads('log', error, 1);
      expect(await load(identity)).toEqual(STORED);
    });

    it('says nothing about the data if the connection is closed', async () => {
      const identity = await storedMember();
      failReads('log', error, Infinity, (db) => db.close());
      await expect(load(identity)).rejects.toMatchObject({ kind: 'lost' });
    });
  },
);

describe('a read that keeps failing', () => {
  const error = new DOMException('It failed.', 'UnknownError');

  it.each(['identity', 'state', 'snapshot', 'registers'])(
    'makes the replica corrupt in the store %s',
    async (store) => {
      const identity = await storedMember();
      failReads(store, error);
      await expect(load(identity)).rejects.toMatchObject({ kind: 'corrupt' });
    },
  );

  it.each([
    ['a snapshot chunk', 'pieces', (storage: Storage) => storage.staging?.read(9, 0, 3)],
    ['the run that it truncates', 'log', (storage: Storage) => storage.write(batch({ truncateFrom: 5 }))],
  ])('makes a running member’s replica corrupt if it needs %s', async (_, store, call) => {
    const storage = await open(await storedMember());
    await storage.load();
    await storage.staging?.stage(9, 0, Uint8Array.of(1, 2, 3));
    failReads(store, error);
    await expect(call(storage)).rejects.toMatchObject({ kind: 'corrupt' });
    await storage.close();
  });

  it.each([
    new DOMException('There is no space.', 'QuotaExceededError'),
    new DOMException('IO error: FILE_ERROR_NO_SPACE', 'UnknownError'),
  ])('is no corruption on a full disk: %s', async (full) => {
    const identity = await storedMember();
    failReads('log', full);
    await expect(load(identity)).rejects.toMatchObject({ kind: 'quota' });
  });
});

describe('a record that no release has written', () => {
  const places = [
    ['state', 'hardState'],
    ['snapshot', 'snapshot'],
    ['replica', 'replica'],
    ['registers', 'key'],
    ['log', 4],
  ] as const;

  it.each(places)('makes the replica corrupt in the store %s', async (store, key) => {
    const identity = await storedMember();
    const db = await openDB(databaseName(identity));
    for (const value of [undefined, null, 7, 'text', {}, []]) {
      await db.put(store, value, key);
      await expect(load(identity)).rejects.toMatchObject({ kind: 'corrupt' });
    }
    db.close();
  });

  it('is noticed if a single bit of an entry has changed', async () => {
    const identity = await storedMember();
    const db = await openDB(databaseName(identity));
    const run = (await db.get('log', 4)) as RunRecord;
    for (const at of run.bytes.keys()) {
      await db.put(
        'log',
        { ...run, bytes: run.bytes.map((byte, each) => (each === at ? byte ^ 1 : byte)) },
        4,
      );
      await expect(load(identity)).rejects.toMatchObject({ kind: 'corrupt' });
    }
    db.close();
  });
});

describe('an empty list of databases', () => {
  it('is not believed if no database can be opened', async () => {
    const { clusterId } = await storedMember();
    vi.spyOn(indexedDB, 'databases').mockResolvedValue([]);
    vi.spyOn(indexedDB, 'open').mockImplementation(() => {
      throw new DOMException('Connection to Indexed Database server lost.', 'UnknownError');
    });
    await expect(listDatabases()).rejects.toMatchObject({ kind: 'lost' });
    await expect(listMembers(clusterId, 'indexeddb')).rejects.toMatchObject({ kind: 'lost' });
  });

  it('hides no expected member that open() finds, and the check creates no database', async () => {
    const { clusterId, memberId } = await storedMember();
    vi.spyOn(indexedDB, 'databases').mockResolvedValue([]);
    expect(await listMembers(clusterId, 'indexeddb', memberId)).toEqual([memberId]);
    expect(await listMembers(clusterId, 'indexeddb', 'gone')).toEqual([]);
    vi.restoreAllMocks();
    const names = (await listDatabases()).filter(
      (name) => name.includes(clusterId) || name.includes('probe'),
    );
    expect(names).toEqual([databaseName({ clusterId, memberId })]);
  });
});
