import { encodeRegister } from '../../../core/abd/codec.ts';
import type { ReplicaState } from '../../../core/abd/register.ts';
import { Reader, Writer } from '../../../core/common/bytes.ts';
import {
  encodeEntries,
  encodeSnapshotMetadata,
  readMemberId,
  writeMemberId,
} from '../../../core/raft/entry-codec.ts';
import type { HardState } from '../../../core/raft/log-entry.ts';
import type { StoredChunk } from '../chunks.ts';
import type { WriteBatch } from '../storage.ts';
import type { StoredRun, StoredSnapshot } from '../stored.ts';
import { FRAME_BYTES } from './format.ts';

export interface ChunkContent extends Omit<StoredChunk, 'bytes'> {
  readonly data: Uint8Array;
}

/** The content of a record: a write batch, or a part of a rewritten log. */
export interface RecordContent {
  readonly hardState: HardState | null;
  readonly replica: ReplicaState | null;
  readonly truncateFrom: number | null;
  /** The entries that the batch adds, after the truncation. */
  readonly run: StoredRun | null;
  readonly snapshot: StoredSnapshot | null;
  /** A chunk of a large snapshot. */
  readonly chunk: ChunkContent | null;
  /** A large snapshot, whose chunks are in earlier records. */
  readonly chunked: { readonly metadata: Uint8Array; readonly ids: readonly number[] } | null;
  readonly compactTo: number | null;
  /** The encoded registers. */
  readonly registers: readonly Uint8Array[];
}

export const NO_CONTENT: RecordContent = {
  hardState: null,
  replica: null,
  truncateFrom: null,
  run: null,
  snapshot: null,
  chunk: null,
  chunked: null,
  compactTo: null,
  registers: [],
};

/** Converts a batch into a record. If the batch's snapshot has no inline data, `chunks` lists its chunks. */
export function contentOf(batch: WriteBatch, chunks: readonly StoredChunk[]): RecordContent {
  const { hardState, snapshot, truncateFrom, compactTo, entries, registers = [], replica = null } = batch;
  const [first] = entries;
  const last = entries.at(-1);
  return {
    hardState,
    replica,
    truncateFrom,
    compactTo,
    chunk: null,
    run:
      first === undefined || last === undefined
        ? null
        : { first: first.index, last: last.index, bytes: encodeEntries(entries) },
    ...snapshotContent(snapshot, chunks),
    registers: registers.map((register) => encodeRegister(register)),
  };
}

function snapshotContent(
  snapshot: WriteBatch['snapshot'],
  chunks: readonly StoredChunk[],
): Pick<RecordContent, 'snapshot' | 'chunked'> {
  if (snapshot === null) return { snapshot: null, chunked: null };
  const { data } = snapshot;
  const metadata = encodeSnapshotMetadata(snapshot.metadata);
  if (data !== null) return { snapshot: { metadata, data }, chunked: null };
  return { snapshot: null, chunked: { metadata, ids: chunks.map(({ id }) => id) } };
}

/** The initial buffer size for a record, not counting snapshot data. */
const SMALL_PARTS_BYTES = 1024;

/** The bit flags in a payload's first byte, which indicate the parts that are present. */
const PARTS = {
  hardState: 1,
  replica: 2,
  truncateFrom: 4,
  run: 8,
  snapshot: 16,
  compactTo: 32,
  chunk: 64,
  chunked: 128,
} as const;
type Part = keyof typeof PARTS;

/** Encodes a record: free space for the frame, then the payload. */
export function encodeRecord(content: RecordContent): Uint8Array<ArrayBuffer> {
  const { hardState, replica, truncateFrom, run, snapshot, chunk, chunked, compactTo, registers } = content;
  // Size the buffer for the snapshot data in advance, so that it need not grow repeatedly.
  const writer = new Writer(SMALL_PARTS_BYTES + (snapshot?.data.length ?? chunk?.data.length ?? 0));
  for (let free = 0; free < FRAME_BYTES; free += 1) writer.byte(0);
  const parts = Object.keys(PARTS) as Part[];
  writer.byte(parts.reduce((bits, part) => (content[part] === null ? bits : bits | PARTS[part]), 0));
  if (hardState !== null) writeHardState(writer, hardState);
  if (replica !== null) {
    writer.integer(replica.ready);
    writer.integer(replica.sealed);
  }
  if (truncateFrom !== null) writer.integer(truncateFrom);
  if (run !== null) {
    writer.integer(run.first);
    writer.integer(run.last);
    writer.bytes(run.bytes);
  }
  if (snapshot !== null) {
    writer.bytes(snapshot.metadata);
    writer.bytes(snapshot.data);
  }
  if (chunk !== null) {
    writer.integer(chunk.id);
    writer.text(chunk.digest);
    writer.integer(chunk.checksum);
    writer.bytes(chunk.data);
  }
  if (chunked !== null) {
    writer.bytes(chunked.metadata);
    writer.integer(chunked.ids.length);
    for (const id of chunked.ids) writer.integer(id);
  }
  if (compactTo !== null) writer.integer(compactTo);
  writer.integer(registers.length);
  for (const register of registers) writer.bytes(register);
  return writer.finish();
}

const MAX_DIGEST_BYTES = 100;

/**
 * Splits a record into its parts, or throws `DecodeError`. Entries, snapshots and registers are not decoded, but
 * returned as views into `payload`.
 */
export function decodeRecord(payload: Uint8Array): RecordContent {
  const reader = new Reader(payload);
  const bits = reader.byte();
  const part = <T>(name: Part, read: () => T): T | null => ((bits & PARTS[name]) === 0 ? null : read());
  const bytes = (): Uint8Array => reader.bytes(payload.length);
  const content = {
    hardState: part('hardState', () => readHardState(reader)),
    replica: part('replica', () => ({ ready: reader.integer(), sealed: reader.integer() })),
    truncateFrom: part('truncateFrom', () => reader.integer()),
    run: part('run', () => ({ first: reader.integer(), last: reader.integer(), bytes: bytes() })),
    snapshot: part('snapshot', () => ({ metadata: bytes(), data: bytes() })),
    chunk: part('chunk', () => ({
      id: reader.integer(),
      digest: reader.text(MAX_DIGEST_BYTES),
      checksum: reader.integer(),
      data: bytes(),
    })),
    chunked: part('chunked', () => ({
      metadata: bytes(),
      ids: Array.from({ length: reader.count(payload.length) }, () => reader.integer()),
    })),
    compactTo: part('compactTo', () => reader.integer()),
    registers: Array.from({ length: reader.count(payload.length) }, bytes),
  };
  reader.end();
  return content;
}

function writeHardState(writer: Writer, { term, votedFor, commitIndex }: HardState): void {
  writer.integer(term);
  writer.bool(votedFor !== null);
  if (votedFor !== null) writeMemberId(writer, votedFor);
  writer.integer(commitIndex);
}

function readHardState(reader: Reader): HardState {
  const term = reader.integer();
  const votedFor = reader.bool() ? readMemberId(reader) : null;
  return { term, votedFor, commitIndex: reader.integer() };
}
