import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';

const KEY = STORAGE_KEYS.labNewCluster.key();

/**
 * Records that this tab must create the cluster on its next page load. The flag is not in the link, because reopening
 * the link would then create the cluster again.
 */
export function foundNext(secret: string): void {
  sessionStorage.setItem(KEY, secret);
}

/** Whether this page must create the cluster. Reading the flag clears it. */
export function takeCreation(secret: string): boolean {
  const isIt = sessionStorage.getItem(KEY) === secret;
  sessionStorage.removeItem(KEY);
  return isIt;
}
