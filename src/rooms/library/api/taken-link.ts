import { STORAGE_KEYS, type TabKey } from '../../../shared/base/storage-keys.ts';
import { parseFragment } from '../../../tab/net/fragment.ts';
import type { HintStorage } from '../../../tab/supervisor/platform.ts';
import { parseGuestLink } from './guest-link.ts';
import { targetOf } from './link-target.ts';
import { withoutLinks } from './link-text.ts';

export const TAKEN_LINK_KEY = STORAGE_KEYS.takenLink.key();

export interface TakenLink {
  readonly link: string;
  /**
   * The name of a `localStorage` key that is removed when the browser signs out of the link's room. The link is
   * discarded once that key is missing.
   */
  readonly signIn?: string;
  /** For a guest link, the checksum of the secret with which the tab has opened it. */
  readonly guest?: string;
  /** True once the tab has opened the link's room. */
  readonly isUsed?: true;
  /** The app that opened the link. Release 0.6.0 did not store this. */
  readonly app?: string;
}

/**
 * Whether the link stored by `takeLink` was already opened by this app (`used`) or by another app on the same origin
 * (`other-app`). Any other link is `new`.
 */
export type LinkUse = 'new' | 'used' | 'other-app';

/**
 * The key of a global that holds the link if it is damaged or could not be saved in `sessionStorage`. A module variable
 * would not work, because each entry point bundles its own copy of this module.
 */
const PAGE_LINK = Symbol.for('tabraft/link');
const page = globalThis as { [PAGE_LINK]?: string | undefined };

/**
 * Returns the room link in the page's URL, and removes it from the address bar and the current history entry. The tab
 * stores the link until it leaves that room, so later calls return it on any page of the origin. Returns an empty
 * string if there is no link.
 *
 * The rest of the fragment stays. The tab remembers the link through sleep, reloads, login redirects and back
 * navigation, but a new tab does not inherit it. The tab forgets it when it calls `leave`, creates a room or takes
 * another link, and when the browser signs out or clears `localStorage`.
 *
 * - A damaged link is returned, so that opening it throws. It is forgotten when the tab loads another URL.
 * - If another `app` has opened the link first, `openCluster` ignores it, and `openGuest` throws `bad-invitation`.
 * - With a guest link, `openCluster` never creates a room. If the tab has already opened that link and the browser
 *   stores a room, that room opens. Otherwise, the call throws `bad-invitation`.
 * - If `sessionStorage` is full or blocked, a guest link stays in the URL, and a member link is forgotten on reload.
 * - If `localStorage` is full, a tab that is on another page during a sign-out keeps its link.
 */
export function takeLink(): string {
  // `location` does not exist during server-side rendering.
  if (typeof location === 'undefined') return '';
  const target = targetOf(location.hash);
  if (target === null) return page[PAGE_LINK] ?? storedLink();
  const link = target.startsWith('#') ? target : `#${target}`;
  try {
    sessionStorage.removeItem(TAKEN_LINK_KEY);
    store(sessionStorage, { link });
    page[PAGE_LINK] = isIntact(link) ? undefined : link;
  } catch {
    // Storage is unavailable, so leave a guest link in the URL, or a reload would lose the room. This is acceptable
    // because guest links can be revoked. A member's browser remembers its room without the link.
    if (link.startsWith('#g=')) return link;
    page[PAGE_LINK] = link;
  }
  const url = new URL(location.href);
  url.hash = withoutLinks(location.hash);
  // Patching `history` would not keep the link out for good, because a router retains the URL that it has read.
  history.replaceState(history.state, '', url);
  return link;
}

/** Returns the link that `takeLink` stored in this tab if it contains `part`, or null otherwise. */
export function takenLinkWith(tabStorage: HintStorage<TabKey>, part: string): TakenLink | null {
  const text = tabStorage.getItem(TAKEN_LINK_KEY);
  return text?.includes(part) === true ? (JSON.parse(text) as TakenLink) : null;
}

/** Classifies the link in the options of `openCluster` or `openGuest`. The options need not be valid. */
export function linkUseOf(
  tabStorage: HintStorage<TabKey>,
  { app, invitation }: { readonly app?: unknown; readonly invitation?: unknown },
): LinkUse {
  const taken =
    typeof invitation === 'string' && invitation !== '' ? takenLinkWith(tabStorage, invitation) : null;
  if (taken?.isUsed !== true || taken.link !== invitation) return 'new';
  return (taken.app ?? app) === app ? 'used' : 'other-app';
}

/** Marks the tab's stored link as used, if it contains `part`. */
export function onLinkOpened(
  tabStorage: HintStorage<TabKey>,
  part: string,
  signIn: string,
  app: string,
  guest?: string,
): void {
  const taken = takenLinkWith(tabStorage, part);
  if (taken !== null)
    store(tabStorage, {
      ...taken,
      isUsed: true,
      app,
      ...(guest !== undefined && { guest }),
      ...(isStored(signIn) && { signIn }),
    });
}

/** Forgets the tab's link if it contains `part`, so that a reload does not reopen a room that the tab has left. */
export function forgetTakenLink(tabStorage: HintStorage<TabKey>, part = ''): void {
  if (page[PAGE_LINK]?.includes(part) === true) page[PAGE_LINK] = undefined;
  if (takenLinkWith(tabStorage, part) !== null) tabStorage.removeItem(TAKEN_LINK_KEY);
}

/** Forgets the tab's link after the app creates a new room, unless another app opened that link. */
export function onRoomCreated(tabStorage: HintStorage<TabKey>, app: string): void {
  if ((takenLinkWith(tabStorage, '')?.app ?? app) === app) forgetTakenLink(tabStorage);
}

/** Returns the tab's link if it still applies. The browser may have signed out while the tab showed another page. */
function storedLink(): string {
  try {
    const taken = takenLinkWith(sessionStorage, '');
    if (taken === null) return '';
    // A deletion that has not hidden its rooms yet may cover this one. If not, a member finds its room without the link.
    const isInDoubt =
      taken.app !== undefined &&
      !taken.link.startsWith('#g=') &&
      isStored(STORAGE_KEYS.deletionRequests.key(taken.app));
    const isSignedOut = isInDoubt || (taken.signIn !== undefined && !isStored(taken.signIn));
    // A stored link is normally cleared when the tab leaves its room. A damaged link never opens a room, so it is
    // cleared when the user navigates to another page.
    const isAbandoned = !isIntact(taken.link) && hasNavigated();
    if (!isSignedOut && !isAbandoned) return taken.link;
    sessionStorage.removeItem(TAKEN_LINK_KEY);
  } catch {
    // If storage is blocked, treat it as empty.
  }
  return '';
}

function isIntact(link: string): boolean {
  if (parseFragment(link).kind === 'secret') return true;
  try {
    parseGuestLink(link);
    return true;
  } catch {
    return false;
  }
}

function hasNavigated(): boolean {
  const [load] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  return load?.type === 'navigate';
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
