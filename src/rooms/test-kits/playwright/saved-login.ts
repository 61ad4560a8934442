import { readFile } from 'node:fs/promises';
import type { BrowserContextOptions } from '@playwright/test';

/** Playwright's `storageState` option: a saved state, or the path of its file. */
export type StorageState = NonNullable<BrowserContextOptions['storageState']>;
type SavedState = Exclude<StorageState, string>;
/** An origin's saved state, including the IndexedDB and OPFS fields that Playwright's types omit. */
type SavedOrigin = SavedState['origins'][number] & {
  readonly indexedDB?: readonly Named[];
  readonly opfs?: readonly { readonly path: string }[];
};

interface Named {
  readonly name: string;
}

/** Matches the library's `localStorage` keys and databases. */
const LIBRARY_NAME = /^tabraft(\/|-(app|scratch|trace)\/|-(self|sign-ins|records|reserve|rollbacks)$)/;
const LIBRARY_PATH = /^\/?tabraft-(log|trace)(\/|$)/;

/**
 * Returns a saved state without the library's replicas and identities. With them, every person would be a copy of the
 * member or guest who saved it.
 */
export async function loginOf(state: StorageState): Promise<SavedState> {
  const saved = typeof state === 'string' ? (JSON.parse(await readFile(state, 'utf8')) as SavedState) : state;
  // Playwright accepts a file that has only cookies.
  const { origins = [] } = saved as { origins?: SavedOrigin[] };
  return {
    ...saved,
    origins: origins.map((origin) => ({
      ...origin,
      localStorage: origin.localStorage.filter(belongsToApp),
      ...(origin.indexedDB && { indexedDB: origin.indexedDB.filter(belongsToApp) }),
      ...(origin.opfs && { opfs: origin.opfs.filter(({ path }) => !LIBRARY_PATH.test(path)) }),
    })),
  };
}

function belongsToApp({ name }: Named): boolean {
  return !LIBRARY_NAME.test(name);
}
