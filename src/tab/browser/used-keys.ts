import type { UsedKeys } from '../supervisor/platform.ts';

/**
 * The window property that holds a table from `sessionStorage` keys to the documents that use them. Same-origin frames
 * in a tab share `sessionStorage`, so they consult these tables to avoid using the same key.
 */
const TABLE = Symbol.for('tabraft/used-keys');

type Table = Map<string, Document>;

export const usedKeys: UsedKeys = {
  has: (key) => tables().some((table) => isShown(table.get(key))),
  add: (key) => tables().forEach((table) => table.set(key, document)),
  delete: (key) => tables().forEach((table) => table.delete(key)),
};

/**
 * Collects the tables of all same-origin frames in the tab. The search goes both up and down from this window, because
 * a frame in a shadow root is not listed by its parent.
 */
function tables(): Table[] {
  const windows = new Set<Window>([window]);
  for (const each of windows) {
    const parent = each.parent as Window | null; // A removed frame has no parent.
    if (parent !== null) windows.add(parent);
    // Access child frames by index, because a cross-origin window cannot be iterated.
    for (const at of Array.from({ length: each.length }).keys()) windows.add(each[at] ?? each);
  }
  return [...windows].flatMap((each) => ifSameOrigin(() => tableOf(each)) ?? []);
}

function tableOf(owner: Window): Table {
  const table = (Reflect.get(owner, TABLE) as Table | undefined) ?? new Map<string, Document>();
  Reflect.set(owner, TABLE, table);
  return table;
}

/**
 * Whether the document is still loaded. This check is needed because a frame that is removed or navigates away leaves
 * its keys in the tables.
 */
function isShown(user: Document | undefined): boolean {
  return user !== undefined && ifSameOrigin(() => user.defaultView?.document) === user;
}

/** Returns the result of `use`, or null if it throws, as it does when it accesses a cross-origin window. */
function ifSameOrigin<T>(use: () => T): T | null {
  try {
    return use();
  } catch {
    return null;
  }
}
