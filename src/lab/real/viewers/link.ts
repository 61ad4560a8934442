import { parseFragment, type Fragment } from '../../../tab/index.ts';
import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';

/** The URL fragment parameter that holds a class's secret. */
export const CLASS = 'class';

/** Returns null if the fragment is not a class link. */
export function classLinkIn(hash: string): Fragment | null {
  const fragment = parseFragment(hash, CLASS);
  return fragment.kind === 'secret' || fragment.kind === 'invalid' ? fragment : null;
}

export function classFragment(secret: string): string {
  return `#${CLASS}=${secret}`;
}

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
