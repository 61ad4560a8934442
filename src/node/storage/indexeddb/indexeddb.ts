import { deleteDB, unwrap, wrap } from 'idb';
import { NO_REGISTERS, type Register, type StoredRegisters } from '../../../core/abd/register.ts';
import { encodeSnapshotMetadata } from '../../../core/raft/entry-codec.ts';
import type { LogEntry, HardState, HeldSnapshot } from '../../../core/raft/log-entry.ts';
import { hasDatabase, listDatabases } from '../databases.ts';
import { corrupt, databaseError, isTakenAway, noSpace } from '../errors.ts';
import { checkBatch, type LogExtent } from '../extent.ts';
import { stageWithSpace, writeWithSpace, type SpaceSources } from '../full-disk.ts';
import { DatabaseChunks, type ChunkDatabase } from './chunks.ts';
import type { Packs, PackWrite } from './packs.ts';
import { reclaimSpace } from './reclaim.ts';
import { checkRecord, runRecordOf, type RunRecord } from './records.ts';
import { loadPacks, putPacks } from './registers.ts';
import { repeatedRead } from './repeated-read.ts';
import {
  closeForUpgrade,
  databaseName,
  NAME_PREFIX,
  openDatabase,
  readIdentity,
  DATABASE_VERSION,
  PACKS_VERSION,
  type NodeDatabase,
  type NodeSchema,
  type Upgrade,
} from './member-database.ts';
import { digestOf, CHUNK_BYTES, stageInTurn, type StoredChunk } from '../chunks.ts';
import {
  NO_CHANGES,
  StorageError,
  type Storage,
  type StagingStorage,
  type StoredState,
  type FreeSpace,
  type StoreIdentity,
  type WriteBatch,
} from '../storage.ts';
import { decodeRun, decodeSnapshot, extentOf, hardStateOf } from '../stored.ts';
import { inShortTasks } from '../tasks.ts';

type StoreName = 'state' | 'snapshot' | 'pieces' | 'log' | 'replica' | 'registers';

const DELETIONS_AT_ONCE = 64;

/** The members of a cluster whose databases this browser holds. */
export async function listStoredMembers(clusterId: string): Promise<string[]> {
  const prefix = `${NAME_PREFIX}/${clusterId}/`;
  return (await listDatabases()).flatMap((name) =>
    name.startsWith(prefix) ? name.slice(prefix.length) : [],
  );
}

/** Whether `open()` finds the database of a member that has been stored before. */
export function hasStoredMember(identity: StoreIdentity): Promise<boolean> {
  return hasDatabase(databaseName(identity));
}

export async function deleteStoredMember(identity: StoreIdentity): Promise<void> {
  await deleteDB(databaseName(identity));
}

/**
 * Opens or creates a member's database. With `mustExist`, a missing database is an error, because a recreated member
 * would have forgotten its vote. `onLost` is called as soon as the browser closes or deletes the database, after which
 * all storage calls fail.
 */
export async function openIndexedDbStorage(
  identity: StoreIdentity,
  onLost: (error: StorageError) => void,
  mustExist = false,
  freeSpace: FreeSpace = () => Promise.resolve(),
): Promise<Storage> {
  let storage: IndexedDbStorage | null = null;
  const [db, upgrade] = await openDatabase(identity, mustExist, (error) => storage?.lose(error));
  storage = new IndexedDbStorage(db, onLost, freeSpace, upgrade);
  return storage;
}

class IndexedDbStorage implements Storage {
  /** The index ranges of the stored runs (groups of entries written together), in order. Set by `load` and `write`. */
  #runs: { readonly first: number; readonly last: number }[] = [];
  #extent: LogExtent = { snapshotIndex: 0, firstIndex: 1, lastIndex: 0 };
  #hardState: HardState | null = null;
  /** Null until the registers have been loaded. */
  #packs: Packs<Register> | null = null;
  #failure: StorageError | null = null;
  /** True if a call has run out of disk space, and no batch has been written since. */
  #lacksSpace = false;
  #rejectRunningCall: ((error: StorageError) => void) | null = null;
  #isLoaded = false;
  #lastCall: Promise<unknown> = Promise.resolve();
  readonly #chunks = new DatabaseChunks();
  readonly #space: SpaceSources = {
    freeSpace: () => this.freeSpace(),
    discard: (isChosen) => this.#chunks.discard(this.#chunkDatabase, isChosen),
    reclaim: () => this.#reclaimDeleted(),
  };

  constructor(
    private db: NodeDatabase,
    private readonly onLost: (error: StorageError) => void,
    private readonly freeSpace: FreeSpace,
    private readonly upgrade: Upgrade,
  ) {}

  readonly staging: StagingStorage = {
    stage: async (index, offset, chunk, isNeeded = false) => {
      const digest = await digestOf(chunk);
      return this.#inOrder(() =>
        stageWithSpace(index, isNeeded, this.#space, () =>
          this.#stage(index, offset, chunk, digest).catch(this.#nullIfFull),
        ),
      );
    },
    stageAll: (index, offset, chunks) =>
      this.#inOrder(() =>
        stageWithSpace(index, false, this.#space, () =>
          stageInTurn(offset, chunks, (...chunk) => this.#stage(index, ...chunk).catch(this.#nullIfFull)),
        ),
      ),
    read: (index, offset, length) =>
      this.#readInOrder(() => this.#chunks.readRange(this.#chunkDatabase, index, offset, length)),
    readChunks: (...range) => this.#readInOrder(() => this.#chunks.readChunks(this.#chunkDatabase, ...range)),
  };

  async load(): Promise<StoredState> {
    return this.#readInOrder(() => this.#load());
  }

  async loadRegisters(): Promise<StoredRegisters> {
    const { state, packs } = await this.#readInOrder(() => this.#loadRegisters());
    return { state, registers: packs.rows };
  }

  async write(batch: WriteBatch): Promise<void> {
    return this.#inOrder(() => writeWithSpace(batch, this.#space, (fitting) => this.#hasWritten(fitting)));
  }

  async reclaim(): Promise<void> {
    if (this.#failure === null) await this.#inOrder(() => this.#deleteCoveredRuns());
    await this.#reclaimDeleted();
  }

  async close(): Promise<void> {
    await this.#lastCall;
    this.#failure ??= new StorageError('lost', 'The storage was closed.');
    this.db.close();
  }

  lose(error: StorageError): void {
    // Close the connection even after an earlier failure, because it would block other tabs from deleting the database.
    this.db.close();
    if (this.#failure !== null) return;
    this.#failure = this.#explain(error);
    // Reject the running call here. Chromium never settles a transaction started just before it closed the database.
    if (isTakenAway(error)) this.#rejectRunningCall?.(error);
    this.onLost(this.#failure);
  }

  /**
   * Converts an unexplained close into a quota error if the last write ran out of space. On a full disk, Chromium
   * rejects a write and then closes the database without giving a reason. A close alone is no evidence, because Safari
   * closes databases for other reasons. Nor is a test write to OPFS, which can fail with `InvalidStateError` on a full
   * disk.
   */
  #explain(error: StorageError): StorageError {
    return this.#lacksSpace && isTakenAway(error) ? noSpace({ cause: error }) : error;
  }

  /** An error handler that records a quota error and returns null. It rethrows any other error. */
  readonly #nullIfFull = (error: unknown): null => {
    if (databaseError(error).kind !== 'quota') throw error;
    this.#lacksSpace = true;
    return null;
  };

  async #load(): Promise<StoredState> {
    const transaction = this.db.transaction(['state', 'log'], 'readonly');
    const [states, runs] = await Promise.all([
      transaction.objectStore('state').getAll('hardState'),
      transaction.objectStore('log').getAll(),
      transaction.done,
    ]);
    for (const state of states) checkRecord('state', state);
    const snapshot = await this.#loadSnapshot();
    const entries: LogEntry[] = [];
    await inShortTasks(runs, (run) => {
      checkRecord('log', run);
      for (const entry of decodeRun(run)) entries.push(entry);
    });
    this.#extent = extentOf(snapshot, entries);
    this.#runs = runs.map(({ first, last }) => ({ first, last }));
    this.#hardState = hardStateOf(states[0], runs);
    this.#isLoaded = true;
    return { hardState: this.#hardState, snapshot, entries };
  }

  /** Loads the snapshot. For a chunked snapshot, only the metadata is loaded. */
  async #loadSnapshot(): Promise<HeldSnapshot | null> {
    const hasChunks = this.db.version >= DATABASE_VERSION;
    const stores: StoreName[] = hasChunks ? ['snapshot', 'pieces'] : ['snapshot'];
    const transaction = this.db.transaction(stores, 'readonly');
    const [snapshots, ids] = await Promise.all([
      transaction.objectStore('snapshot').getAll('snapshot'),
      hasChunks ? transaction.objectStore('pieces').getAllKeys() : [],
      transaction.done,
    ]);
    for (const snapshot of snapshots) checkRecord('snapshot', snapshot);
    const [stored] = snapshots;
    if (stored !== undefined && 'pieces' in stored) return this.#chunks.load(stored, ids);
    this.#chunks.known.load(0, [], ids);
    return stored === undefined ? null : decodeSnapshot(stored);
  }

  async #loadRegisters(): Promise<Pick<StoredRegisters, 'state'> & { readonly packs: Packs<Register> }> {
    const transaction = this.db.transaction(['replica', 'registers'], 'readonly');
    const [states, keys, stored] = await Promise.all([
      transaction.objectStore('replica').getAll('replica'),
      transaction.objectStore('registers').getAllKeys(),
      transaction.objectStore('registers').getAll(),
      transaction.done,
    ]);
    for (const state of states) checkRecord('replica', state);
    this.#packs = loadPacks(keys, stored);
    return { state: states[0] ?? NO_REGISTERS.state, packs: this.#packs };
  }

  async #pack(registers: readonly Register[]): Promise<PackWrite<Register>> {
    await this.#upgradeTo(PACKS_VERSION);
    return (this.#packs ?? (await this.#read(() => this.#loadRegisters())).packs).plan(registers);
  }

  /**
   * Deletes the entries that the snapshot covers. They are normally kept for slow followers, but the next snapshot may
   * need the space.
   */
  async #deleteCoveredRuns(): Promise<void> {
    const { snapshotIndex } = this.#extent;
    const [oldest] = this.#runs;
    if (oldest !== undefined && oldest.last <= snapshotIndex)
      await this.#hasWritten({ ...NO_CHANGES, compactTo: snapshotIndex });
  }

  async #reclaimDeleted(): Promise<void> {
    await reclaimSpace(this.db, this.#extent.lastIndex).catch(this.#nullIfFull);
  }

  /** Tries to write the batch. Returns false, with nothing changed, if there is no space. */
  async #hasWritten(batch: WriteBatch): Promise<boolean> {
    const hardState = this.#hardState;
    // Save `#runs` so that a failed write can be rolled back. Compaction removes items in place, so it needs a copy. An
    // append is undone by restoring the length.
    const runs = batch.compactTo === null ? this.#runs : [...this.#runs];
    const { length } = runs;
    try {
      await this.#write(batch);
      this.#lacksSpace = false;
      return true;
    } catch (error) {
      this.#nullIfFull(error);
      this.#hardState = hardState;
      this.#runs = runs.slice(0, length);
      return false;
    }
  }

  async #write(given: WriteBatch): Promise<void> {
    if (!this.#isLoaded)
      throw new StorageError('contract', 'The store must be loaded before the first write.');
    if (given.replacesHistory === true) this.#chunks.known.beginHistory();
    const extent = checkBatch(given, this.#extent);
    const batch = await this.#inChunks(given);
    const { registers = [] } = batch;
    const packed = registers.length === 0 ? null : await this.#pack(registers);
    const state = this.#stateToPut(batch);
    const stores = storesOf(batch, state, this.db.version);
    if (stores.length === 0) return;
    const shortened = batch.truncateFrom === null ? null : await this.#shortenedRun(batch.truncateFrom);
    // Use the native IndexedDB API, because the promises that `idb` adds cost more than a small write itself.
    const transaction = unwrap(this.db).transaction(stores, 'readwrite', { durability: 'strict' });
    const done = ended(transaction);
    done.catch(() => undefined); // if something else fails first, that error is reported
    try {
      if (batch.truncateFrom !== null) this.#truncate(transaction, batch.truncateFrom, shortened);
      if (batch.snapshot !== null) await this.#removeChunks(transaction, batch.snapshot, batch.inTransfer);
      this.#put(transaction, batch, state);
      if (packed !== null) putPacks(transaction.objectStore('registers'), packed);
      if (batch.compactTo !== null) this.#compact(transaction, batch.compactTo);
      // Commit explicitly, so that the browser does not first check back for more requests.
      transaction.commit();
      await done;
      packed?.onCommitted();
      this.#extent = { ...extent, firstIndex: this.#runs[0]?.first ?? extent.snapshotIndex + 1 };
      if (batch.snapshot !== null)
        this.#chunks.known.replaced(
          batch.snapshot.metadata.index,
          this.#chunksOf(batch.snapshot),
          batch.inTransfer,
        );
    } catch (error) {
      // Prefer the transaction's error, because the errors of its requests do not say why it was aborted.
      const cause = transaction.error ?? error;
      abort(transaction);
      throw cause;
    }
  }

  /** Stages a large inline snapshot as chunks, and returns a batch that refers to those chunks instead of the data. */
  async #inChunks(batch: WriteBatch): Promise<WriteBatch> {
    if (batch.snapshot === null) return batch;
    const { metadata, data } = batch.snapshot;
    if (data === null || data.length <= CHUNK_BYTES) return batch;
    for (let offset = 0; offset < data.length; offset += CHUNK_BYTES) {
      const chunk = data.slice(offset, offset + CHUNK_BYTES);
      await this.#stage(metadata.index, offset, chunk, await digestOf(chunk));
    }
    return { ...batch, snapshot: { metadata, data: null } };
  }

  async #stage(
    index: number,
    offset: number,
    chunk: Uint8Array<ArrayBuffer>,
    digest: string,
  ): Promise<number> {
    await this.#upgradeTo(DATABASE_VERSION);
    return this.#chunks.stage(this.#chunkDatabase, index, offset, chunk, digest);
  }

  async #upgradeTo(version: number): Promise<void> {
    if (this.db.version >= version) return;
    await closeForUpgrade(this.db);
    this.db = await this.upgrade(version);
  }

  get #chunkDatabase(): ChunkDatabase {
    return this.db as unknown as ChunkDatabase;
  }

  #chunksOf({ metadata, data }: HeldSnapshot): readonly StoredChunk[] {
    return data === null ? this.#chunks.known.staged(metadata.index, metadata.bytes) : [];
  }

  /**
   * Returns the hard state to write to the `state` store, or null if no write is needed. If only the commit index has
   * changed, it is stored with the batch's new entries instead, which saves a request. A batch that deletes entries
   * always writes the hard state, because the deleted records may hold the newest commit index.
   */
  #stateToPut({ hardState, entries, truncateFrom, compactTo }: WriteBatch): HardState | null {
    const stored = this.#hardState;
    this.#hardState = hardState ?? stored;
    if (truncateFrom !== null || compactTo !== null) return this.#hardState;
    if (hardState === null || stored === null || entries.length === 0) return hardState;
    const isSameVote = hardState.term === stored.term && hardState.votedFor === stored.votedFor;
    return isSameVote && hardState.commitIndex >= stored.commitIndex ? null : hardState;
  }

  /**
   * Issues the batch's `put` requests. They are not awaited, because a failure aborts the transaction, which reports
   * it.
   */
  #put(
    transaction: IDBTransaction,
    { hardState, snapshot, entries, replica }: WriteBatch,
    state: HardState | null,
  ): void {
    const put = <S extends StoreName>(
      store: S,
      value: NodeSchema[S]['value'],
      key: NodeSchema[S]['key'],
    ): void => {
      transaction.objectStore(store).put(value, key);
    };
    const [first] = entries;
    const last = entries.at(-1);
    if (first !== undefined && last !== undefined) {
      const run = { first: first.index, last: last.index };
      const isCommitInRun = hardState !== null && state === null;
      const stored = {
        ...runRecordOf(run.first, entries),
        ...(isCommitInRun ? { commitIndex: hardState.commitIndex } : {}),
      };
      put('log', stored, run.first);
      this.#runs.push(run);
    }
    if (snapshot !== null) {
      const metadata = encodeSnapshotMetadata(snapshot.metadata);
      const { data } = snapshot;
      const chunks = this.#chunksOf(snapshot);
      put('snapshot', data === null ? { metadata, pieces: chunks } : { metadata, data }, 'snapshot');
    }
    if (replica !== undefined && replica !== null) put('replica', replica, 'replica');
    if (state !== null) put('state', state, 'hardState');
  }

  /** Deletes the chunks that the snapshot makes obsolete. There may be thousands, so it yields to other tasks. */
  async #removeChunks(
    transaction: IDBTransaction,
    snapshot: HeldSnapshot,
    inTransfer: WriteBatch['inTransfer'],
  ): Promise<void> {
    const obsolete = this.#chunks.known.obsolete(
      snapshot.metadata.index,
      this.#chunksOf(snapshot),
      inTransfer,
    );
    for (const [at, id] of obsolete.entries()) {
      const request = transaction.objectStore('pieces').delete(id);
      if ((at + 1) % DELETIONS_AT_ONCE === 0) await wrap(request);
    }
  }

  /** Deletes the runs that end at or before index `upTo`. A run that extends beyond it is kept whole. */
  #compact(transaction: IDBTransaction, upTo: number): void {
    const kept = this.#runs.findIndex((run) => run.last > upTo);
    const [first] = this.#runs.splice(0, kept < 0 ? this.#runs.length : kept).slice(-1);
    if (first === undefined) return;
    transaction.objectStore('log').delete(IDBKeyRange.upperBound(first.first));
  }

  /** If index `from` is in the middle of a run, returns that run without the entries from `from` on. */
  async #shortenedRun(from: number): Promise<RunRecord | null> {
    const cut = this.#runs.find((run) => run.first < from && run.last >= from);
    if (cut === undefined) return null;
    const stored = await this.#read(() => this.db.get('log', cut.first));
    if (stored === undefined) throw corrupt(`the run from entry ${cut.first} is missing`);
    checkRecord('log', stored);
    return runRecordOf(cut.first, decodeRun(stored).slice(0, from - cut.first));
  }

  /** Deletes all entries from index `from` on. `shortened` replaces the run that has entries on both sides of it. */
  #truncate(transaction: IDBTransaction, from: number, shortened: RunRecord | null): void {
    const log = transaction.objectStore('log');
    this.#runs = this.#runs.filter((run) => run.last < from);
    log.delete(IDBKeyRange.lowerBound(from));
    if (shortened === null) return;
    const { first, last } = shortened;
    log.put(shortened, first);
    this.#runs.push({ first, last });
  }

  #read<T>(read: () => Promise<T>): Promise<T> {
    return repeatedRead(read, () => readIdentity(this.db));
  }

  #readInOrder<T>(read: () => Promise<T>): Promise<T> {
    return this.#inOrder(() => this.#read(read));
  }

  /**
   * Serializes storage calls. They must not overlap, because loading sets `#runs`, and a truncation reads a record
   * before rewriting it.
   */
  async #inOrder<T>(call: () => Promise<T>): Promise<T> {
    const result = this.#lastCall.then(() => this.#guard(call));
    this.#lastCall = result.catch(() => undefined); // the caller gets the error through `result`
    return result;
  }

  /**
   * Runs `action` unless a call has failed before. Failures are permanent, because the stored log is then uncertain.
   */
  async #guard<T>(action: () => Promise<T>): Promise<T> {
    if (this.#failure !== null) throw this.#failure;
    try {
      return await new Promise<T>((resolve, reject) => {
        this.#rejectRunningCall = reject;
        action().then(resolve, reject);
      });
    } catch (error) {
      this.#failure ??= this.#explain(databaseError(error));
      throw this.#failure;
    } finally {
      this.#rejectRunningCall = null;
    }
  }
}

/** The stores that the batch changes. The transaction locks no others. */
function storesOf(batch: WriteBatch, state: HardState | null, version: number): StoreName[] {
  const { snapshot, replica, registers = [] } = batch;
  const changesLog = batch.entries.length > 0 || batch.truncateFrom !== null || batch.compactTo !== null;
  const stores: StoreName[] = [];
  if (changesLog) stores.push('log');
  if (state !== null) stores.push('state');
  if (snapshot !== null) stores.push('snapshot');
  if (snapshot !== null && version >= DATABASE_VERSION) stores.push('pieces');
  if (replica !== undefined && replica !== null) stores.push('replica');
  if (registers.length > 0) stores.push('registers');
  return stores;
}

/** Resolves once the whole transaction is durable. Rejects with the reason if it is aborted. */
async function ended(transaction: IDBTransaction): Promise<void> {
  return new Promise((resolve, reject) => {
    transaction.oncomplete = () => resolve();
    transaction.onabort = () =>
      reject(transaction.error ?? new DOMException('The transaction was aborted.', 'AbortError'));
  });
}

/** Aborts the transaction, which would otherwise commit automatically with only part of the batch. */
function abort(transaction: IDBTransaction): void {
  try {
    transaction.abort();
  } catch {
    // The browser has already aborted the transaction. The caller reports the original error.
  }
}
