/** The maximum number of keys in a leaf, which bounds how many an insertion has to shift. */
const LEAF_KEYS = 256;
/** The spare capacity, in keys, that a leaf gets when it is resized. */
const GROWTH_KEYS = 32;

/** A leaf of the B+ tree, which holds a contiguous range of keys. */
interface Leaf {
  /** Two numbers for each key, in key order: a 32-bit abbreviation of the key (see `headOf`), and its id. */
  pairs: Uint32Array;
  count: number;
  /** The length of the prefix that all keys between the bounds of this leaf share. */
  shared: number;
}

/**
 * A sorted index from keys to ids, in the order of `Array.prototype.sort`. It is a two-level B+ tree whose leaves store
 * only each key's head: the first few characters after the leaf's common prefix. A search compares heads, and reads the
 * full key through `keyOf` only if they are equal.
 *
 * Unlike a growing hash table, it never has to visit all keys in one operation.
 *
 * Libraries such as sorted-btree do not fit, because they need every key as a string.
 */
export class OrderedKeys {
  readonly #leaves: Leaf[] = [];
  /** The lower bound of each leaf: every key in leaf `i` satisfies `#bounds[i] <= key < #bounds[i + 1]`. */
  readonly #bounds = [''];
  #size = 0;
  /** The last key searched for, cached because a write looks up its key repeatedly. Inserts and deletes clear it. */
  #sought: string | null = null;
  /**
   * The position of `#sought`, or its insertion point: `#at` is the index of `#leaf`, and `#place` the index within it.
   */
  #at = 0;
  #leaf: Leaf = { pairs: new Uint32Array(), count: 0, shared: 0 };
  #place = 0;
  #isFound = false;

  /**
   * `compare` returns a negative number if the key with this id sorts before `key`. A custom implementation can avoid
   * decoding the stored key.
   */
  constructor(
    private readonly keyOf: (id: number) => string,
    private readonly compare = (id: number, key: string): number => compareKeys(keyOf(id), key),
  ) {
    this.#leaves.push(this.#leaf);
  }

  get size(): number {
    return this.#size;
  }

  get(key: string): number | null {
    return this.#seek(key) ? idAt(this.#leaf, this.#place) : null;
  }

  /** Maps a key to a 32-bit id. If the key is new, `keyOf(id)` must already return it. */
  set(key: string, id: number): void {
    const isFound = this.#seek(key);
    const leaf = this.#leaf;
    const at = 2 * this.#place;
    if (!isFound) {
      if (2 * leaf.count === leaf.pairs.length) resize(leaf);
      leaf.pairs.copyWithin(at + 2, at, 2 * leaf.count);
      leaf.pairs[at] = headOf(key, leaf.shared);
      leaf.count += 1;
      this.#size += 1;
      this.#sought = null;
    }
    leaf.pairs[at + 1] = id;
    if (leaf.count === LEAF_KEYS) this.#split(this.#at, leaf);
  }

  /** Removes a key from the index. Call this while `keyOf` can still return the key. */
  delete(key: string): void {
    if (!this.#seek(key)) return;
    const leaf = this.#leaf;
    leaf.pairs.copyWithin(2 * this.#place, 2 * this.#place + 2, 2 * leaf.count);
    leaf.count -= 1;
    this.#size -= 1;
    this.#sought = null;
    if (leaf.pairs.length > 2 * (leaf.count + 2 * GROWTH_KEYS)) resize(leaf);
    if (leaf.count > 0 || this.#at === 0) return;
    this.#leaves.splice(this.#at, 1);
    this.#bounds.splice(this.#at, 1);
    this.#renewHeads(this.#at - 1);
  }

  /** The ids of all keys from `start` on, `start` included. No key may be added or deleted meanwhile. */
  *upwards(start: string): IterableIterator<number> {
    this.#seek(start);
    let at = this.#at;
    let place = this.#place;
    for (let leaf = this.#leaves[at]; leaf !== undefined; at += 1, leaf = this.#leaves[at], place = 0)
      for (; place < leaf.count; place += 1) yield idAt(leaf, place);
  }

  /**
   * Yields the ids of the keys before `end`, or of all keys if `end` is null, in descending key order. No key may be
   * added or deleted during the iteration.
   */
  *downwards(end: string | null): IterableIterator<number> {
    if (end !== null) this.#seek(end);
    let [at, below] = end === null ? [this.#leaves.length - 1, LEAF_KEYS] : [this.#at, this.#place];
    for (let leaf = this.#leaves[at]; leaf !== undefined; at -= 1, leaf = this.#leaves[at], below = LEAF_KEYS)
      for (let place = Math.min(below, leaf.count) - 1; place >= 0; place -= 1) yield idAt(leaf, place);
  }

  /** Finds the position of the key. Returns whether the key exists. */
  #seek(key: string): boolean {
    if (key === this.#sought) return this.#isFound;
    this.#sought = key;
    this.#at = lastUpTo(this.#bounds, key);
    this.#leaf = this.#leaves[this.#at] ?? this.#leaf;
    this.#isFound = this.#seekIn(this.#leaf, key);
    return this.#isFound;
  }

  #seekIn(leaf: Leaf, key: string): boolean {
    const head = headOf(key, leaf.shared);
    let low = 0;
    for (let high = leaf.count; low < high;) {
      const middle = (low + high) >>> 1;
      const otherHead = leaf.pairs[2 * middle] ?? 0;
      const order = otherHead === head ? this.compare(idAt(leaf, middle), key) : otherHead - head;
      if (order === 0) {
        this.#place = middle;
        return true;
      }
      if (order < 0) low = middle + 1;
      else high = middle;
    }
    this.#place = low;
    return false;
  }

  #split(at: number, lower: Leaf): void {
    lower.count /= 2;
    const upper = { ...lower, pairs: lower.pairs.subarray(2 * lower.count) };
    resize(upper);
    resize(lower);
    this.#leaves.splice(at + 1, 0, upper);
    this.#bounds.splice(at + 1, 0, this.keyOf(idAt(upper, 0)));
    this.#renewHeads(at);
    this.#renewHeads(at + 1);
  }

  /** Recomputes a leaf's common prefix and abbreviated keys (see `headOf`) after its bounds have changed. */
  #renewHeads(at: number): void {
    const leaf = this.#leaves[at];
    const shared = sharedLength(this.#bounds[at] ?? '', this.#bounds[at + 1] ?? '');
    if (leaf === undefined || shared === leaf.shared) return;
    leaf.shared = shared;
    for (let place = 0; place < leaf.count; place += 1)
      leaf.pairs[2 * place] = headOf(this.keyOf(idAt(leaf, place)), shared);
  }
}

export function compareKeys(one: string, other: string): number {
  return one === other ? 0 : one < other ? -1 : 1;
}

function idAt({ pairs }: Leaf, place: number): number {
  return pairs[2 * place + 1] ?? 0;
}

function resize(leaf: Leaf): void {
  const pairs = new Uint32Array(2 * (leaf.count + GROWTH_KEYS));
  pairs.set(leaf.pairs.subarray(0, 2 * leaf.count));
  leaf.pairs = pairs;
}

/**
 * Abbreviates a key to a 32-bit integer, its head, by encoding as many characters as fit from position `from`. An ASCII
 * character takes 8 bits, and any other takes a 1 bit followed by its 16 bits. This preserves the order: a smaller key
 * never has a larger head.
 */
function headOf(key: string, from: number): number {
  let head = 0;
  for (let at = from, free = 32; free > 0 && at < key.length; at += 1) {
    const code = key.charCodeAt(at);
    const bits = code < 0x80 ? code : 0x10000 | code;
    free -= code < 0x80 ? 8 : 17;
    head |= free >= 0 ? bits << free : bits >>> -free;
  }
  return head >>> 0;
}

function sharedLength(one: string, other: string): number {
  let length = 0;
  while (length < one.length && one[length] === other[length]) length += 1;
  return length;
}

/** The index of the last string that is at most `key`. The first string must be at most `key`. */
function lastUpTo(sorted: readonly string[], key: string): number {
  let low = 1;
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (key < (sorted[middle] ?? '')) high = middle;
    else low = middle + 1;
  }
  return low - 1;
}
