const END_BYTES = 16;
const START = [0x811c9dc5, 0x1b873593] as const;

/**
 * An incremental, order-sensitive 64-bit hash. The simulator uses it to check that two runs of one seed are identical.
 */
export class TraceHash {
  /**
   * The hash's low and high words. They are in a typed array because a plain field may store a 32-bit number on the
   * heap.
   */
  readonly #words = Int32Array.from(START);

  /** Starts a new hash. */
  clear(): void {
    this.#words[0] = START[0];
    this.#words[1] = START[1];
  }

  add(value: number): void {
    const word = value | 0;
    const low = Math.imul((this.#words[0] ?? 0) ^ word, 0x01000193);
    const high = Math.imul((this.#words[1] ?? 0) ^ (word + (low >>> 15)), 0x85ebca6b);
    this.#words[0] = low;
    this.#words[1] = high ^ (high >>> 13);
  }

  /** Adds a safe integer of any size. */
  number(value: number): void {
    this.add(value);
    if (value > 0x7fffffff || value < 0) this.add(Math.floor(value / 0x1_0000_0000));
  }

  bytes(value: Uint8Array): void {
    const { length } = value;
    this.number(length);
    this.#part(value, 0, length);
  }

  /** Adds the length, the start and the end of `value`. */
  ends(value: Uint8Array): void {
    const { length } = value;
    if (length <= 2 * END_BYTES) {
      this.bytes(value);
      return;
    }
    this.number(length);
    this.#part(value, 0, END_BYTES);
    this.#part(value, length - END_BYTES, length);
  }

  /**
   * Hashes a byte range, four bytes at a time. `add` is inlined here, because passing a full 32-bit word to a function
   * would allocate a heap number.
   */
  #part(value: Uint8Array, from: number, to: number): void {
    let { low, high } = this;
    for (let at = from; at < to; at += 4) {
      const word = wordAt(value, at);
      low = Math.imul(low ^ word, 0x01000193);
      high = Math.imul(high ^ (word + (low >>> 15)), 0x85ebca6b);
      high ^= high >>> 13;
    }
    this.#words[0] = low;
    this.#words[1] = high;
  }

  text(value: string): void {
    const { length } = value;
    let { low, high } = this;
    for (let position = 0; position < length; position += 1) {
      const word = value.charCodeAt(position);
      low = Math.imul(low ^ word, 0x01000193);
      high = Math.imul(high ^ (word + (low >>> 15)), 0x85ebca6b);
      high ^= high >>> 13;
    }
    this.#words[0] = low;
    this.#words[1] = high;
  }

  /** The low half of the hash, as a signed 32-bit integer. */
  get low(): number {
    return this.#words[0] ?? 0;
  }

  /** The high half of the hash, as a signed 32-bit integer. */
  get high(): number {
    return this.#words[1] ?? 0;
  }

  /** The hash as sixteen hexadecimal digits. */
  digest(): string {
    return hexOf(this.high, this.low);
  }
}

/** Reads a little-endian 32-bit integer at offset `at`. Bytes beyond the end count as zeros. */
export function wordAt(bytes: Uint8Array, at: number): number {
  return (
    (bytes[at] ?? 0) |
    ((bytes[at + 1] ?? 0) << 8) |
    ((bytes[at + 2] ?? 0) << 16) |
    ((bytes[at + 3] ?? 0) << 24)
  );
}

/** Two 32-bit words as hexadecimal digits. */
export function hexOf(high: number, low: number): string {
  const hex = (word: number): string => (word >>> 0).toString(16).padStart(8, '0');
  return hex(high) + hex(low);
}
