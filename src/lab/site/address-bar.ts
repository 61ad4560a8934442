/**
 * The page's address and its entries in the browser's history. The query names the view (`?view=faults`). The fragment
 * names the cluster, the class, the story, the counterexample or the simulated moment.
 */

const PARAMETER = 'view';

/** The state of the history entries created since a link was opened. They differ only in their view. */
interface Visit {
  readonly id: number;
  /** The secret fragment for which the address's fragment stands. Absent in the entries of 2.0.0 and earlier. */
  readonly link?: string | undefined;
}

let visit: Visit = { id: 0 };
/** The URL fragment that this page is currently using. */
let fragment = '';

/** The view named in the URL, or null if there is none. */
export function addressedView(): string | null {
  return new URLSearchParams(location.search).get(PARAMETER);
}

/** The current path and query with the view replaced, or removed if `view` is null. Other options are unchanged. */
export function pathTo(view: string | null): string {
  const options = location.search
    .slice(1)
    .split('&')
    .filter((option) => option !== '' && !new URLSearchParams(option).has(PARAMETER));
  if (view !== null) options.push(`${PARAMETER}=${view}`);
  return options.length === 0 ? location.pathname : `${location.pathname}?${options.join('&')}`;
}

/** Adds an entry to the history, unless the address already names this view. */
export function pushView(view: string | null): void {
  if (view !== addressedView()) history.pushState(visit, '', location.origin + pathTo(view) + location.hash);
}

export function replaceView(view: string | null): void {
  history.replaceState(visit, '', location.origin + pathTo(view) + location.hash);
}

/** The `link` that `replaceFragment` has stored in the current history entry, possibly before a reload. */
export function hiddenLink(): string | undefined {
  return visitOfEntry()?.link;
}

/**
 * Changes the fragment without a reload. If `hash` stands for a fragment that must not be shown, pass that as `link`.
 * The history entry then keeps it for as long as it keeps the address, even if the site's storage is full or cleared.
 */
export function replaceFragment(hash: string, link?: string): void {
  fragment = hash;
  visit = { id: visit.id, link };
  history.replaceState(visit, '', location.origin + location.pathname + location.search + hash);
}

/** Calls `onMove` when Back or Forward changes the view. Opening a different link in this tab reloads the page. */
export function followHistory(onMove: () => void): void {
  visit = visitOfEntry() ?? { id: Math.random() };
  replaceFragment(location.hash, visit.link);
  // Browsers also send this event when a link changes only the fragment.
  addEventListener('popstate', () => {
    if (visitOfEntry()?.id !== visit.id && location.hash !== fragment && location.hash !== visit.link) {
      location.reload();
      return;
    }
    // Keep the current fragment, because this history entry may name a cluster that the tab has since left.
    replaceFragment(fragment, visit.link);
    onMove();
  });
}

function visitOfEntry(): Visit | null {
  return history.state as Visit | null;
}
