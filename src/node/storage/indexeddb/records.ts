import { crc32 } from '../../../core/raft/checksum.ts';
import { encodeEntries } from '../../../core/raft/entry-codec.ts';
import type { LogEntry } from '../../../core/raft/log-entry.ts';
import { corrupt } from '../errors.ts';
import type { StoredRun } from '../stored.ts';

/**
 * Checks that a database returns only what a release has written. A read can succeed although the value's file is
 * damaged: Firefox returns `undefined` for an empty one, and no browser promises to notice changed bytes.
 */

export interface RunRecord extends StoredRun {
  /** The CRC-32 of `bytes`. Releases before 1.0.0 neither write nor read it. */
  readonly checksum?: number;
}

export function runRecordOf(first: number, entries: readonly LogEntry[]): RunRecord {
  const bytes = encodeEntries(entries);
  return { first, last: first + entries.length - 1, bytes, checksum: crc32(bytes) };
}

type Fields = Readonly<Record<string, unknown>>;

const isBytes = (value: unknown): value is Uint8Array => value instanceof Uint8Array;

const SHAPES = {
  state: ({ term, votedFor, commitIndex }: Fields) =>
    [term, commitIndex].every(Number.isSafeInteger) && (votedFor === null || typeof votedFor === 'string'),
  log: ({ bytes, checksum, commitIndex = 0 }: Fields) =>
    isBytes(bytes) &&
    Number.isSafeInteger(commitIndex) &&
    (checksum === undefined || checksum === crc32(bytes)),
  snapshot: ({ metadata, data, pieces }: Fields) =>
    isBytes(metadata) && (isBytes(data) || Array.isArray(pieces)),
  replica: ({ ready, sealed }: Fields) => [ready, sealed].every(Number.isSafeInteger),
  registers: (record: Fields) =>
    isBytes(record) || (isBytes(record['bytes']) && record['checksum'] === crc32(record['bytes'])),
};

/**
 * Throws unless the record has its store's shape. Read records with `getAll`, because `get` returns `undefined` both for
 * a damaged value and for a key that was never written.
 */
export function checkRecord(store: keyof typeof SHAPES, record: unknown): void {
  if (typeof record !== 'object' || record === null || !SHAPES[store](record as Fields))
    throw corrupt('one of its records cannot be decoded');
}
