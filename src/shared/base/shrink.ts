/**
 * Removes items while `fails` still holds. It tries halves first, then smaller parts, then single items (delta debugging,
 * Zeller and Hildebrandt 2002). It stops early once `mayGoOn`, which is told how many items are left, returns false.
 */
export async function shrinkList<T>(
  all: readonly T[],
  fails: (some: readonly T[]) => Promise<boolean>,
  mayGoOn: (left: number) => boolean | Promise<boolean>,
): Promise<readonly T[]> {
  let items = all;
  for (let part = Math.ceil(items.length / 2); part >= 1;) {
    let hasShrunk = false;
    for (let start = 0; start < items.length; start += part) {
      const candidate = [...items.slice(0, start), ...items.slice(start + part)];
      if (await fails(candidate)) {
        items = candidate;
        hasShrunk = true;
        start -= part;
      }
      if (!(await mayGoOn(items.length))) return items;
    }
    if (part > 1) part = Math.ceil(part / 2);
    else if (!hasShrunk) break;
  }
  return items;
}
