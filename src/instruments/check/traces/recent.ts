/**
 * Keeps the values of the newest indexes: at least `kept` of them, and at most twice as many.
 *
 * It has two generations, and drops the older one as a whole. Deleting the oldest entry of a map one by one would be
 * slow: each search for the next one steps over all deleted ones.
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

  /** The oldest entries come first. */
  *[Symbol.iterator](): Generator<[number, T]> {
    yield* this.#older;
    yield* this.#newer;
  }
}
