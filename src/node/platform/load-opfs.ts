import type * as Opfs from '../storage/opfs-storage.ts';

/**
 * Loads the OPFS back end on demand, because most members use IndexedDB. The package build replaces this module with
 * `load-opfs-file.ts`.
 */
export function loadOpfs(): Promise<typeof Opfs> {
  return import('../storage/opfs-storage.ts');
}
