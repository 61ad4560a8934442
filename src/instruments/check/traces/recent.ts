/**
 * A map that keeps its most recently added entries: at least `kept`, and at most twice as many. It has two generations,
 * and drops the older one all at once. Evicting single entries from a `Map` would be slow, because finding the oldest
 * entry has to skip over all deleted ones.
 */
export class Recent<T> {
  #newer = new Map<number, T>();
  #older = new Map<number, T>();

  constructor(private readonly kept: number) {}

  get(index: number): T | undefined {
    return this.#newer.get(index) ?? this.#older.get(index);
  }

  set(index: number, value: T): void {
    if (this.#newer.size >= this.kept) {
      this.#older = this.#newer;
      this.#newer = new Map();
    }
    this.#newer.set(index, value);
  }

  /** Iterates over the entries, oldest first. */
  *[Symbol.iterator](): Generator<[number, T]> {
    yield* this.#older;
    yield* this.#newer;
  }
}
