import { openDB, type IDBPDatabase } from 'idb';
import type { Entry } from './entries.ts';

/**
 * The log of a check, which all lab pages of a browser profile share. A page appends a call before it makes it, and the
 * result before it returns it. The order of the entries is therefore a valid real-time order, without any clock.
 */
export interface Journal {
  /** Lists this page in `pages` until it unloads, and then calls `onChange` whenever another page calls `announce`. */
  enter(page: string, onChange: () => void): Promise<void>;
  pages(): Promise<string[]>;
  announce(): void;
  /** The id of the running check, or null. */
  current(): Promise<string | null>;
  /** Replaces all entries with `begun`. Resolves with false, and changes nothing, if a check is running. */
  begin(begun: Entry): Promise<boolean>;
  /** Appends all of the entries or none. */
  append(entries: readonly Entry[]): Promise<void>;
  read(): Promise<Entry[]>;
  /** Removes and returns all entries in one step, which ends the check. */
  take(): Promise<Entry[]>;
}

/** The name of the database and of the channel. */
const NAME = 'tabraft.check';
const LOCK_PREFIX = `${NAME}/`;
const STORE = 'entries';
const FIRST = (): IDBKeyRange => IDBKeyRange.lowerBound(0);

/** A row costs more CPU time than a call, so a batch of entries shares one. */
type Row = Entry & { readonly batch?: readonly Entry[] };
type Database = IDBPDatabase<{ [STORE]: { key: number; value: Row } }>;

/** The row's own kind makes a page of 2.0.0 that opens during the check refuse a verdict, instead of missing the batch. */
function asOneRow(entries: readonly Entry[]): readonly Row[] {
  const last = entries.at(-1);
  if (last === undefined || entries.length === 1) return entries;
  return [{ kind: 'unrecorded-write', check: last.check, page: last.page, atMs: last.atMs, batch: entries }];
}

const entriesIn = (row: Row): readonly Entry[] => row.batch ?? [row];

async function locksOfPages(): Promise<Required<LockInfo>[]> {
  const { held = [] } = await navigator.locks.query();
  return held.filter((lock): lock is Required<LockInfo> => lock.name?.startsWith(LOCK_PREFIX) === true);
}

export class BrowserJournal implements Journal {
  readonly #channel = new BroadcastChannel(NAME);
  #database: Promise<Database> | null = null;
  /** As of the last `current`. A page of 2.0.0 cannot read batches, and differs in that its lock is exclusive. */
  #allReadBatches = false;

  enter(page: string, onChange: () => void): Promise<void> {
    this.#channel.onmessage = onChange;
    return new Promise((resolve, reject) => {
      const hold = (): Promise<unknown> => {
        resolve();
        return new Promise((release) => addEventListener('pagehide', release));
      };
      navigator.locks.request(LOCK_PREFIX + page, { mode: 'shared' }, hold).catch(reject);
    });
  }

  async pages(): Promise<string[]> {
    return (await locksOfPages()).map(({ name }) => name.slice(LOCK_PREFIX.length));
  }

  announce(): void {
    this.#channel.postMessage(null);
  }

  async current(): Promise<string | null> {
    // Opening would create the database in every browser that visits the lab.
    if (!(await indexedDB.databases()).some(({ name }) => name === NAME)) return null;
    this.#allReadBatches = (await locksOfPages()).every(({ mode }) => mode === 'shared');
    const first = await (await this.#open()).get(STORE, FIRST());
    return first?.kind === 'begun' ? first.check : null;
  }

  async begin(begun: Entry): Promise<boolean> {
    const { store, done } = (await this.#open()).transaction(STORE, 'readwrite');
    const replace = async (): Promise<boolean> => {
      if ((await store.get(FIRST()))?.kind === 'begun') return false;
      await Promise.all([store.clear(), store.add(begun)]);
      return true;
    };
    return (await Promise.all([replace(), done]))[0];
  }

  async append(entries: readonly Entry[]): Promise<void> {
    const transaction = (await this.#open()).transaction(STORE, 'readwrite');
    const rows = this.#allReadBatches ? asOneRow(entries) : entries;
    const adding = rows.map((row) => transaction.store.add(row));
    // Commit at once, so that a page that freezes or unloads now neither blocks the others nor loses entries.
    transaction.commit();
    await Promise.all([...adding, transaction.done]);
  }

  async read(): Promise<Entry[]> {
    return (await (await this.#open()).getAll(STORE)).flatMap(entriesIn);
  }

  async take(): Promise<Entry[]> {
    const { store, done } = (await this.#open()).transaction(STORE, 'readwrite');
    return (await Promise.all([store.getAll(), store.clear(), done]))[0].flatMap(entriesIn);
  }

  #open(): Promise<Database> {
    const forget = (): void => {
      this.#database = null;
    };
    if (this.#database !== null) return this.#database;
    const opening: Promise<Database> = openDB(NAME, 1, {
      upgrade: (created) => void created.createObjectStore(STORE, { autoIncrement: true }),
      blocking: () => void opening.then((database) => database.close()).finally(forget),
      terminated: forget,
    });
    opening.catch(forget);
    this.#database = opening;
    return opening;
  }
}
