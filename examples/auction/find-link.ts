/** A host's link gives every right for ever. A host's screen may be projected, so that link never stays in the address bar. */

import { isGuestLink } from 'tabraft/guest';

/** The link of the auction that this tab opens. It is empty for a new auction. */
export async function findLink(): Promise<string> {
  if (isGuestLink(location.hash)) return location.hash;
  if (location.search === '?new') return '';
  const kept = history.state as string | null;
  const link = location.hash === '' ? (kept ?? (await lastAuction())) : location.hash;
  if (link !== '') keepHostLink(link);
  return link;
}

/** The tab's history keeps the link for a reload, and does not show it. */
export function keepHostLink(link: string) {
  history.replaceState(link, '', location.pathname);
}

/** The browser remembers each room that it has hosted. */
async function lastAuction(): Promise<string> {
  const { listClusters } = await import('tabraft');
  const rooms = await listClusters({ app: 'auction' });
  return rooms.at(0)?.invitation ?? '';
}
