import type { Page } from 'playwright';
import { deriveKeys, lastSuccessor, type CatalogEntry } from '../../../library/keep.ts';

// Lists and deletes the rooms in the browser of `tabraft keep`. The page's library does that, through the app's
// call of `openCluster`. The library of release 0.5.0 lacks these operations, so for its pages these functions access
// the storage directly. A *catalog* is the database that lists an app's rooms. A *successor* is the room by which
// `startAnew` has replaced another.

interface Catalog {
  readonly app: string;
  readonly entries: CatalogEntry[];
}

/**
 * Returns the secrets of the rooms that have no successor. A restore uses them to tell whether the old room has a copy
 * here, and which room an unfinished restore has left behind. A page of 0.5.0 does not name its app, so it lists the
 * rooms of all apps of its site.
 */
export async function listRooms(page: Page): Promise<string[]> {
  const rooms = await page.evaluate(() => tabraftKeeper.pendingOpening().list?.());
  if (rooms !== undefined) return rooms.map(({ invitation }) => invitation.slice('#c='.length));
  const entries = (await page.evaluate(readCatalogs)).flatMap((catalog) => catalog.entries);
  return entries.filter(({ successor }) => successor === undefined).map(({ secret }) => secret);
}

/**
 * Deletes a room together with its predecessors and successors, as `deleteCluster` does. It is called for a room that
 * is no longer kept, or that an unfinished restore has left behind. A page of 0.5.0 does not name its app, so it
 * deletes the room in each app of its site.
 */
export async function eraseRoom(page: Page, secret: string): Promise<void> {
  if (await page.evaluate(() => 'erase' in tabraftKeeper.pendingOpening()))
    return page.evaluate((room) => tabraftKeeper.pendingOpening().erase?.(room), secret);
  for (const { app, entries } of await page.evaluate(readCatalogs)) {
    const last = lastSuccessor(entries, secret);
    const related = entries
      .map((entry) => entry.secret)
      .filter((each) => lastSuccessor(entries, each) === last);
    const secrets = [...new Set([secret, ...related])];
    const ids = await Promise.all(secrets.map(async (each) => (await deriveKeys(each, app)).clusterId));
    await page.evaluate(eraseInPage, { app, secrets, ids });
  }
}

/** Runs in the page. Reads the catalog of each app of the site. */
async function readCatalogs(): Promise<Catalog[]> {
  const catalogs: Catalog[] = [];
  for (const { name = '' } of await indexedDB.databases()) {
    if (!name.startsWith('tabraft-app/')) continue;
    const entries = await new Promise<CatalogEntry[]>((resolve, reject) => {
      const opening = indexedDB.open(name);
      opening.onerror = () => reject(new Error('The list of rooms cannot be opened.'));
      opening.onsuccess = () => {
        const reading = opening.result.transaction('clusters').objectStore('clusters').getAll();
        reading.onerror = () => reject(new Error('The list of rooms cannot be read.'));
        reading.onsuccess = () => resolve(reading.result as CatalogEntry[]);
        opening.result.close();
      };
    });
    catalogs.push({ app: name.slice('tabraft-app/'.length), entries });
  }
  return catalogs;
}

/**
 * Runs in the page. Deletes the rooms from `localStorage`, IndexedDB and OPFS. The catalog's entries are deleted last, so
 * an interrupted call can be repeated.
 */
async function eraseInPage({
  app,
  secrets,
  ids,
}: {
  app: string;
  secrets: string[];
  ids: string[];
}): Promise<void> {
  const prefixes = ids.map((id) => `tabraft/${id}/`);
  for (const key of Object.keys(localStorage))
    if (prefixes.some((prefix) => key.startsWith(prefix))) localStorage.removeItem(key);
  for (const { name = '' } of await indexedDB.databases()) {
    if (!prefixes.some((prefix) => name.startsWith(prefix))) continue;
    await new Promise((resolve, reject) => {
      const deleting = indexedDB.deleteDatabase(name);
      deleting.onerror = () => reject(new Error('A copy of the room cannot be deleted.'));
      deleting.onsuccess = resolve;
    });
  }
  for (const id of ids)
    try {
      const logs = await (await navigator.storage.getDirectory()).getDirectoryHandle('tabraft-log');
      await logs.removeEntry(id, { recursive: true });
    } catch (error) {
      if ((error as Error).name !== 'NotFoundError') throw error;
    }
  await new Promise((resolve, reject) => {
    const opening = indexedDB.open(`tabraft-app/${app}`);
    opening.onerror = () => reject(new Error('The list of rooms cannot be opened.'));
    opening.onsuccess = () => {
      const writing = opening.result.transaction('clusters', 'readwrite', { durability: 'strict' });
      for (const secret of secrets) writing.objectStore('clusters').delete(secret);
      writing.onabort = () => reject(new Error('The list of rooms cannot be written.'));
      writing.oncomplete = resolve;
      opening.result.close();
    };
  });
}
