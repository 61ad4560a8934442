import { Reader } from '../common/bytes.ts';

/** How many records a block has at most. */
export const BLOCK_SLOTS = 128;
/**
 * Records larger than this get their own buffer, so that a write shifts at most 64 KiB in the block's shared buffer.
 */
export const MAX_PACKED_BYTES = 512;

export const NO_RECORD = new Uint8Array();

/** Stores variable-length records in numbered slots. Small records are packed into one buffer, in slot order. */
export class RecordBlock {
  #packed = NO_RECORD;
  /** The end offset of each slot in `#packed`. Empty slots and large records occupy no bytes in that buffer. */
  #ends: number[] = [];
  /** The large records, by slot. Their bytes are never modified. The map is created on first use. */
  #large: Map<number, Uint8Array> | null = null;
  #count = 0;
  /** Reads `#packed`. A write looks at several records, and would otherwise allocate a reader for each. */
  #reader = new Reader(NO_RECORD);

  /** `ItemTable` uses `generation` for copy-on-write: a block from an earlier generation may be shared with a view. */
  constructor(readonly generation: number) {}

  /** How many slots there are, the empty ones included. */
  get slots(): number {
    return this.#ends.length;
  }

  /** How many records there are. */
  get count(): number {
    return this.#count;
  }

  /** All records concatenated, or null if any is too large for the shared buffer. Valid until the next change. */
  get joined(): Uint8Array | null {
    return this.#large?.size ? null : this.#packed.subarray(0, this.#startOf(this.slots));
  }

  has(slot: number): boolean {
    return this.#startOf(slot) < this.#startOf(slot + 1) || this.#large?.has(slot) === true;
  }

  /** A view of the record's bytes, valid until the block next changes. */
  record(slot: number): Uint8Array {
    return this.#large?.get(slot) ?? this.#packed.subarray(this.#startOf(slot), this.#startOf(slot + 1));
  }

  /** A reader at the start of the record, valid until the block's next use. It does not stop at the record's end. */
  reader(slot: number): Reader {
    const large = this.#large?.get(slot);
    return large === undefined ? this.#reader.seek(this.#startOf(slot)) : new Reader(large);
  }

  /**
   * Stores a record in an existing slot, or in a new slot at the end. Passing `NO_RECORD` empties the slot. Set
   * `mayKeep` if the bytes will never be modified, so that a large record need not be copied.
   */
  put(slot: number, record: Uint8Array, mayKeep: boolean): void {
    if (slot === this.slots) this.#ends.push(this.#startOf(slot));
    else if (this.has(slot)) this.#count -= 1;
    if (record.length > 0) this.#count += 1;
    const isLarge = record.length > MAX_PACKED_BYTES;
    if (isLarge) (this.#large ??= new Map()).set(slot, mayKeep ? record : record.slice());
    else this.#large?.delete(slot);
    this.#pack(slot, isLarge ? NO_RECORD : record);
  }

  /** Moves a record to an earlier slot. The slots from `to` to `from - 1` must be empty. */
  moveDown(from: number, to: number): void {
    this.#ends.fill(this.#startOf(from + 1), to, from);
    const large = this.#large?.get(from);
    this.#large?.delete(from);
    if (large !== undefined) this.#large?.set(to, large);
  }

  /** Removes `slot` and all later slots. They must be empty. */
  cutAt(slot: number): void {
    this.#ends = this.#ends.slice(0, slot);
  }

  copy(generation: number): RecordBlock {
    const copy = new RecordBlock(generation);
    copy.#setPacked(this.#packed.slice());
    copy.#ends = this.#ends.slice();
    copy.#large = this.#large && new Map(this.#large);
    copy.#count = this.#count;
    return copy;
  }

  #pack(slot: number, record: Uint8Array): void {
    const start = this.#startOf(slot);
    const end = this.#startOf(slot + 1);
    const growth = record.length - (end - start);
    if (growth !== 0) {
      const length = this.#startOf(this.slots);
      const needed = Math.max(length, length + growth);
      // Estimate the size of the full block from the average slot so far, to avoid repeated reallocation.
      const expected = Math.min(Math.ceil((needed * BLOCK_SLOTS) / this.slots), 8 * needed);
      if (needed > this.#packed.length) this.#resize(expected, length);
      if (end < length) this.#packed.copyWithin(end + growth, end, length);
      for (let at = slot; at < this.slots; at += 1) this.#ends[at] = (this.#ends[at] ?? 0) + growth;
      if (growth < 0 && 2 * expected < this.#packed.length) this.#resize(needed, needed);
    }
    this.#packed.set(record, start);
  }

  /** Reallocates the buffer, keeping its first `length` bytes. Adds about 3% of spare capacity for growing records. */
  #resize(capacity: number, length: number): void {
    const packed = new Uint8Array(capacity + (capacity >> 5));
    packed.set(this.#packed.subarray(0, length));
    this.#setPacked(packed);
  }

  #setPacked(packed: Uint8Array<ArrayBuffer>): void {
    this.#packed = packed;
    this.#reader = new Reader(packed);
  }

  #startOf(slot: number): number {
    return slot === 0 ? 0 : (this.#ends[slot - 1] ?? 0);
  }
}
