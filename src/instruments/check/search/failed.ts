/**
 * A snapshot of the search's progress. An operation is "placed" once it is in the order being built. All fields are
 * numeric, because the search stores millions of these.
 */
export interface SearchConfiguration {
  /** The unplaced operation that returns first. All operations that returned before it are placed. */
  first: number;
  state: number;
  /** A bit set of the unplaced operations that were called before `first` returned. */
  readonly open: Uint32Array;
  /** A bit set of the operations of unknown outcome that have been placed. */
  readonly spent: Uint32Array;
}

const MIN_ENTRIES = 1024;
/**
 * A cached configuration is never evicted if its `first` is within this distance of the current one's, because the
 * search revisits nearby configurations often.
 */
const NEAR = 1000;
const FARTHEST = 2 ** 20;

/**
 * Caches the search configurations that cannot be completed to a valid order. At its memory limit, it keeps only those
 * near the current one, and a sample of the rest. Revisiting an evicted configuration repeats the search only as far as
 * the next cached one.
 */
export class FailedConfigurations {
  /** The records of a chained hash table, each laid out as `[next in bucket, first, state, ...open, ...spent]`. */
  #entries: Int32Array;
  #buckets: Int32Array;
  #count = 0;
  readonly #width: number;

  constructor(
    private readonly openWords: number,
    spentWords: number,
    private readonly maxBytes: number,
  ) {
    this.#width = 3 + openWords + spentWords;
    this.#entries = new Int32Array(MIN_ENTRIES * this.#width);
    this.#buckets = new Int32Array(MIN_ENTRIES);
  }

  /**
   * Whether this configuration is known to fail. A cached failure also matches if its `spent` set is a subset of this
   * one's. That search had at least the same operations of unknown outcome available, and still found no order.
   */
  has(configuration: SearchConfiguration): boolean {
    if (this.#count === 0) return false;
    const bucket = hashOf(configuration) & (this.#buckets.length - 1);
    for (
      let entry = this.#buckets[bucket] ?? 0;
      entry !== 0;
      entry = this.#entries[(entry - 1) * this.#width] ?? 0
    )
      if (this.#isCovered(configuration, (entry - 1) * this.#width)) return true;
    return false;
  }

  /**
   * Caches a failed configuration. Returns false if the memory limit is reached and eviction cannot free enough space.
   */
  add(configuration: SearchConfiguration): boolean {
    const { first, state, open, spent } = configuration;
    if (this.#count * this.#width * 4 >= this.maxBytes && !this.#thin(first)) return false;
    if ((this.#count + 1) * this.#width > this.#entries.length) this.#grow();
    const at = this.#count * this.#width;
    this.#entries[at + 1] = first;
    this.#entries[at + 2] = state;
    this.#entries.set(open, at + 3);
    this.#entries.set(spent, at + 3 + this.openWords);
    this.#count += 1;
    this.#link(this.#count, hashOf(configuration));
    return true;
  }

  #isCovered({ first, state, open, spent }: SearchConfiguration, at: number): boolean {
    const entries = this.#entries;
    if (entries[at + 1] !== first || entries[at + 2] !== state) return false;
    for (let word = 0; word < open.length; word += 1)
      if (entries[at + 3 + word] !== ((open[word] ?? 0) | 0)) return false;
    const spentAt = at + 3 + this.openWords;
    for (let word = 0; word < spent.length; word += 1)
      if (((entries[spentAt + word] ?? 0) & ~(spent[word] ?? 0)) !== 0) return false;
    return true;
  }

  #link(entry: number, hash: number): void {
    const bucket = hash & (this.#buckets.length - 1);
    this.#entries[(entry - 1) * this.#width] = this.#buckets[bucket] ?? 0;
    this.#buckets[bucket] = entry;
  }

  #grow(): void {
    const entries = new Int32Array(2 * this.#entries.length);
    entries.set(this.#entries);
    this.#entries = entries;
    this.#relink(2 * this.#buckets.length);
  }

  #relink(buckets: number): void {
    this.#buckets = new Int32Array(buckets);
    for (let entry = 1; entry <= this.#count; entry += 1) {
      const at = (entry - 1) * this.#width;
      const open = this.#entries.subarray(at + 3, at + 3 + this.openWords);
      this.#link(
        entry,
        hashOf({ first: this.#entries[at + 1] ?? 0, state: this.#entries[at + 2] ?? 0, open }),
      );
    }
  }

  /** Evicts at least half of the cached configurations. Returns false if too many are within `NEAR` of `first`. */
  #thin(first: number): boolean {
    const before = this.#count;
    for (let every = 2; this.#count > before / 2; every *= 2) {
      if (every > FARTHEST) return false;
      let kept = 0;
      for (let entry = 0; entry < this.#count; entry += 1) {
        const at = entry * this.#width;
        const its = this.#entries[at + 1] ?? 0;
        if (its % every !== 0 && Math.abs(its - first) > NEAR) continue;
        this.#entries.copyWithin(kept * this.#width, at, at + this.#width);
        kept += 1;
      }
      this.#count = kept;
    }
    this.#relink(this.#buckets.length);
    return true;
  }
}

function hashOf({
  first,
  state,
  open,
}: Pick<SearchConfiguration, 'first' | 'state'> & { readonly open: Iterable<number> }): number {
  let hash = Math.imul(first + 1, 0x9e3779b1) ^ Math.imul(state + 1, 0x85ebca6b);
  for (const word of open) hash = Math.imul(hash ^ (hash >>> 15) ^ word, 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
