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
  append(entry: Entry): Promise<void>;
  read(): Promise<Entry[]>;
  /** Removes and returns all entries in one step, which ends the check. */
  take(): Promise<Entry[]>;
}

/** The name of the database and of the channel. */
const NAME = 'tabraft.check';
const LOCK_PREFIX = `${NAME}/`;
const STORE = 'entries';
const FIRST = (): IDBKeyRange => IDBKeyRange.lowerBound(0);

type Database = IDBPDatabase<{ [STORE]: { key: number; value: Entry } }>;

export class BrowserJournal implements Journal {
  readonly #channel = new BroadcastChannel(NAME);
  #database: Promise<Database> | null = null;

  enter(page: string, onChange: () => void): Promise<void> {
    this.#channel.onmessage = onChange;
    return new Promise((resolve, reject) => {
      const hold = (): Promise<unknown> => {
        resolve();
        return new Promise((release) => addEventListener('pagehide', release));
      };
      navigator.locks.request(LOCK_PREFIX + page, hold).catch(reject);
    });
  }

  async pages(): Promise<string[]> {
    const { held = [] } = await navigator.locks.query();
    return held.flatMap(({ name }) => (name?.startsWith(LOCK_PREFIX) ? name.slice(LOCK_PREFIX.length) : []));
  }

  announce(): void {
    this.#channel.postMessage(null);
  }

  async current(): Promise<string | null> {
    // Opening would create the database in every browser that visits the lab.
    if (!(await indexedDB.databases()).some(({ name }) => name === NAME)) return null;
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

  async append(entry: Entry): Promise<void> {
    const transaction = (await this.#open()).transaction(STORE, 'readwrite');
    const adding = transaction.store.add(entry);
    // Commit at once, so that a page that freezes or unloads now neither blocks the others nor loses the entry.
    transaction.commit();
    await Promise.all([adding, transaction.done]);
  }

  async read(): Promise<Entry[]> {
    return (await this.#open()).getAll(STORE);
  }

  async take(): Promise<Entry[]> {
    const { store, done } = (await this.#open()).transaction(STORE, 'readwrite');
    return (await Promise.all([store.getAll(), store.clear(), done]))[0];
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
