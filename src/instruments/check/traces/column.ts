const CHUNK = 4096;
const UNKNOWN = -1;
/**
 * When a chunk is created, chunks at least this far from it are dropped. For a growing log, this limits the memory to
 * about two megabytes.
 */
const KEPT_CHUNKS = 64;

/**
 * A sparse array of non-negative numbers. To bound its memory, it drops elements that are more than about 262,144
 * indexes away from the last one set.
 */
export class Column {
  readonly #chunks = new Map<number, Float64Array>();
  /** True if elements have been dropped to save memory since the last `clear`. */
  hasDropped = false;

  /** Returns the number at `index`, or null if it was never set or has been dropped. */
  get(index: number): number | null {
    const value = this.#chunks.get(Math.floor(index / CHUNK))?.[index % CHUNK] ?? UNKNOWN;
    return value === UNKNOWN ? null : value;
  }

  /**
   * Yields the indexes between `from` and `to`, inclusive, in ascending order. It skips chunks that are not allocated.
   */
  *within(from: number, to: number): Generator<number> {
    for (const number of [...this.#chunks.keys()].sort((a, b) => a - b)) {
      const end = Math.min(to + 1, (number + 1) * CHUNK);
      for (let index = Math.max(from, number * CHUNK); index < end; index += 1) yield index;
    }
  }

  set(index: number, value: number): void {
    const number = Math.floor(index / CHUNK);
    let chunk = this.#chunks.get(number);
    if (chunk === undefined) {
      chunk = new Float64Array(CHUNK).fill(UNKNOWN);
      for (const other of this.#chunks.keys()) {
        if (Math.abs(other - number) < KEPT_CHUNKS) continue;
        this.#chunks.delete(other);
        this.hasDropped = true;
      }
      this.#chunks.set(number, chunk);
    }
    chunk[index % CHUNK] = value;
  }

  /** Forgets the numbers of `index` and all higher indexes. */
  clearFrom(index: number): void {
    const first = Math.floor(index / CHUNK);
    for (const number of this.#chunks.keys()) if (number > first) this.#chunks.delete(number);
    this.#chunks.get(first)?.fill(UNKNOWN, index % CHUNK);
  }

  clear(): void {
    this.#chunks.clear();
    this.hasDropped = false;
  }
}
