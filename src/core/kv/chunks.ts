import { DecodeError, type Reader, type Writer } from '../common/bytes.ts';
import { createRandom, mixSeed, nextFraction } from '../common/random.ts';
import { ItemTable, type TableView } from './item-table.ts';
import { readItem, readKey, writeRecord } from './item.ts';
import { MAX_TEXT_BYTES } from './limits.ts';
import { OwnerIndex } from './owner-index.ts';
import { MAX_PACKED_BYTES } from './record-block.ts';

/** A sanity limit on the key count of a possibly corrupt snapshot. The largest valid state has far fewer keys. */
const MAX_KEYS = 30_000_000;
/** The number of integers between a record's value and its owner: `created`, `modified` and `version`. */
const REVISION_FIELDS = 3;
/**
 * A record that fills at least this fraction of its chunk is kept as a view of the chunk. Smaller records are copied,
 * because a view keeps the whole chunk in memory.
 */
const MIN_KEPT_SHARE = 1 / 5;

/**
 * Appends the items to `writer`, and yields its contents in chunks of about `chunkBytes`. Chunk boundaries are chosen
 * by hashing keys, not at fixed offsets (content-defined chunking). Unchanged items therefore usually form the same
 * chunks as in the previous snapshot, even if earlier items have changed.
 */
export function* itemChunks(
  writer: Writer,
  { blocks, size, firstRevision }: TableView,
  hasRevisions: boolean,
  chunkBytes: number,
): Generator<Uint8Array<ArrayBuffer>, void> {
  writer.integer(size);
  // The header changes with every snapshot, so it gets a chunk of its own.
  yield writer.finish();
  writer.clear();
  const areRecordsFinal = hasRevisions && firstRevision === 0;
  for (const block of blocks) {
    const { joined } = block;
    // Fast path: copy the whole block, because the chunk is still too short to end within it.
    if (areRecordsFinal && joined !== null && writer.length + joined.length < chunkBytes / 2) {
      writer.raw(joined);
      continue;
    }
    for (let slot = 0; slot < block.slots; slot += 1) {
      if (!block.has(slot)) continue;
      const key = readKey(block.reader(slot));
      const begin = writer.length;
      if (areRecordsFinal) writer.raw(block.record(slot));
      else writeRecord(writer, key, readItem(block.reader(slot), firstRevision), hasRevisions);
      if (!isChunkEnd(key, writer.length - begin, writer.length, chunkBytes)) continue;
      yield writer.finish();
      writer.clear();
    }
  }
  if (writer.length > 0) yield writer.finish();
}

export function* followedBy(
  body: Generator<Uint8Array<ArrayBuffer>, void>,
  tail: Uint8Array<ArrayBuffer>,
): Generator<Uint8Array<ArrayBuffer>, void> {
  yield* body;
  if (tail.length > 0) yield tail;
}

/**
 * Whether to end the current chunk, which has `length` bytes, after this record. The minimum chunk size does not apply
 * after a large record. If it did, every chunk would hold the same number of large records, and deleting one key would
 * shift all later chunk boundaries.
 */
function isChunkEnd(key: string, recordBytes: number, length: number, chunkBytes: number): boolean {
  if (length >= 2 * chunkBytes) return true;
  const isLarge = recordBytes > Math.max(MAX_PACKED_BYTES, chunkBytes / 8);
  if (!isLarge && length < chunkBytes / 2) return false;
  return nextFraction(createRandom(mixSeed(1, key))) < ((isLarge ? 1 : 4) * recordBytes) / chunkBytes;
}

/** The items of a snapshot that is read in chunks. */
export class ArrivingItems {
  readonly items = new ItemTable();
  readonly owned = new OwnerIndex();
  /** The number of items left to read, or null until the item count has been read. */
  #left: number | null = null;

  constructor(private readonly hasRevisions: boolean) {}

  /** Reads all complete items, and leaves the rest unread. Throws `DecodeError`. */
  read(reader: Reader): void {
    this.#left ??= reader.whole(() => reader.integer());
    if (this.#left === null) return;
    if (this.#left > MAX_KEYS) throw new DecodeError(`${this.#left} items, but the limit is ${MAX_KEYS}`);
    const readOne = (): true =>
      this.hasRevisions ? this.#readRecord(reader) : this.#readFirstVersion(reader);
    while (this.#left > 0 && !reader.isAtEnd && reader.whole(readOne) !== null) this.#left -= 1;
  }

  get isComplete(): boolean {
    return this.#left === 0;
  }

  #readRecord(reader: Reader): true {
    const begin = reader.position;
    const key = readKey(reader);
    reader.skipText(MAX_TEXT_BYTES);
    for (let left = REVISION_FIELDS; left > 0; left -= 1) reader.integer();
    const owner = reader.integer();
    const record = reader.since(begin);
    this.items.setRecord(key, record, record.length >= MIN_KEPT_SHARE * reader.bufferBytes);
    if (owner !== 0) this.owned.add(owner, key);
    return true;
  }

  #readFirstVersion(reader: Reader): true {
    const key = readKey(reader);
    const value = reader.text(MAX_TEXT_BYTES);
    this.items.set(key, { value, created: 0, modified: 0, version: 0, owner: 0 });
    return true;
  }
}
