import { openDB, type DBSchema, type IDBPDatabase } from 'idb';
import type { Catalog, CatalogEntry } from '../supervisor/platform.ts';

interface CatalogSchema extends DBSchema {
  clusters: { key: string; value: CatalogEntry };
}

const VERSION = 1;

/**
 * The clusters of one app that this browser knows. Their members have databases of their own. The lab uses the
 * catalogue without a name.
 */
export class ClusterCatalog implements Catalog {
  readonly #database: string;
  readonly #lock: string;

  constructor(app: string | null) {
    this.#database = app === null ? 'tabraft' : `tabraft-app/${app}`;
    this.#lock = app === null ? 'tabraft/catalog' : `tabraft/catalog/${app}`;
  }

  async remember(secret: string): Promise<void> {
    await this.#with((db) => put(db, secret));
  }

  /** On a full disk the cluster stays known, but does not become the most recent one. */
  async rememberKnown(secret: string): Promise<void> {
    await this.#with(async (db) => {
      if ((await db.get('clusters', secret)) === undefined) return;
      await put(db, secret).catch((error: unknown) => {
        if (!(error instanceof DOMException && error.name === 'QuotaExceededError')) throw error;
      });
    });
  }

  async redirect(secret: string, successor: string): Promise<void> {
    await this.#with(async (db) => {
      await put(db, secret, { successor, isWhole: true });
      await put(db, successor);
    });
  }

  async undoRedirect(secret: string): Promise<void> {
    await this.#with(async (db) => {
      const transaction = db.transaction('clusters', 'readwrite', { durability: 'strict' });
      const known = await transaction.store.get(secret);
      if (known?.successor !== undefined) await transaction.store.put({ secret, openedAt: known.openedAt });
      await transaction.done;
    });
  }

  async list(): Promise<CatalogEntry[]> {
    return (await this.#with((db) => db.getAll('clusters'))).sort((a, b) => b.openedAt - a.openedAt);
  }

  async forget(secret: string): Promise<void> {
    await this.#with((db) => db.delete('clusters', secret));
  }

  async withMostRecent<T>(open: (secret: string | null) => Promise<T>): Promise<T> {
    return navigator.locks.request(this.#lock, async () => open(await this.#mostRecent()));
  }

  async #mostRecent(): Promise<string | null> {
    return (await this.list()).find(({ successor }) => successor === undefined)?.secret ?? null;
  }

  async #with<T>(use: (db: IDBPDatabase<CatalogSchema>) => Promise<T>): Promise<T> {
    const db = await openDB<CatalogSchema>(this.#database, VERSION, {
      upgrade: (created) => void created.createObjectStore('clusters', { keyPath: 'secret' }),
    });
    try {
      return await use(db);
    } finally {
      db.close();
    }
  }
}

async function put(
  db: IDBPDatabase<CatalogSchema>,
  secret: string,
  more: Partial<CatalogEntry> = {},
): Promise<void> {
  const transaction = db.transaction('clusters', 'readwrite', { durability: 'strict' });
  const known = await transaction.store.get(secret);
  await transaction.store.put({ ...known, secret, openedAt: Date.now(), ...more });
  await transaction.done;
}
