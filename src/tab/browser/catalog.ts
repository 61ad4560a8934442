import {
  withOthersAway,
  withoutRedirect,
  type Catalog,
  type CatalogEntry,
  type ExaminedReplica,
} from '../supervisor/platform.ts';
import { withStore, type Store, type StoreAddress } from './database.ts';

/**
 * Stores the list of an app's clusters that this browser knows. The clusters' data is stored separately, per member.
 * The lab passes null for `app`.
 */
export class ClusterCatalog implements Catalog {
  readonly #address: StoreAddress;
  readonly #lock: string;

  constructor(app: string | null) {
    const database = app === null ? 'tabraft' : `tabraft-app/${app}`;
    this.#address = { database, store: 'clusters', keyPath: 'secret' };
    this.#lock = app === null ? 'tabraft/catalog' : `tabraft/catalog/${app}`;
  }

  async remember(secret: string): Promise<void> {
    await this.#write((store) => touch(store, secret));
  }

  /** Marks the cluster as the most recently used, if it is in the catalog. Does nothing on a full disk. */
  async rememberKnown(secret: string): Promise<void> {
    if ((await withStore(this.#address, 'readonly', (store) => entryIn(store, secret))) === undefined) return;
    const touchKnown = async (store: Store<'readwrite'>): Promise<void> => {
      // Check again in this transaction, so that the entry of a room that has just been deleted does not come back.
      if ((await entryIn(store, secret)) !== undefined) await touch(store, secret);
    };
    await this.#write(touchKnown).catch((error: unknown) => {
      if (!(error instanceof DOMException && error.name === 'QuotaExceededError')) throw error;
    });
  }

  async redirect(
    secret: string,
    successor: string,
    examined: readonly ExaminedReplica[] = [],
  ): Promise<void> {
    await this.#write(async (store) => {
      await touch(store, secret, { successor, isWhole: true, examined });
      await touch(store, successor);
    });
  }

  async undoRedirect(secret: string): Promise<void> {
    await this.#write(async (store) => {
      const known = await entryIn(store, secret);
      if (known?.successor !== undefined) await store.put(withoutRedirect(known));
    });
  }

  async setOthersAway(secret: string, areAway: boolean, index: number): Promise<void> {
    await this.#write(async (store) => {
      const known = await entryIn(store, secret);
      const changed = known && withOthersAway(known, areAway, index);
      if (changed) await store.put(changed);
    });
  }

  async list(): Promise<CatalogEntry[]> {
    const all: unknown = await withStore(this.#address, 'readonly', (store) => store.getAll());
    return (all as CatalogEntry[]).sort((a, b) => b.openedAt - a.openedAt);
  }

  async forget(secret: string): Promise<void> {
    await this.#write((store) => store.delete(secret));
  }

  async update(secret: string, change: Parameters<Catalog['update']>[1]): Promise<void> {
    await this.#write(async (store) => {
      const changed = change(await entryIn(store, secret));
      if (changed !== undefined) await store.put(changed);
    });
  }

  async withMostRecent<T>(open: (secret: string | null) => Promise<T>): Promise<T> {
    return navigator.locks.request(this.#lock, async () => open(await this.#mostRecent()));
  }

  async #mostRecent(): Promise<string | null> {
    return (await this.list()).find(({ successor }) => successor === undefined)?.secret ?? null;
  }

  async #write(change: (store: Store<'readwrite'>) => Promise<void>): Promise<void> {
    await withStore(this.#address, 'readwrite', change, 'strict');
  }
}

/** Makes the cluster the most recent one. */
async function touch(
  store: Store<'readwrite'>,
  secret: string,
  more: Partial<CatalogEntry> = {},
): Promise<void> {
  const known = await entryIn(store, secret);
  const openedAt = Date.now();
  await store.put({ ...known, secret, openedAt, checkedAt: openedAt, ...more });
}

async function entryIn(
  store: Store<'readonly' | 'readwrite'>,
  secret: string,
): Promise<CatalogEntry | undefined> {
  return (await store.get(secret)) as CatalogEntry | undefined;
}
