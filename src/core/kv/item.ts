import { utf8Bytes, type Reader, type Writer } from '../common/bytes.ts';
import { MAX_TEXT_BYTES } from './limits.ts';

/** A key's value and metadata. Revisions are log indexes. */
export interface Item<V = string> {
  readonly value: V;
  /** The revision at which the key began to exist. */
  readonly created: number;
  /** The revision of the newest change. */
  readonly modified: number;
  /** How often the key was set since its creation. */
  readonly version: number;
  /** The session that owns the key, or 0 if the key is not ephemeral. */
  readonly owner: number;
}

/**
 * The fixed size that each key or lock request counts for, in addition to its strings. It covers the metadata in a
 * snapshot, and ensures that the size limit also bounds the number of keys and lock requests.
 */
const OVERHEAD_BYTES = 64;

/** The size of a key, as the state's size limit counts it. */
export function entryBytes(key: string, value: string): number {
  return OVERHEAD_BYTES + utf8Bytes(key) + utf8Bytes(value);
}

/** Computes the same size as `entryBytes`, from an encoded record. */
export function countedBytes(record: Reader): number {
  return OVERHEAD_BYTES + record.skipBytes(MAX_TEXT_BYTES) + record.skipBytes(MAX_TEXT_BYTES);
}

/** Writes a key and its item in snapshot format. Snapshots of the first cluster version have no revisions. */
export function writeRecord(
  writer: Writer,
  key: string,
  item: Item<string | Uint8Array>,
  hasRevisions: boolean,
): void {
  writer.text(key);
  if (typeof item.value === 'string') writer.text(item.value);
  else writer.bytes(item.value);
  if (!hasRevisions) return;
  writer.integer(item.created);
  writer.integer(item.modified);
  writer.integer(item.version);
  writer.integer(item.owner);
}

export function readKey(record: Reader): string {
  return record.text(MAX_TEXT_BYTES);
}

/**
 * Decodes a record's item. An item last modified before `firstRevision` is reported as newly created at that revision.
 */
export function readItem(record: Reader, firstRevision: number): Item {
  record.skipBytes(MAX_TEXT_BYTES);
  return withRevisions(record.text(MAX_TEXT_BYTES), record, firstRevision);
}

/** Like `readItem`, but the value is a view of the record's bytes. */
export function readEncodedItem(record: Reader, firstRevision: number): Item<Uint8Array> {
  record.skipBytes(MAX_TEXT_BYTES);
  return withRevisions(record.bytes(MAX_TEXT_BYTES), record, firstRevision);
}

function withRevisions<V>(value: V, record: Reader, firstRevision: number): Item<V> {
  const item = {
    value,
    created: record.integer(),
    modified: record.integer(),
    version: record.integer(),
    owner: record.integer(),
  };
  if (item.modified >= firstRevision) return item;
  return { ...item, created: firstRevision, modified: firstRevision, version: 1 };
}
