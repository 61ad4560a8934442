/** The last operation of a partial order. Through `previous`, it represents that order as an immutable linked list. */
export interface Placed {
  readonly operation: number;
  readonly depth: number;
  readonly previous: Placed | null;
}

const MAX_LONGEST = 8;
/** How many trailing operations of each order are compared. The longest orders differ only near their ends. */
const COMPARED = 200;

/**
 * Collects the longest valid partial orders that a search finds. A shorter order is kept only if it contains an
 * operation that the longer ones lack.
 */
export class LongestOrders {
  readonly #longest = new Map<number, Placed>();

  /** Records an order that the search could not extend. `end` is its last operation. */
  add(end: Placed): void {
    for (
      let placed: Placed | null = end;
      placed !== null && end.depth - placed.depth < COMPARED;
      placed = placed.previous
    )
      if ((this.#longest.get(placed.operation)?.depth ?? 0) < end.depth)
        this.#longest.set(placed.operation, end);
  }

  list(): number[][] {
    const longest = [...new Set(this.#longest.values())].sort((a, b) => b.depth - a.depth);
    return longest.slice(0, MAX_LONGEST).map(orderOf);
  }
}

export function orderOf(end: Placed | null): number[] {
  const order: number[] = [];
  for (let placed = end; placed !== null; placed = placed.previous) order.push(placed.operation);
  return order.reverse();
}
