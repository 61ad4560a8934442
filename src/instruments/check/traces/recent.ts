/**
 * A map that keeps the entries with the highest indexes: at least `kept`, and fewer than twice as many. Entries are
 * evicted by index, not by age, so that a node that lags behind cannot displace the newest ones. They are evicted in
 * bulk, because finding the lowest index takes a pass over all of them.
 */
export class Recent<T> {
  readonly #values = new Map<number, T>();
  #firstKept = 0;

  constructor(private readonly kept: number) {}

  /** Entries below this index have been evicted, and can no longer be set. It is 0 until the first eviction. */
  get firstKept(): number {
    return this.#firstKept;
  }

  get(index: number): T | undefined {
    return this.#values.get(index);
  }

  set(index: number, value: T): void {
    if (index < this.#firstKept) return;
    this.#values.set(index, value);
    if (this.#values.size < 2 * this.kept) return;
    const indexes = [...this.#values.keys()].sort((a, b) => a - b);
    for (const evicted of indexes.slice(0, this.kept)) {
      this.#values.delete(evicted);
      this.#firstKept = evicted + 1;
    }
  }

  /** Iterates over the entries, in the order in which they were first set. */
  [Symbol.iterator](): Iterator<[number, T]> {
    return this.#values.entries();
  }
}
