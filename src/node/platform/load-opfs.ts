import type * as Opfs from '../storage/opfs-storage.ts';

/** Most members use IndexedDB, so the code for OPFS loads on demand. The package has `load-opfs-file.ts` instead. */
export function loadOpfs(): Promise<typeof Opfs> {
  return import('../storage/opfs-storage.ts');
}
