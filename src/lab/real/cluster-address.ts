/**
 * How the page's address names its cluster without showing the secret. The fragment has the cluster's public id,
 * `#cluster=…`. The tab's history entry holds the secret, and other tabs of the browser find it in the catalog.
 */

import { DAMAGED_LINK, fragmentOf, parseFragment, type ClusterKeys, type Platform } from '../../tab/index.ts';
import { hiddenLink, pathTo, replaceFragment } from '../site/address-bar.ts';
import { StartError } from '../site/start-error.ts';

/** Returns the secret of the cluster that the address names, or null if it names none. `listed` is from the catalog. */
export async function addressedSecret(
  platform: Pick<Platform, 'deriveKeys'>,
  listed: Iterable<string>,
): Promise<string | null> {
  const fragment = parseFragment(location.hash);
  if (fragment.kind === 'absent') return null;
  if (fragment.kind === 'secret') return fragment.secret;
  const id = /^#cluster=(\w*)/.exec(location.hash)?.[1];
  if (fragment.kind === 'invalid' || id === undefined) throw new Error(DAMAGED_LINK);
  const hidden = parseFragment(hiddenLink() ?? '');
  for (const secret of hidden.kind === 'secret' ? [hidden.secret, ...listed] : listed)
    if ((await platform.deriveKeys(secret, null)).roomId === id) return secret;
  throw new StartError(
    'This browser does not know this cluster',
    ['This address works only in a browser that has joined the cluster, because it has no secret.'],
    'In a tab of the cluster, copy the member link from Invite, or from tabraft.link() in a script.',
  );
}

/** Makes the address name this cluster, so that a reload opens it. */
export function showInAddress({ secret, roomId }: ClusterKeys): void {
  replaceFragment(publicFragmentOf(roomId), fragmentOf(secret));
}

/** The link that makes any browser a member. */
export function memberLinkOf({ secret }: ClusterKeys): string {
  return location.origin + pathTo(null) + fragmentOf(secret);
}

/** The address that opens the cluster in a browser whose catalog lists it. */
export function publicAddressOf({ roomId }: ClusterKeys): string {
  return location.origin + pathTo(null) + publicFragmentOf(roomId);
}

function publicFragmentOf(roomId: string): string {
  return `#cluster=${roomId}`;
}
