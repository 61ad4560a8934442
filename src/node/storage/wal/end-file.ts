import { crc32 } from '../../../core/raft/checksum.ts';
import { corrupt } from '../errors.ts';
import { writeAll } from '../private-files.ts';
import { readExactly, type LogFile } from './file.ts';

/**
 * Logs of this generation or a higher one had an end file before their head was written. Releases before 1.0.0 have no
 * end file, and start at generation 1.
 */
export const GUARDED_GENERATION = 2 ** 24;

/** generation (4), end (8), checksum (4) */
const BYTES = 16;
const CHECKSUM_AT = 12;

/**
 * Records how far the log is known to be durable. Without it, a log that has lost its tail would look like one whose
 * last write was torn, and its member would forget votes and entries.
 *
 * The position is written after the log's flush, and needs no flush of its own: an older position is still true.
 */
export class EndFile {
  constructor(private readonly file: LogFile) {}

  /** Throws if the log has lost records. Its valid records reach up to `end`, and its file has `size` bytes. */
  check(generation: number, end: number, size: number): void {
    if (this.#isShortened(generation, end, size)) throw corrupt('its last records are missing');
  }

  #isShortened(generation: number, end: number, size: number): boolean {
    // If this file is damaged too, an incomplete record is more likely the same damage than a torn write.
    if (this.file.getSize() < BYTES) return generation >= GUARDED_GENERATION && end < size;
    const bytes = readExactly(this.file, 0, BYTES);
    const fields = new DataView(bytes.buffer);
    // A crash has torn the position, so it says nothing.
    if (fields.getUint32(CHECKSUM_AT) !== crc32(bytes.subarray(0, CHECKSUM_AT))) return false;
    const known = fields.getUint32(0);
    return known > generation || (known === generation && fields.getFloat64(4) > end);
  }

  /** Call this before the first `advance`. It makes the file's size durable. */
  begin(generation: number, end: number): void {
    const isNew = this.file.getSize() < BYTES;
    this.advance(generation, end);
    if (isNew) this.file.flush();
  }

  /** The log must be durable up to `end`, and must never be truncated before it. */
  advance(generation: number, end: number): void {
    const bytes = new Uint8Array(BYTES);
    const fields = new DataView(bytes.buffer);
    fields.setUint32(0, generation);
    fields.setFloat64(4, end);
    fields.setUint32(CHECKSUM_AT, crc32(bytes.subarray(0, CHECKSUM_AT)));
    writeAll(this.file, bytes, 0);
  }
}
