import { broken } from '../common/assert.ts';
import { isWorthKeeping, Writer, type Reader } from '../common/bytes.ts';
import { countedBytes, readEncodedItem, readItem, readKey, writeRecord, type Item } from './item.ts';
import { compareKeys, OrderedKeys } from './ordered-keys.ts';
import { keyAfter, type KeyRange } from './range.ts';
import { isHidden } from './reserved.ts';
import { BLOCK_SLOTS, NO_RECORD, RecordBlock } from './record-block.ts';

/**
 * Stores all keys and their items in creation order. Each key is one record, encoded as
 * in a snapshot, and records are grouped into blocks. A million objects would take several times the memory, and cause
 * long garbage collection pauses.
 *
 * A key's id locates its record: `id = block number * BLOCK_SLOTS + slot`.
 *
 * In exchange, every read decodes its value, and startup sorts the keys. Blocks are never merged. Compressing them or
 * keeping values on disk would save more memory, but slow every read.
 */
export class ItemTable {
  /** The blocks by number, oldest first. */
  readonly #blocks = new Map<number, RecordBlock>();
  readonly #freeNumbers: number[] = [];
  /** The number of the block to which new keys are added, or null if the next key needs a new block. */
  #newest: number | null = null;
  readonly #keys = new OrderedKeys(
    (id) => this.#keyOf(id),
    (id, key) => this.#reader(id).compareAscii(key) ?? compareKeys(this.#keyOf(id), key),
  );
  /** Incremented by `view`. Blocks of earlier generations may be shared with a view, so they are copied on write. */
  #generation = 0;
  /**
   * The revision at which the cluster was upgraded to support revisions, or 0 if no item predates that upgrade. Older
   * items report this revision as both `created` and `modified`.
   */
  #firstRevision = 0;
  #bytes = 0;
  /** Encodes the record that `set` stores. */
  #record = new Writer();

  /** The size of all keys and values, as the state's size limit counts it. */
  get bytes(): number {
    return this.#bytes;
  }

  get size(): number {
    return this.#keys.size;
  }

  get(key: string): Item | undefined {
    const id = this.#keys.get(key);
    return id === null ? undefined : this.#itemOf(id);
  }

  /** Like `get`, but the value is a view of the stored UTF-8 bytes, valid only until the table next changes. */
  getEncoded(key: string): Item<Uint8Array> | undefined {
    const id = this.#keys.get(key);
    return id === null ? undefined : readEncodedItem(this.#reader(id), this.#firstRevision);
  }

  bytesOf(key: string): number {
    const id = this.#keys.get(key);
    return id === null ? 0 : countedBytes(this.#reader(id));
  }

  set(key: string, item: Item<string | Uint8Array>): void {
    this.#record.clear();
    writeRecord(this.#record, key, item, true);
    this.setRecord(key, this.#record.view(), false);
    if (!isWorthKeeping(this.#record)) this.#record = new Writer();
  }

  /**
   * Stores an encoded record, which must include the revision fields. Set `mayKeep` if the bytes will never be
   * modified, so that the table need not copy them.
   */
  setRecord(key: string, record: Uint8Array, mayKeep: boolean): void {
    const known = this.#keys.get(key);
    const id = known ?? this.#nextId();
    this.#bytes -= this.bytesOf(key);
    this.#writable(numberOf(id)).put(id % BLOCK_SLOTS, record, mayKeep);
    this.#bytes += countedBytes(this.#reader(id));
    if (known === null) this.#keys.set(key, id);
  }

  delete(key: string): void {
    const id = this.#keys.get(key);
    if (id === null) return;
    this.#bytes -= this.bytesOf(key);
    this.#keys.delete(key);
    const number = numberOf(id);
    const block = this.#writable(number);
    block.put(id % BLOCK_SLOTS, NO_RECORD, false);
    if (block.count === 0) this.#remove(number);
    else if (4 * block.count < block.slots) this.#closeGaps(number, block);
  }

  /** Makes all existing items report `revision` as their creation. No record is rewritten, so this is O(1). */
  startRevisionsAt(revision: number): void {
    if (this.size > 0) this.#firstRevision = revision;
  }

  range({ from, to, limit, isReversed, maxChars = Infinity }: KeyRange): (readonly [string, Item])[] {
    const found: (readonly [string, Item])[] = [];
    let chars = 0;
    for (const id of isReversed ? this.#keys.downwards(to) : this.#keys.upwards(from)) {
      const key = this.#keyOf(id);
      const isPast = isReversed ? key < from : to !== null && key >= to;
      if (isPast || found.length >= limit || chars >= maxChars) break;
      if (isHidden(key, from)) continue;
      const item = this.#itemOf(id);
      found.push([key, item]);
      chars += key.length + item.value.length;
    }
    return found;
  }

  /**
   * Lists the keys directly under `folder`, a prefix that ends with a slash. Subfolders are skipped without visiting
   * all their keys, and no values are decoded.
   */
  keysIn(folder: string): string[] {
    const found: string[] = [];
    for (let from = folder; ;) {
      const [id] = this.#keys.upwards(from);
      const key = id === undefined ? '' : this.#keyOf(id);
      if (!key.startsWith(folder)) return found;
      const slash = key.indexOf('/', folder.length);
      if (slash === -1) found.push(key);
      // To skip a subfolder, replace its slash with '0', which is the next character in sort order.
      from = slash === -1 ? keyAfter(key) : `${key.slice(0, slash)}0`;
    }
  }

  /** Returns the keys that start with `prefix`, without decoding their values. */
  keysWith(prefix: string): string[] {
    const found: string[] = [];
    for (const id of this.#keys.upwards(prefix)) {
      const key = this.#keyOf(id);
      if (!key.startsWith(prefix)) break;
      found.push(key);
    }
    return found;
  }

  /** A view of the table as it is now. It copies no record, and need not be closed. */
  view(): TableView {
    this.#generation += 1;
    return new TableView([...this.#blocks.values()], this.size, this.#firstRevision);
  }

  #nextId(): number {
    if (this.#newest === null || this.#block(this.#newest).slots === BLOCK_SLOTS) {
      this.#newest = this.#freeNumbers.pop() ?? this.#blocks.size;
      this.#blocks.set(this.#newest, new RecordBlock(this.#generation));
    }
    return this.#newest * BLOCK_SLOTS + this.#block(this.#newest).slots;
  }

  #remove(number: number): void {
    this.#blocks.delete(number);
    this.#freeNumbers.push(number);
    if (this.#newest === number) this.#newest = null;
  }

  /**
   * Moves a block's records to its first slots. The key index is updated before each move, because its lookup reads the
   * key from the old slot.
   */
  #closeGaps(number: number, block: RecordBlock): void {
    let next = 0;
    for (let slot = 0; slot < block.slots; slot += 1) {
      if (!block.has(slot)) continue;
      this.#keys.set(readKey(block.reader(slot)), number * BLOCK_SLOTS + next);
      block.moveDown(slot, next);
      next += 1;
    }
    block.cutAt(next);
  }

  #writable(number: number): RecordBlock {
    const block = this.#block(number);
    if (block.generation === this.#generation) return block;
    const copy = block.copy(this.#generation);
    this.#blocks.set(number, copy);
    return copy;
  }

  #block(number: number): RecordBlock {
    return this.#blocks.get(number) ?? broken('each key has a block');
  }

  #reader(id: number): Reader {
    return this.#block(numberOf(id)).reader(id % BLOCK_SLOTS);
  }

  #keyOf(id: number): string {
    return readKey(this.#reader(id));
  }

  #itemOf(id: number): Item {
    return readItem(this.#reader(id), this.#firstRevision);
  }
}

function numberOf(id: number): number {
  return Math.floor(id / BLOCK_SLOTS);
}

/** A table as it was at one moment. */
export class TableView {
  constructor(
    readonly blocks: readonly RecordBlock[],
    readonly size: number,
    readonly firstRevision: number,
  ) {}

  /** Each key with a function that reads its item, in the order in which the keys were created. */
  *items(): IterableIterator<[string, () => Item]> {
    for (const block of this.blocks)
      for (let slot = 0; slot < block.slots; slot += 1)
        if (block.has(slot)) yield [readKey(block.reader(slot)), () => readItem(block.reader(slot), 0)];
  }

  /** Yields each key with a function that reads its value, in the order in which the keys were created. */
  *keys(): IterableIterator<[string, () => string]> {
    for (const [key, read] of this.items()) yield [key, () => read().value];
  }

  *entries(): IterableIterator<[string, string]> {
    for (const [key, readValue] of this.keys()) yield [key, readValue()];
  }
}
