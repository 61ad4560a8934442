/** Marks an empty slot. No integer equals it. */
const NONE = -0.5;
const MIN_SLOTS = 16;
/** A table with more slots than this shrinks when fewer than one in 64 is used. */
const KEPT_SLOTS = 8192;
/**
 * The multiplier for Fibonacci hashing: 2^32 divided by the golden ratio. The high bits of the product spread
 * consecutive keys evenly over the table (Knuth, vol. 3, §6.4).
 */
const SPREAD = 0x9e3779b1;

/**
 * A hash map with non-negative integer keys, optimized for many short-lived entries such as pending requests.
 *
 * A built-in `Map` reallocates its table every few hundred deletions. Once a discarded table is in the garbage
 * collector's old generation, it keeps its replacement and the entries of both alive. Short-lived entries are then
 * promoted to the old generation too, where they are expensive to collect.
 *
 * This map deletes in place instead (linear probing; Knuth, vol. 3, §6.4, algorithm R). Its table shrinks only when it
 * is large and almost empty.
 */
export class IntegerMap<V> {
  #keys = new Float64Array(MIN_SLOTS).fill(NONE);
  #values = new Array<V | undefined>(MIN_SLOTS);
  #size = 0;

  constructor(entries: Iterable<readonly [number, V]> = []) {
    for (const [key, value] of entries) this.set(key, value);
  }

  get size(): number {
    return this.#size;
  }

  has(key: number): boolean {
    return this.#keys[this.#slotOf(key)] === key;
  }

  get(key: number): V | undefined {
    return this.#values[this.#slotOf(key)];
  }

  set(key: number, value: V): void {
    if (2 * this.#size >= this.#keys.length) this.#resize(2);
    const slot = this.#slotOf(key);
    if (this.#keys[slot] !== key) this.#size += 1;
    this.#keys[slot] = key;
    this.#values[slot] = value;
  }

  delete(key: number): void {
    const slot = this.#slotOf(key);
    if (this.#keys[slot] !== key) return;
    this.#close(slot);
    this.#size -= 1;
    if (this.#keys.length > KEPT_SLOTS && 64 * this.#size < this.#keys.length) this.#resize(1 / 16);
  }

  /**
   * Returns a new array of the entries that satisfy `isWanted`, sorted by key. The caller may modify the map while it
   * iterates over the array, but `isWanted` must not modify it.
   */
  where(isWanted: (value: V, key: number) => boolean = () => true): [number, V][] {
    if (this.#size === 0) return [];
    const keys = this.#keys.filter((key, slot) => key !== NONE && isWanted(this.#values[slot] as V, key));
    return Array.from(keys.sort(), (key) => [key, this.get(key) as V]);
  }

  /** All entries in the order of their keys. The map may change during the iteration. */
  [Symbol.iterator](): Iterator<[number, V]> {
    return this.where().values();
  }

  /** The slot that holds `key`, or the empty slot where it would go. */
  #slotOf(key: number): number {
    const last = this.#keys.length - 1;
    let slot = this.#homeOf(key);
    for (let held = this.#keys[slot]; held !== key && held !== NONE; held = this.#keys[slot])
      slot = (slot + 1) & last;
    return slot;
  }

  #homeOf(key: number): number {
    return Math.imul(key, SPREAD) >>> Math.clz32(this.#keys.length - 1);
  }

  /**
   * Empties `slot`, and shifts later entries back to fill the gap. No entry moves before the slot that it hashes to.
   */
  #close(slot: number): void {
    const last = this.#keys.length - 1;
    let gap = slot;
    for (let next = (gap + 1) & last; ; next = (next + 1) & last) {
      const key = this.#keys[next] ?? NONE;
      if (key === NONE) break;
      if (((next - this.#homeOf(key)) & last) < ((next - gap) & last)) continue;
      this.#keys[gap] = key;
      this.#values[gap] = this.#values[next];
      gap = next;
    }
    this.#keys[gap] = NONE;
    this.#values[gap] = undefined;
  }

  #resize(factor: number): void {
    const keys = this.#keys;
    const values = this.#values;
    this.#keys = new Float64Array(factor * keys.length).fill(NONE);
    this.#values = new Array<V | undefined>(factor * keys.length);
    this.#size = 0;
    for (const [slot, key] of keys.entries()) if (key !== NONE) this.set(key, values[slot] as V);
  }
}
