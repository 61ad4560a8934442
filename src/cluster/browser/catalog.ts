import { openDB, type DBSchema, type IDBPDatabase } from 'idb';
import type { Catalog } from '../platform.ts';

interface Known {
  readonly secret: string;
  readonly openedAt: number;
  /** The secret of the cluster that was started anew from this one. */
  readonly successor?: string;
}

interface CatalogSchema extends DBSchema {
  clusters: { key: string; value: Known };
}

const VERSION = 1;

/**
 * The clusters of one app that this browser knows. Their members have databases of their own. The lab has the catalogue
 * without a name, as it had before there were apps.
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
      await put(db, secret, { successor });
      await put(db, successor);
    });
  }

  async follow(secret: string): Promise<string> {
    const clusters = await this.#with((db) => db.getAll('clusters'));
    const successors = new Map(clusters.map((known) => [known.secret, known.successor]));
    let last = secret;
    for (let next = successors.get(last); next !== undefined; next = successors.get(last)) {
      successors.delete(last);
      last = next;
    }
    return last;
  }

  async forget(secret: string): Promise<void> {
    await this.#with((db) => db.delete('clusters', secret));
  }

  async withMostRecent<T>(open: (secret: string | null) => Promise<T>): Promise<T> {
    return navigator.locks.request(this.#lock, async () => open(await this.#mostRecent()));
  }

  async #mostRecent(): Promise<string | null> {
    const all = await this.#with((db) => db.getAll('clusters'));
    const clusters = all.filter(({ successor }) => successor === undefined);
    clusters.sort((a, b) => b.openedAt - a.openedAt);
    return clusters[0]?.secret ?? null;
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
  more: Partial<Known> = {},
): Promise<void> {
  const transaction = db.transaction('clusters', 'readwrite', { durability: 'strict' });
  const known = await transaction.store.get(secret);
  await transaction.store.put({ ...known, secret, openedAt: Date.now(), ...more });
  await transaction.done;
}
