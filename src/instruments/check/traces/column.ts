const CHUNK = 4096;
const UNKNOWN = -1;
/** Chunks this far from the newest one are dropped. The rest cover every comparison, in about two megabytes. */
const KEPT_CHUNKS = 64;

/**
 * Maps indexes to non-negative numbers. It forgets the indexes that are more than about 262,144 away from the one set
 * last.
 */
export class Column {
  readonly #chunks = new Map<number, Float64Array>();

  /** Null: the number is unknown. */
  get(index: number): number | null {
    const value = this.#chunks.get(Math.floor(index / CHUNK))?.[index % CHUNK] ?? UNKNOWN;
    return value === UNKNOWN ? null : value;
  }

  /** The indexes from `from` to `to`, in order. Ranges without any known number are left out. */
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
      for (const other of this.#chunks.keys())
        if (Math.abs(other - number) >= KEPT_CHUNKS) this.#chunks.delete(other);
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
  }
}
