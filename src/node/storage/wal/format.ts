import { DecodeError, Reader, Writer } from '../../../core/common/bytes.ts';
import { crc32 } from '../../../core/raft/checksum.ts';
import { corrupt } from '../errors.ts';
import type { StoreIdentity } from '../storage.ts';

/**
 * The bytes of a log file: a head, then records one after the other. All numbers are big-endian.
 *
 *     head     magic (8)   version (4)  length (4)       checksum (4)      body: generation, identity
 *     record   marker (4)  length (4)   checksum of the  checksum of       payload
 *                                       payload (4)      this frame (4)
 *
 * Each record is flushed before the next one is written, so a crash can tear only the last record. If there are
 * records after an invalid one, that one was once complete. Then the file is corrupt, and the log cannot be used.
 */

/**
 * The format version of a new log. Every layout change needs a new version. The fixed fields of the file's head never
 * change, so any release can recognize a version that it cannot read.
 * Versions 1 and 2 have the same layout, so such a log keeps its head until it is rewritten.
 */
export const LOG_VERSION = 3;
export const OLDEST_LOG_VERSION = 1;

export interface Head {
  readonly version: number;
  /** Increases each time the log is rewritten. If both files have a valid head, the higher generation is current. */
  readonly generation: number;
  readonly identity: StoreIdentity;
}

/** Bytes with random access. Callers must stay within `size`. */
export interface ByteSource {
  readonly size: number;
  read(at: number, length: number): Uint8Array;
}

const MAGIC = Uint8Array.from('tabraftL', (character) => character.charCodeAt(0));
const MARKER = Uint8Array.of(0xf7, 0x72, 0x65, 0x63);
const HEAD_FRAME_BYTES = 20;
/** The size of the frame before each record's payload. */
export const FRAME_BYTES = 16;
const MAX_HEAD_BYTES = 1024;
const SEARCH_BYTES = 65_536;

export function encodeHead({ version, generation, identity }: Head): Uint8Array<ArrayBuffer> {
  const writer = new Writer();
  writer.integer(generation);
  writer.text(identity.clusterId);
  writer.text(identity.memberId);
  const body = writer.finish();
  const bytes = new Uint8Array(HEAD_FRAME_BYTES + body.length);
  bytes.set(MAGIC);
  bytes.set(body, HEAD_FRAME_BYTES);
  const frame = viewOf(bytes);
  frame.setUint32(8, version);
  frame.setUint32(12, body.length);
  frame.setUint32(16, headChecksum(bytes));
  return bytes;
}

/**
 * Reads the file's head, and returns it with the offset `end` at which the records start. Returns `missing` if the file
 * is too short, as when it was just created or emptied. For an unsupported version, only `head.version` is valid.
 */
export function readHead(source: ByteSource): { head: Head; end: number } | 'missing' | 'damaged' {
  if (source.size < HEAD_FRAME_BYTES) return 'missing';
  const frame = source.read(0, HEAD_FRAME_BYTES);
  const fields = viewOf(frame);
  const length = fields.getUint32(12);
  const end = HEAD_FRAME_BYTES + length;
  if (!MAGIC.every((byte, at) => frame[at] === byte) || length > MAX_HEAD_BYTES || end > source.size)
    return 'damaged';
  const bytes = source.read(0, end);
  if (headChecksum(bytes) !== fields.getUint32(16)) return 'damaged';
  const version = fields.getUint32(8);
  if (version < OLDEST_LOG_VERSION || version > LOG_VERSION)
    return { head: { version, generation: 0, identity: { clusterId: '', memberId: '' } }, end };
  try {
    const reader = new Reader(bytes.subarray(HEAD_FRAME_BYTES));
    const generation = reader.integer();
    const identity = { clusterId: reader.text(MAX_HEAD_BYTES), memberId: reader.text(MAX_HEAD_BYTES) };
    reader.end();
    return { head: { version, generation, identity }, end };
  } catch (error) {
    if (error instanceof DecodeError) return 'damaged';
    throw error;
  }
}

/** The checksum of the whole head except the checksum itself. */
function headChecksum(bytes: Uint8Array): number {
  const covered = bytes.slice();
  covered.fill(0, 16, HEAD_FRAME_BYTES);
  return crc32(covered);
}

/** Writes the frame (marker, length and checksums) into the first `FRAME_BYTES` of `record`. */
export function frameRecord(record: Uint8Array, generation: number, at: number): void {
  const length = record.length - FRAME_BYTES;
  const checksum = crc32(record.subarray(FRAME_BYTES));
  const frame = viewOf(record);
  record.set(MARKER);
  frame.setUint32(4, length);
  frame.setUint32(8, checksum);
  frame.setUint32(12, frameChecksum({ length, checksum }, generation, at));
}

/**
 * Calls `onRecord` with each record's payload, starting at offset `from`. Returns the end offset of the last complete
 * record, after which there can only be a torn write. Throws if a record other than the last is corrupt.
 */
export function readRecords(
  source: ByteSource,
  from: number,
  generation: number,
  onRecord: (payload: Uint8Array, at: number) => void,
): number {
  let at = from;
  while (at < source.size) {
    const frame = readFrame(source, at, generation);
    if (frame === null) {
      if (hasFrameBehind(source, at, generation)) throw corrupt(`the record at byte ${at} cannot be decoded`);
      return at;
    }
    const begin = at + FRAME_BYTES;
    const end = begin + frame.length;
    if (end > source.size) return at;
    const payload = source.read(begin, frame.length);
    if (crc32(payload) !== frame.checksum) {
      if (end < source.size) throw corrupt(`the record at byte ${at} has a wrong checksum`);
      return at;
    }
    onRecord(payload, begin);
    at = end;
  }
  return at;
}

interface Frame {
  readonly length: number;
  readonly checksum: number;
}

function readFrame(source: ByteSource, at: number, generation: number): Frame | null {
  if (at + FRAME_BYTES > source.size) return null;
  const bytes = source.read(at, FRAME_BYTES);
  if (!MARKER.every((byte, position) => bytes[position] === byte)) return null;
  const fields = viewOf(bytes);
  const frame = { length: fields.getUint32(4), checksum: fields.getUint32(8) };
  return fields.getUint32(12) === frameChecksum(frame, generation, at) ? frame : null;
}

/**
 * Computes a frame's checksum. It includes the record's offset and the file's generation, so that bytes within a stored
 * value cannot be mistaken for a record.
 */
function frameChecksum({ length, checksum }: Frame, generation: number, at: number): number {
  const covered = new DataView(new ArrayBuffer(24));
  covered.setFloat64(0, generation);
  covered.setFloat64(8, at);
  covered.setUint32(16, length);
  covered.setUint32(20, checksum);
  return crc32(new Uint8Array(covered.buffer));
}

function hasFrameBehind(source: ByteSource, at: number, generation: number): boolean {
  const [first = 0] = MARKER;
  for (let from = at + 1; from + FRAME_BYTES <= source.size; from += SEARCH_BYTES) {
    const searched = source.read(from, Math.min(SEARCH_BYTES, source.size - from));
    for (let found = searched.indexOf(first); found >= 0; found = searched.indexOf(first, found + 1))
      if (readFrame(source, from + found, generation) !== null) return true;
  }
  return false;
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
