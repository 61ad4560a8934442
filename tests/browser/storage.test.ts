import { openDB } from 'idb';
import type { Register } from '../../src/core/abd/register.ts';
import { concatenate } from '../../src/core/common/bytes.ts';
import type { MemberId } from '../../src/core/common/ids.ts';
import { crc32 } from '../../src/core/raft/checksum.ts';
import type { RaftSnapshot } from '../../src/core/raft/log-entry.ts';
import { afterEach, describe, expect, it, vi } from 'vitest';
import {
  deleteStoredMember,
  listStoredMembers,
  openIndexedDbStorage,
} from '../../src/node/storage/indexeddb/indexeddb.ts';
import {
  DATABASE_VERSION,
  databaseName,
  PACKS_VERSION,
} from '../../src/node/storage/indexeddb/member-database.ts';
import { CHUNK_BYTES } from '../../src/node/storage/chunks.ts';
import { MemoryStorage } from '../../src/node/storage/memory.ts';
import { fillReserve, isReserveSpent, releaseReserve, reserveBytes } from '../../src/node/storage/reserve.ts';
import type {
  Storage,
  StorageError,
  StoredState,
  StoreIdentity,
  WriteBatch,
} from '../../src/node/storage/storage.ts';
import firstDatabase from '../fixtures/0.0.1/indexeddb.json';
import { FIXTURE_MEMBERS, restoreDatabase, stateOf, WRITTEN } from '../support/stored-fixtures.ts';
import { batch, command, entries, snapshotAt, storageContract } from '../contracts/storage-suite.ts';

let nextStore = 1;
const CLUSTER = 'cluster-of-tests';

function newIdentity(): StoreIdentity {
  const memberId = `member-${String(nextStore).padStart(9, '0')}`;
  nextStore += 1;
  return { clusterId: CLUSTER, memberId };
}

const unexpected = (error: StorageError): void => {
  throw error;
};

async function open(identity: StoreIdentity, onLost = unexpected): Promise<Storage> {
  return openIndexedDbStorage(identity, onLost);
}

async function result<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error ?? new Error('no reason'));
  });
}

/** The stored runs, by a connection of their own and without the code under test. */
async function withRuns<T>(
  identity: StoreIdentity,
  use: (runs: IDBObjectStore) => IDBRequest<T>,
): Promise<T> {
  return withRecords(identity, 'log', use);
}

async function withRecords<T>(
  identity: StoreIdentity,
  name: string,
  use: (records: IDBObjectStore) => IDBRequest<T>,
): Promise<T> {
  const db = await result(indexedDB.open(databaseName(identity)));
  const found = await result(use(db.transaction(name, 'readwrite').objectStore(name)));
  db.close();
  return found;
}

interface StoredSnapshot {
  readonly metadata: Uint8Array;
  readonly data: Uint8Array;
}

/** Has `act` called for every record that is put, with the put that it stands in for. */
function onPut(
  act: (store: IDBObjectStore, put: () => IDBRequest<IDBValidKey>) => IDBRequest<IDBValidKey>,
): void {
  // oxlint-disable-next-line typescript/unbound-method -- called with its store below
  const original = IDBObjectStore.prototype.put;
  vi.spyOn(IDBObjectStore.prototype, 'put').mockImplementation(function (this: IDBObjectStore, ...args) {
    return act(this, () => original.apply(this, args));
  });
}

storageContract('memory', () => Promise.resolve({ storage: new MemoryStorage(), reopen: null }));

storageContract('IndexedDB', async () => {
  const identity = newIdentity();
  return { storage: await open(identity), reopen: () => openIndexedDbStorage(identity, unexpected, true) };
});

describe('IndexedDB storage', () => {
  afterEach(() => {
    vi.restoreAllMocks();
  });

  it('requests strict durability for every write transaction', async () => {
    const transaction = vi.spyOn(IDBDatabase.prototype, 'transaction');
    const storage = await open(newIdentity());
    await storage.load();
    await storage.write(batch({ entries: entries(1, 3) }));
    await storage.write(batch({ truncateFrom: 2 }));
    const writing = transaction.mock.calls.filter(([, mode]) => mode === 'readwrite');
    expect(writing).toHaveLength(2);
    for (const [, , options] of writing) expect(options).toEqual({ durability: 'strict' });
    await storage.close();
  });

  it('stores consecutive entries as one record, and rewrites at most one record on truncation', async () => {
    const identity = newIdentity();
    const storage = await open(identity);
    await storage.load();
    const put = vi.spyOn(IDBObjectStore.prototype, 'put');
    await storage.write(batch({ entries: entries(1, 100) }));
    await storage.write(batch({ entries: entries(101, 200) }));
    await storage.write(batch({ entries: entries(201, 300) }));
    expect(put).toHaveBeenCalledTimes(3);
    await storage.write(batch({ truncateFrom: 150 }));
    expect(put).toHaveBeenCalledTimes(4);
    await storage.write(batch({ truncateFrom: 101 }));
    expect(put).toHaveBeenCalledTimes(4);
    await storage.close();
    expect(await withRuns(identity, (runs) => runs.getAllKeys())).toEqual([1]);
  });

  it.each([true, false])(
    'rejects a database that a newer version has written (must exist: %s)',
    async (mustExist) => {
      const identity = newIdentity();
      (await openDB(databaseName(identity), PACKS_VERSION + 1)).close();
      await expect(openIndexedDbStorage(identity, unexpected, mustExist)).rejects.toMatchObject({
        kind: 'newer-version',
        message: expect.stringContaining('newer version of tabraft') as string,
      });
    },
  );

  it('reports immediately that its database was deleted, and rejects later writes', async () => {
    const identity = newIdentity();
    const lost: StorageError[] = [];
    const storage = await open(identity, (error) => lost.push(error));
    await storage.load();
    await deleteStoredMember(identity);
    await vi.waitFor(() => expect(lost).toHaveLength(1));
    expect(lost[0]?.kind).toBe('lost');
    await expect(storage.write(batch({ entries: entries(1, 1) }))).rejects.toMatchObject({ kind: 'lost' });
  });

  it('stops working after a write exceeds the quota', async () => {
    const storage = await open(newIdentity());
    await storage.load();
    vi.spyOn(IDBObjectStore.prototype, 'put').mockImplementation(() => {
      throw new DOMException('full', 'QuotaExceededError');
    });
    await expect(storage.write(batch({ entries: entries(1, 1) }))).rejects.toMatchObject({ kind: 'quota' });
    await expect(storage.write(batch({ entries: entries(1, 1) }))).rejects.toMatchObject({ kind: 'quota' });
    await storage.close();
  });

  it.each([
    ['quota', 'QuotaExceededError', 'Encountered disk full while committing transaction.'],
    ['quota', 'UnknownError', 'Connection is closing because of: database or disk is full'],
    ['quota', 'UnknownError', 'Connection is closing because of: IO error: FILE_ERROR_NO_SPACE'],
    ['lost', 'UnknownError', 'Connection lost'],
  ])('fails with `%s` if the browser closes it after %s: %s', async (kind, name, message) => {
    let db: IDBDatabase | undefined;
    const closeAndHang = (): Promise<void> => {
      db?.dispatchEvent(new Event('close'));
      return new Promise(() => undefined);
    };
    const storage = await openIndexedDbStorage(newIdentity(), () => undefined, false, closeAndHang);
    await storage.load();
    onPut(({ transaction }) => {
      db = transaction.db;
      throw new DOMException(message, name);
    });
    await expect(storage.write(batch({ entries: entries(1, 1) }))).rejects.toMatchObject({ kind });
    await storage.close();
  });

  it('deletes the log records that its snapshot covers, and keeps later ones and the commit index', async () => {
    const identity = newIdentity();
    const storage = await open(identity);
    const hardState = (commitIndex: number) => ({ term: 1, votedFor: null, commitIndex });
    await storage.load();
    await storage.write(batch({ hardState: hardState(0), entries: entries(1, 2) }));
    await storage.write(batch({ hardState: hardState(2), entries: entries(3, 4) }));
    await storage.write(batch({ entries: entries(5, 6) }));
    await storage.write(batch({ snapshot: snapshotAt(5, 1) }));
    await storage.reclaim?.();
    // The node still has these entries, and compacts them later.
    await storage.write(batch({ compactTo: 2, entries: entries(7, 7) }));
    await storage.close();
    const again = await open(identity);
    expect(await again.load()).toEqual({
      hardState: hardState(2),
      snapshot: snapshotAt(5, 1),
      entries: entries(5, 7),
    });
    await again.close();
  });

  it('retries a write after space is freed, and skips an optional snapshot that does not fit', async () => {
    const identity = newIdentity();
    let isFull = true;
    const storage = await openIndexedDbStorage(identity, unexpected, false, () => {
      isFull = false;
      return Promise.resolve();
    });
    await storage.load();
    await storage.write(batch({ entries: entries(1, 3) }));
    onPut((store, put) => {
      if (isFull || store.name === 'snapshot') throw new DOMException('full', 'QuotaExceededError');
      return put();
    });
    await storage.write(batch({ entries: entries(4, 6) }));
    expect(isFull).toBe(false);
    await storage.write(
      batch({ snapshot: snapshotAt(5, 1), isSnapshotOptional: true, compactTo: 5, entries: entries(7, 8) }),
    );
    await storage.write(batch({ entries: entries(9, 9) }));
    await storage.close();
    vi.restoreAllMocks();
    const again = await open(identity);
    expect(await again.load()).toEqual({ hardState: null, snapshot: null, entries: entries(1, 9) });
    await again.close();
  });

  it.each([
    ['aborts the transaction while requests are pending', 'pending'],
    ['aborts the transaction at commit time', 'commit'],
  ])('reports a quota error if the browser %s', async (_, when) => {
    const storage = await open(newIdentity());
    await storage.load();
    // What Chromium does when the disk is full; nothing but the transaction knows the reason.
    const full = new DOMException('full', 'QuotaExceededError');
    onPut(({ transaction }, put) => {
      Object.defineProperty(transaction, 'error', { get: () => full });
      const request = put();
      if (when === 'pending') transaction.abort();
      else {
        // It is asked to, finds no room, and aborts instead.
        transaction.commit = () => undefined;
        request.addEventListener('success', () => transaction.abort());
      }
      return request;
    });
    await expect(storage.write(batch({ entries: entries(1, 1) }))).rejects.toMatchObject({ kind: 'quota' });
    await expect(storage.load()).rejects.toMatchObject({ kind: 'quota' });
    await storage.close();
  });

  it('rolls back the whole batch if its last request fails', async () => {
    const identity = newIdentity();
    const storage = await open(identity);
    await storage.load();
    await storage.write(batch({ entries: entries(1, 3) }));
    await storage.write(batch({ entries: entries(4, 6) }));
    onPut((store, put) => {
      if (store.name === 'state') throw new DOMException('full', 'QuotaExceededError');
      return put();
    });
    const hardState = { term: 9, votedFor: null, commitIndex: 0 };
    const write = storage.write(batch({ hardState, truncateFrom: 2, entries: [command(2, 9)] }));
    await expect(write).rejects.toMatchObject({ kind: 'quota' });
    await storage.close();
    vi.restoreAllMocks();
    const again = await open(identity);
    expect(await again.load()).toEqual({ hardState: null, snapshot: null, entries: entries(1, 6) });
    await again.close();
  });

  it('reports corruption and truncates nothing if the record to truncate is missing', async () => {
    const identity = newIdentity();
    const storage = await open(identity);
    await storage.load();
    for (const from of [1, 4, 7]) await storage.write(batch({ entries: entries(from, from + 2) }));
    await withRuns(identity, (runs) => runs.delete(4));
    await expect(storage.write(batch({ truncateFrom: 5 }))).rejects.toMatchObject({ kind: 'corrupt' });
    await storage.close();
    expect(await withRuns(identity, (runs) => runs.getAllKeys())).toEqual([1, 7]);
  });

  it('rolls back all of an aborted batch', async () => {
    const identity = newIdentity();
    const storage = await open(identity);
    await storage.load();
    await storage.write(batch({ entries: entries(1, 2) }));
    onPut((store, put) => {
      const request = put();
      if (store.name === 'state') store.transaction.abort();
      return request;
    });
    const hardState = { term: 9, votedFor: null, commitIndex: 0 };
    const write = storage.write(batch({ hardState, truncateFrom: 2, entries: [command(2, 9)] }));
    await expect(write).rejects.toMatchObject({ kind: 'lost' });
    await storage.close();
    vi.restoreAllMocks();
    const again = await open(identity);
    expect(await again.load()).toEqual({ hardState: null, snapshot: null, entries: entries(1, 2) });
    await again.close();
  });

  it.each([
    [
      'damaged bytes',
      (runs: IDBObjectStore) => runs.put({ first: 4, last: 6, bytes: new Uint8Array([1, 2, 3]) }, 4),
    ],
    ['a missing log record', (runs: IDBObjectStore) => runs.delete(4)],
    ['a null log record', (runs: IDBObjectStore) => runs.put(null, 4)],
    [
      'a log record whose content does not match its index range',
      (runs: IDBObjectStore) => runs.put({ first: 4, last: 6, bytes: new Uint8Array([0, 0]) }, 4),
    ],
  ])('reports %s as corruption', async (_, damage) => {
    const identity = newIdentity();
    const storage = await open(identity);
    await storage.load();
    for (const from of [1, 4, 7]) await storage.write(batch({ entries: entries(from, from + 2) }));
    await storage.close();
    await withRuns(identity, damage as (runs: IDBObjectStore) => IDBRequest<unknown>);
    const again = await open(identity);
    await expect(again.load()).rejects.toMatchObject({ kind: 'corrupt' });
    await again.close();
  });

  it('closes a corrupt database, so that it can be wiped', async () => {
    const identity = newIdentity();
    const storage = await open(identity);
    await storage.load();
    await storage.write(batch({ entries: entries(1, 3) }));
    await withRuns(identity, (runs) => runs.put({ first: 1, last: 3, bytes: new Uint8Array([1]) }, 1));
    await expect(storage.load()).rejects.toMatchObject({ kind: 'corrupt' });
    await deleteStoredMember(identity);
    expect(await listStoredMembers(CLUSTER)).not.toContain(identity.memberId);
    await expect(storage.load()).rejects.toMatchObject({ kind: 'corrupt' });
  });

  it.each([
    ['altered data', ({ metadata, data }: StoredSnapshot) => ({ metadata, data: data.map((b) => b ^ 1) })],
    ['truncated data', ({ metadata, data }: StoredSnapshot) => ({ metadata, data: data.slice(1) })],
    ['truncated metadata', ({ metadata, data }: StoredSnapshot) => ({ metadata: metadata.slice(1), data })],
  ])('rejects a snapshot with %s', async (_, damaged) => {
    const identity = newIdentity();
    const storage = await open(identity);
    await storage.load();
    await storage.write(batch({ entries: entries(1, 6) }));
    await storage.write(batch({ snapshot: snapshotAt(5) }));
    await storage.close();
    const stored = (await withRecords(identity, 'snapshot', (all) => all.get('snapshot'))) as StoredSnapshot;
    await withRecords(identity, 'snapshot', (all) => all.put(damaged(stored), 'snapshot'));
    const again = await open(identity);
    await expect(again.load()).rejects.toMatchObject({
      kind: 'corrupt',
      message: expect.stringContaining('its snapshot cannot be decoded') as string,
    });
    await again.close();
  });

  it.each([
    ['the snapshot of a compacted log is missing', 'snapshot', 'snapshot'],
    ['the first entry after the snapshot is missing', 'log', IDBKeyRange.upperBound(7)],
    ['the log ends before the snapshot does', 'log', IDBKeyRange.lowerBound(7)],
  ])('reports corruption if %s', async (_, name, key) => {
    const identity = newIdentity();
    const storage = await open(identity);
    await storage.load();
    for (const from of [1, 4, 7, 10]) await storage.write(batch({ entries: entries(from, from + 2) }));
    await storage.write(batch({ snapshot: snapshotAt(8), compactTo: 3 }));
    await storage.close();
    await withRecords(identity, name, (records) => records.delete(key));
    const again = await open(identity);
    await expect(again.load()).rejects.toMatchObject({ kind: 'corrupt' });
    await again.close();
  });

  it('rolls back all of an aborted batch that installs a snapshot', async () => {
    const identity = newIdentity();
    const storage = await open(identity);
    await storage.load();
    await storage.write(batch({ entries: entries(1, 3) }));
    onPut((store, put) => {
      const request = put();
      if (store.name === 'snapshot') store.transaction.abort();
      return request;
    });
    const install = batch({ truncateFrom: 1, snapshot: snapshotAt(9), entries: entries(10, 11) });
    await expect(storage.write(install)).rejects.toMatchObject({ kind: 'lost' });
    await storage.close();
    vi.restoreAllMocks();
    const again = await open(identity);
    expect(await again.load()).toEqual({ hardState: null, snapshot: null, entries: entries(1, 3) });
    await again.close();
  });

  it('keeps a bounded number of log records, however long the log grows', async () => {
    const identity = newIdentity();
    const storage = await open(identity);
    await storage.load();
    const total = 500;
    const every = 50;
    const retained = 10;
    const counts: number[] = [];
    for (let index = 1; index <= total; index += 1) {
      const isDue = index % every === 0;
      const compaction = isDue ? { snapshot: snapshotAt(index), compactTo: index - retained } : {};
      // Nobody waits for each: the core writes as fast as that too.
      const write = storage.write(batch({ entries: [command(index, 1)], ...compaction }));
      if (!isDue) continue;
      await write;
      counts.push(await withRuns(identity, (runs) => runs.count()));
    }
    expect(counts).toEqual(Array<number>(total / every).fill(retained));
    await storage.close();
    const again = await open(identity);
    const state = await again.load();
    expect(state).toEqual({
      hardState: null,
      snapshot: snapshotAt(total),
      entries: entries(total - retained + 1, total),
    });
    await again.write(batch({ snapshot: snapshotAt(total), compactTo: total }));
    await again.close();
    expect(await withRuns(identity, (runs) => runs.count())).toBe(0);
    expect(await withRecords(identity, 'snapshot', (all) => all.count())).toBe(1);
  });

  it('rejects a database that version 1 has written, and leaves it as it is', async () => {
    const identity = newIdentity();
    const db = await openDB(databaseName(identity), 1, {
      upgrade(created) {
        for (const name of ['identity', 'state', 'log']) created.createObjectStore(name);
      },
    });
    await db.put('identity', { ...identity, createdAt: 0 }, 'identity');
    db.close();
    await expect(openIndexedDbStorage(identity, unexpected, true)).rejects.toMatchObject({
      kind: 'older-version',
      message:
        'This tab’s storage was written by an earlier version of tabraft, which this one cannot read. Wipe the storage to rejoin as a new member.',
    });
    const after = await openDB(databaseName(identity), 1);
    expect([...after.objectStoreNames]).toEqual(['identity', 'log', 'state']);
    expect(await after.get('identity', 'identity')).toMatchObject(identity);
    after.close();
    await deleteStoredMember(identity);
    const anew = await open(identity);
    expect(await anew.load()).toEqual({ hardState: null, snapshot: null, entries: [] });
    await anew.close();
  });

  it('opens a database from release 0.0.1, and accepts new writes', async () => {
    await restoreDatabase(firstDatabase);
    const storage = await openIndexedDbStorage(FIXTURE_MEMBERS['0.0.1'], unexpected, true);
    expect(await stateOf(storage)).toEqual(WRITTEN);
    await storage.write(batch({ entries: entries(17, 17, 2) }));
    await storage.close();
    const again = await openIndexedDbStorage(FIXTURE_MEMBERS['0.0.1'], unexpected, true);
    expect((await again.load()).entries.at(-1)?.index).toBe(17);
    await again.close();
  });

  it('keeps the registers of release 0.0.1 beside newer ones, and hides those from older releases', async () => {
    const identity = FIXTURE_MEMBERS['0.0.1'];
    await deleteStoredMember(identity);
    await restoreDatabase(firstDatabase);
    const reopen = () => openIndexedDbStorage(identity, unexpected, true);
    const old = await reopen();
    const [first] = (await old.loadRegisters()).registers as [Register];
    await old.close();
    const written = [
      { ...first, key: 'new' },
      { ...first, value: 'replaced' },
    ];
    for (const register of written) {
      const storage = await reopen();
      await storage.load();
      const { registers } = await storage.loadRegisters();
      await storage.write(batch({ registers: [register] }));
      await storage.close();
      const again = await reopen();
      const others = registers.filter(({ key }) => key !== register.key);
      expect(new Set((await again.loadRegisters()).registers)).toEqual(new Set([...others, register]));
      await again.close();
    }
    await expect(openDB(databaseName(identity), DATABASE_VERSION)).rejects.toMatchObject({
      name: 'VersionError',
    });
    await deleteStoredMember(identity);
  });

  it('stores a batch of registers in one record, and notices a changed bit in it', async () => {
    const identity = newIdentity();
    const storage = await open(identity);
    await storage.load();
    const tag = { counter: 1, writer: 'W'.repeat(16) as MemberId, operation: 2 };
    await storage.write(batch({ registers: ['a', 'b'].map((key) => ({ key, tag, value: 'v' })) }));
    await storage.close();
    const db = await openDB(databaseName(identity));
    const held = [1, 16, ...Array<number>(16).fill(87), 2, 1, 1, 118];
    const bytes = Uint8Array.of(2, 1, 97, ...held, 1, 98, ...held);
    expect(await db.getAll('registers')).toEqual([{ bytes, checksum: crc32(bytes) }]);
    await db.put('registers', { bytes: bytes.with(-1, 119), checksum: crc32(bytes) }, 1);
    db.close();
    const damaged = await openIndexedDbStorage(identity, unexpected, true);
    await expect(damaged.loadRegisters()).rejects.toMatchObject({ kind: 'corrupt' });
    await damaged.close();
  });

  it('stores its first register right after it has read a chunk', async () => {
    const storage = await open(newIdentity());
    await storage.load();
    await storage.staging?.stage(5, 0, Uint8Array.of(1, 2, 3));
    const tag = { counter: 1, writer: 'W'.repeat(16) as MemberId, operation: 2 };
    const registers = [{ key: 'a', tag, value: 'v' }];
    const [chunk] = await Promise.all([storage.staging?.read(5, 0, 3), storage.write(batch({ registers }))]);
    expect(chunk).toEqual(Uint8Array.of(1, 2, 3));
    expect((await storage.loadRegisters()).registers).toEqual(registers);
    await storage.close();
  });

  it('rejects a register that does not parse', async () => {
    const identity = newIdentity();
    await (await open(identity)).close();
    const db = await openDB(databaseName(identity), DATABASE_VERSION);
    await db.put('registers', new Uint8Array([1, 2, 3]), 'key');
    db.close();
    const storage = await open(identity);
    await expect(storage.loadRegisters()).rejects.toMatchObject({ kind: 'corrupt' });
    await storage.close();
  });

  it('rejects another member’s database', async () => {
    const identity = newIdentity();
    const db = await openDB(databaseName(identity), DATABASE_VERSION, {
      upgrade(created) {
        for (const name of ['identity', 'state', 'snapshot', 'log']) created.createObjectStore(name);
      },
    });
    await db.put('identity', { ...newIdentity(), createdAt: 0 }, 'identity');
    db.close();
    await expect(open(identity)).rejects.toMatchObject({ kind: 'corrupt' });
  });

  it('lists the members of one cluster, and omits deleted ones', async () => {
    const clusterId = 'another-cluster-';
    const [first, second] = ['member-first0000', 'member-second000'].map((memberId) => ({
      clusterId,
      memberId,
    }));
    if (first === undefined || second === undefined) throw new Error('two identities');
    for (const identity of [first, second]) await (await open(identity)).close();
    expect((await listStoredMembers(clusterId)).sort()).toEqual(['member-first0000', 'member-second000']);
    await deleteStoredMember(first);
    expect(await listStoredMembers(clusterId)).toEqual(['member-second000']);
  });
});

describe('a chunked snapshot', () => {
  const chunk = (letter: string): Uint8Array<ArrayBuffer> => new Uint8Array(1000).fill(letter.charCodeAt(0));

  /** Stages a chunk for each letter. Returns the whole snapshot. */
  async function stage({ staging }: Storage, index: number, letters: string): Promise<RaftSnapshot> {
    const chunks = Array.from(letters, chunk);
    const bytes = chunks.length * 1000;
    let offset = 0;
    for (const each of chunks) {
      expect(await staging?.stage(index, offset, each)).toBe(crc32(each));
      offset += each.length;
    }
    const data = concatenate(chunks, bytes);
    const { metadata } = snapshotAt(index);
    return { metadata: { ...metadata, bytes, checksum: crc32(data) }, data };
  }

  /** Everything that is stored, with the snapshot's data. */
  async function load(storage: Storage): Promise<StoredState> {
    const { snapshot, ...rest } = await storage.load();
    if (snapshot?.data !== null) return { snapshot, ...rest };
    const { metadata } = snapshot;
    const parts: Uint8Array[] = [];
    // Parts that end anywhere, and one that goes beyond the end.
    for (let at = 0; at < metadata.bytes; at += 1700)
      parts.push((await storage.staging?.read(metadata.index, at, 1700)) ?? new Uint8Array());
    return { ...rest, snapshot: { metadata, data: concatenate(parts) } };
  }

  const named = ({ metadata }: RaftSnapshot): Partial<WriteBatch> => ({ snapshot: { metadata, data: null } });

  /** A closed database with the snapshot `abca` at 4, and what to expect of it. */
  async function stored(): Promise<{ identity: StoreIdentity; snapshot: RaftSnapshot }> {
    const identity = newIdentity();
    const storage = await open(identity);
    await storage.load();
    await storage.write(batch({ entries: entries(1, 9) }));
    const snapshot = await stage(storage, 4, 'abca');
    await storage.write(batch(named(snapshot)));
    expect((await load(storage)).snapshot).toEqual(snapshot);
    await storage.close();
    return { identity, snapshot };
  }

  /** A replica of another history, whose snapshot has three chunks. */
  function otherHistory(index: number): WriteBatch {
    const snapshot = snapshotAt(
      index,
      2,
      ['x', 'y', 'z'].map((letter) => letter.repeat(CHUNK_BYTES)).join(''),
    );
    return batch({ replacesHistory: true, truncateFrom: 1, snapshot });
  }

  it.each([3, 4, 5])(
    'is replaced by another history’s snapshot at index %i, leaving no old chunks',
    async (index) => {
      const { identity } = await stored();
      const storage = await open(identity);
      await storage.load();
      await storage.write(otherHistory(index));
      await storage.close();
      const again = await open(identity);
      const { snapshot } = await load(again);
      expect(crc32(snapshot?.data ?? new Uint8Array())).toBe(otherHistory(index).snapshot?.metadata.checksum);
      await again.close();
      expect(await withRecords(identity, 'pieces', (all) => all.count())).toBe(3);
    },
  );

  it.each([3, 4, 5])(
    'stays intact if another history’s snapshot at index %i exceeds the quota',
    async (index) => {
      const { identity, snapshot } = await stored();
      const storage = await open(identity);
      await storage.load();
      onPut((store, put) => {
        if (store.name === 'snapshot') throw new DOMException('full', 'QuotaExceededError');
        return put();
      });
      await expect(storage.write(otherHistory(index))).rejects.toMatchObject({ kind: 'quota' });
      vi.restoreAllMocks();
      await storage.close();
      const again = await open(identity);
      expect(await load(again)).toMatchObject({ snapshot, entries: entries(1, 9) });
      await again.close();
      expect(await withRecords(identity, 'pieces', (all) => all.count())).toBe(3);
    },
  );

  it('can have several chunks stored in one turn, and read back unchanged', async () => {
    const storage = await open(newIdentity());
    await storage.load();
    await stage(storage, 4, 'a');
    const chunks = Array.from('bac', chunk);
    const staged = storage.staging?.stageAll?.(4, 1000, chunks);
    const read = storage.staging?.readChunks?.(4, 1500, 1600);
    expect(await staged).toEqual(chunks.map((each) => crc32(each)));
    expect(await read).toEqual([chunk('b').subarray(500), chunk('a'), chunk('c')]);
    await storage.close();
  });

  it('is deleted by one write, even if deleting its chunks takes several tasks', async () => {
    const { identity } = await stored();
    const storage = await open(identity);
    await storage.load();
    const letters = String.fromCharCode(...Array.from({ length: 150 }, (_, at) => at));
    await storage.write(batch(named(await stage(storage, 6, letters))));
    const last = await stage(storage, 8, 'ab');
    await storage.write(batch(named(last)));
    expect((await load(storage)).snapshot).toEqual(last);
    await storage.close();
    expect(await withRecords(identity, 'pieces', (all) => all.count())).toBe(2);
  });

  it('lets other tasks run while it skips chunks that are already stored', async () => {
    const storage = await open(newIdentity());
    await storage.load();
    await stage(storage, 4, 'a');
    let tasks = 0;
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => {
      tasks += 1;
      port2.postMessage(null);
    };
    port2.postMessage(null);
    await stage(storage, 7, 'a'.repeat(50));
    port1.close();
    expect(tasks).toBeGreaterThanOrEqual(50);
    await storage.close();
  });

  it('takes effect once a write references it, and stores identical chunks once', async () => {
    const { identity, snapshot } = await stored();
    const storage = await open(identity);
    expect(await load(storage)).toEqual({ hardState: null, snapshot, entries: entries(1, 9) });
    const put = vi.spyOn(IDBObjectStore.prototype, 'put');
    const next = await stage(storage, 7, 'abda');
    expect(put).toHaveBeenCalledTimes(1);
    vi.restoreAllMocks();
    expect((await load(storage)).snapshot).toEqual(snapshot);
    await storage.write(batch(named(next)));
    await storage.close();
    const again = await open(identity);
    expect((await load(again)).snapshot).toEqual(next);
    await again.close();
    expect(await withRecords(identity, 'pieces', (all) => all.count())).toBe(3);
  });

  it('survives if the storage closes while saving the next one, whose unused chunks are deleted later', async () => {
    const { identity, snapshot } = await stored();
    const storage = await open(identity);
    await storage.load();
    await stage(storage, 7, 'xyz');
    await storage.close();
    const again = await open(identity);
    expect((await load(again)).snapshot).toEqual(snapshot);
    const next = await stage(again, 8, 'ya');
    await again.write(batch(named(next)));
    expect((await load(again)).snapshot).toEqual(next);
    await again.close();
    expect(await withRecords(identity, 'pieces', (all) => all.count())).toBe(2);
  });

  it('that is still being saved survives a write that references an earlier snapshot', async () => {
    const { identity } = await stored();
    const storage = await open(identity);
    await storage.load();
    const first = await stage(storage, 6, 'ab');
    const second = await stage(storage, 8, 'dab');
    await storage.write(batch(named(first)));
    expect((await load(storage)).snapshot).toEqual(first);
    await storage.write(batch(named(second)));
    expect((await load(storage)).snapshot).toEqual(second);
    await storage.close();
  });

  it('stays readable while it is sent to a member, even after another snapshot replaces it', async () => {
    const { identity, snapshot } = await stored();
    const storage = await open(identity);
    await storage.load();
    const next = await stage(storage, 7, 'xay');
    await storage.write(batch({ ...named(next), inTransfer: [4] }));
    expect(await storage.staging?.read(4, 500, 9000)).toEqual(snapshot.data.subarray(500));
    const last = await stage(storage, 9, 'xy');
    await storage.write(batch(named(last)));
    expect(await storage.staging?.read(4, 500, 9000)).toBeNull();
    expect((await load(storage)).snapshot).toEqual(last);
    await storage.close();
    expect(await withRecords(identity, 'pieces', (all) => all.count())).toBe(2);
  });

  it('is also used to store a large snapshot received from another member', async () => {
    const identity = newIdentity();
    const storage = await open(identity);
    await storage.load();
    const large = snapshotAt(20, 7, 'x'.repeat(600_000));
    await storage.write(batch({ truncateFrom: 1, snapshot: large }));
    await storage.close();
    const again = await open(identity);
    const found = (await load(again)).snapshot;
    expect([found?.metadata, crc32(found?.data ?? new Uint8Array())]).toEqual([
      large.metadata,
      large.metadata.checksum,
    ]);
    await again.write(batch({ snapshot: snapshotAt(20, 7) }));
    expect((await load(again)).snapshot).toEqual(snapshotAt(20, 7));
    await again.close();
    expect(await withRecords(identity, 'pieces', (all) => all.count())).toBe(0);
  });

  it.each([
    ['missing', (all: IDBObjectStore) => all.delete(2)],
    ['damaged', (all: IDBObjectStore) => all.put(chunk('x'), 2)],
  ])('is rejected if it has a %s chunk', async (what, damage) => {
    const { identity } = await stored();
    await withRecords(identity, 'pieces', damage as (all: IDBObjectStore) => IDBRequest<unknown>);
    const storage = await open(identity);
    await expect(load(storage)).rejects.toMatchObject({
      kind: 'corrupt',
      message: expect.stringContaining(`a piece of its snapshot is ${what}`) as string,
    });
    await storage.close();
  });

  it('is kept if a chunk of the next snapshot exceeds the quota, and the storage keeps working', async () => {
    const { identity, snapshot } = await stored();
    const storage = await open(identity);
    await storage.load();
    vi.spyOn(IDBObjectStore.prototype, 'put').mockImplementation(() => {
      throw new DOMException('full', 'QuotaExceededError');
    });
    expect(await storage.staging?.stage(7, 0, chunk('x'))).toBeNull();
    vi.restoreAllMocks();
    await storage.write(batch({ entries: entries(10, 10) }));
    expect(await load(storage)).toEqual({ hardState: null, snapshot, entries: entries(1, 10) });
    await storage.close();
  });

  it('leaves no chunks behind if it exceeds the quota', async () => {
    const { identity, snapshot } = await stored();
    const storage = await open(identity);
    await storage.load();
    const countChunks = async (): Promise<number> => {
      const db = await result(indexedDB.open(databaseName(identity)));
      return result(db.transaction('pieces').objectStore('pieces').count()).finally(() => db.close());
    };
    const before = await countChunks();
    await storage.staging?.stage(7, 0, chunk('x'));
    expect(await countChunks()).toBe(before + 1);
    vi.spyOn(IDBObjectStore.prototype, 'put').mockImplementation(() => {
      throw new DOMException('full', 'QuotaExceededError');
    });
    expect(await storage.staging?.stage(7, chunk('x').length, chunk('y'))).toBeNull();
    vi.restoreAllMocks();
    expect(await countChunks()).toBe(before);
    expect(await load(storage)).toMatchObject({ snapshot });
    await storage.close();
  });

  it('raises the version of a release 0.0.1 database, which opening alone leaves unchanged', async () => {
    const identity = FIXTURE_MEMBERS['0.0.1'];
    await deleteStoredMember(identity);
    await restoreDatabase(firstDatabase);
    const storage = await openIndexedDbStorage(identity, unexpected, true);
    const { entries: log } = await storage.load();
    const last = log.at(-1)?.index ?? 0;
    const version = async (): Promise<number> =>
      (await indexedDB.databases()).find(({ name }) => name === databaseName(identity))?.version ?? 0;
    expect(await version()).toBe(3);
    const large = await stage(storage, last, 'abc');
    await storage.write(batch(named(large)));
    await storage.close();
    expect(await version()).toBe(DATABASE_VERSION);
    const again = await open(identity);
    expect(await load(again)).toMatchObject({ snapshot: large, entries: log });
    await again.close();
  });
});

describe('the disk space reserve', () => {
  afterEach(async () => {
    vi.restoreAllMocks();
    // The nodes of later tests must not take the browser for full.
    await result(indexedDB.deleteDatabase('tabraft-reserve'));
  });

  async function keptBytes(): Promise<number> {
    const db = await result(indexedDB.open('tabraft-reserve'));
    const records = db.transaction('reserve').objectStore('reserve');
    const parts = (await result(records.getAll())) as Uint8Array[];
    db.close();
    return parts.reduce((sum, { length }) => sum + length, 0);
  }

  it('grows in small chunks, and stays unchanged if they exceed the quota', async () => {
    await releaseReserve();
    const mebibyte = 1024 * 1024;
    expect(await fillReserve(1.5 * mebibyte)).toBe(true);
    const sizes: number[] = [];
    onPut((store, put) => {
      if (store.name === 'reserve') sizes.push(1);
      if (sizes.length > 2) throw new DOMException('full', 'QuotaExceededError');
      return put();
    });
    expect(await fillReserve(6 * mebibyte)).toBe(false);
    vi.restoreAllMocks();
    expect([await reserveBytes(), await keptBytes()]).toEqual([1.5 * mebibyte, 1.5 * mebibyte]);
    expect(await fillReserve(3 * mebibyte)).toBe(true);
    expect([await reserveBytes(), await keptBytes()]).toEqual([3 * mebibyte, 3 * mebibyte]);
    expect(await isReserveSpent()).toBe(false);
  });

  it('has each chunk written once, even if several tabs fill it concurrently', async () => {
    const mebibyte = 1024 * 1024;
    let parts = 0;
    onPut((store, put) => {
      if (store.name === 'reserve') parts += 1;
      return put();
    });
    expect(await Promise.all([1, 2, 3].map(() => fillReserve(mebibyte)))).toEqual([true, true, true]);
    expect([parts, await reserveBytes(), await keptBytes()]).toEqual([4, mebibyte, mebibyte]);
  });

  it('keeps one tab’s full chunk instead of replacing it with another tab’s shorter last chunk', async () => {
    const mebibyte = 1024 * 1024;
    await Promise.all([fillReserve(1000), fillReserve(mebibyte)]);
    expect(await keptBytes()).toBe(mebibyte + 1000);
  });
});
