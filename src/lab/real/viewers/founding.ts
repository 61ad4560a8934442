import { STORAGE_KEYS } from '../../../base/storage-keys.ts';

const KEY = STORAGE_KEYS.labNewCluster.key();

/**
 * Notes that the next page of this tab founds the cluster. The link does not carry this, because a page that opens the
 * link again would found the cluster a second time.
 */
export function foundNext(secret: string): void {
  sessionStorage.setItem(KEY, secret);
}

/** Whether this page is to found the cluster. True only once. */
export function takeFounding(secret: string): boolean {
  const isIt = sessionStorage.getItem(KEY) === secret;
  sessionStorage.removeItem(KEY);
  return isIt;
}
