import type { HintStorage } from '../supervisor/platform.ts';
import { targetOf } from './link-target.ts';
import { withoutLinks } from './link-text.ts';

/** The key of the link in the tab's `sessionStorage`. The hint of `tabraft/vite` reads it too. */
export const TAKEN_LINK_KEY = 'tabraft/link';
/** Exists once the tab has opened that link's room. */
export const USED_LINK_KEY = 'tabraft/used-link';

/** The link that this page has taken, if `sessionStorage` has refused it. */
let unstored = '';

/**
 * Returns the link in the address, and removes it from there and from this entry of the history. Later calls return the same
 * link, also after a reload. Empty: this tab has taken none.
 */
export function takeLink(): string {
  // A server that renders the page has no address.
  if (typeof location === 'undefined') return '';
  const target = targetOf(location.hash);
  if (target === null) return unstored || storedLink();
  const link = target.startsWith('#') ? target : `#${target}`;
  try {
    sessionStorage.removeItem(USED_LINK_KEY);
    sessionStorage.removeItem(TAKEN_LINK_KEY);
    sessionStorage.setItem(TAKEN_LINK_KEY, link);
    unstored = '';
  } catch {
    // A member's browser knows its room. A guest would lose it with the next reload, and its link can be revoked.
    if (link.startsWith('#g=')) return link;
    unstored = link;
  }
  const url = new URL(location.href);
  url.hash = withoutLinks(location.hash);
  history.replaceState(history.state, '', url);
  return link;
}

/** A reload must not lead back to a room that the tab has left. `part`: only a link that contains this is forgotten. */
export function forgetTakenLink(tabStorage: HintStorage, part = ''): void {
  if (unstored.includes(part)) unstored = '';
  if (tabStorage.getItem(TAKEN_LINK_KEY)?.includes(part) === true) tabStorage.removeItem(TAKEN_LINK_KEY);
}

function storedLink(): string {
  try {
    return sessionStorage.getItem(TAKEN_LINK_KEY) ?? '';
  } catch {
    return '';
  }
}
