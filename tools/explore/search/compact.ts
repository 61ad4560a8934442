/** Collections that hold tens of millions of states outside the JavaScript heap. */

const CHUNK_BITS = 14;
const CHUNK_MASK = (1 << CHUNK_BITS) - 1;

/** A list of integers. Used as a queue, it frees the items that were taken. */
export class Integers {
  readonly #chunks: (Int32Array | null)[] = [];
  #length = 0;
  #taken = 0;

  push(value: number): void {
    const chunk = (this.#chunks[this.#length >>> CHUNK_BITS] ??= new Int32Array(CHUNK_MASK + 1));
    chunk[this.#length & CHUNK_MASK] = value;
    this.#length += 1;
  }

  at(position: number): number {
    return this.#chunks[position >>> CHUNK_BITS]?.[position & CHUNK_MASK] ?? 0;
  }

  take(): number {
    const value = this.at(this.#taken);
    if ((this.#taken & CHUNK_MASK) === CHUNK_MASK) this.#chunks[this.#taken >>> CHUNK_BITS] = null;
    this.#taken += 1;
    return value;
  }
}

/** A set of integer lists that stores only a 63-bit fingerprint of each, in two adjacent slots. */
export class Fingerprints {
  #slots = new Int32Array(1 << 12);
  size = 0;

  /** Returns false if the set has the list already. */
  add(list: readonly number[]): boolean {
    let low = 0x2545f491;
    let high = 0x1b873593;
    for (const value of list) {
      low = Math.imul(low ^ value, 0x85ebca6b);
      low = Math.imul(low ^ (low >>> 15), 0x2c1b3c6d);
      low ^= low >>> 16;
      high = Math.imul(high + value, 0xc2b2ae35);
      high = Math.imul(high ^ (high >>> 13), 0x297a2d39);
      high ^= high >>> 16;
    }
    // The lowest bit marks the slots as used.
    if (!this.#put(low, high | 1)) return false;
    this.size += 1;
    if (3 * this.size > this.#slots.length) this.#grow();
    return true;
  }

  #put(low: number, high: number): boolean {
    const slots = this.#slots;
    const mask = slots.length - 1;
    let at = (low << 1) & mask;
    for (; slots[at + 1] !== 0; at = (at + 2) & mask)
      if (slots[at] === low && slots[at + 1] === high) return false;
    slots[at] = low;
    slots[at + 1] = high;
    return true;
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Int32Array(2 * old.length);
    for (let at = 0; at < old.length; at += 2)
      if (old[at + 1] !== 0) this.#put(old[at] ?? 0, old[at + 1] ?? 0);
  }
}
