/** The position of the first element whose key is at least `key`. The elements must be sorted by their keys. */
export function firstAt<T, K extends string | number>(
  elements: readonly T[],
  keyOf: (element: T) => K,
  key: K,
): number {
  let low = 0;
  let high = elements.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const element = elements[middle];
    if (element !== undefined && keyOf(element) < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
