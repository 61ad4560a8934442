import { STORAGE_KEYS, type TabKey } from '../../base/storage-keys.ts';
import type { HintStorage } from '../supervisor/platform.ts';
import { targetOf } from './link-target.ts';
import { withoutLinks } from './link-text.ts';

export const TAKEN_LINK_KEY = STORAGE_KEYS.takenLink.key();

export interface TakenLink {
  readonly link: string;
  /** The `timeOrigin` of the page that has taken it. */
  readonly page: number;
  /** The key of `localStorage` that exists until the browser signs out of the link's room. Absent: there is none. */
  readonly signIn?: string;
  /** The tab has opened the link's room. */
  readonly isUsed?: true;
}

/** The link that this page has taken, if `sessionStorage` has refused it. */
let unstored = '';

/**
 * Returns the link in the address, and removes it from there and from this entry of the history. Later calls return the same
 * link, also after a reload. Empty: there is none.
 */
export function takeLink(): string {
  // A server that renders the page has no address.
  if (typeof location === 'undefined') return '';
  const target = targetOf(location.hash);
  if (target === null) return unstored || storedLink();
  const link = target.startsWith('#') ? target : `#${target}`;
  try {
    sessionStorage.removeItem(TAKEN_LINK_KEY);
    store(sessionStorage, { link, page: performance.timeOrigin });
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

/** Null: the tab has taken no link that contains `part`. */
export function takenLinkWith(tabStorage: HintStorage<TabKey>, part: string): TakenLink | null {
  const text = tabStorage.getItem(TAKEN_LINK_KEY);
  return text?.includes(part) === true ? (JSON.parse(text) as TakenLink) : null;
}

/** The tab has opened the room of a link that contains `part`. */
export function onLinkOpened(tabStorage: HintStorage<TabKey>, part: string, signIn: string): void {
  const taken = takenLinkWith(tabStorage, part);
  if (taken !== null) store(tabStorage, { ...taken, isUsed: true, ...(isStored(signIn) && { signIn }) });
}

/** A reload must not lead back to a room that the tab has left. `part`: only a link that contains this is forgotten. */
export function forgetTakenLink(tabStorage: HintStorage<TabKey>, part = ''): void {
  if (unstored.includes(part)) unstored = '';
  if (takenLinkWith(tabStorage, part) !== null) tabStorage.removeItem(TAKEN_LINK_KEY);
}

/** A link does not follow its tab to another address, where another app may live. And a tab may have missed a sign-out. */
function storedLink(): string {
  try {
    const taken = takenLinkWith(sessionStorage, '');
    if (taken === null) return '';
    const [load] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
    const hasMovedOn = load?.type === 'navigate' && taken.page !== performance.timeOrigin;
    if (!hasMovedOn && (taken.signIn === undefined || isStored(taken.signIn))) return taken.link;
    sessionStorage.removeItem(TAKEN_LINK_KEY);
  } catch {
    // A blocked storage has no link.
  }
  return '';
}

function store(tabStorage: HintStorage<TabKey>, taken: TakenLink): void {
  tabStorage.setItem(TAKEN_LINK_KEY, JSON.stringify(taken));
}

function isStored(key: string): boolean {
  try {
    return localStorage.getItem(key) !== null;
  } catch {
    return false;
  }
}
