import { deflateSync, Inflate, inflateSync } from 'fflate';
import { DecodeError, Writer, type Reader } from './bytes.ts';

/**
 * Compresses large commands with DEFLATE. Everything here is synchronous, because a node that
 * applies its log cannot wait. That rules out `DecompressionStream`. The writing node compresses a command once, which
 * benefits every link and disk. Snapshots are not compressed even in transit, because that would cost CPU time for each
 * receiver.
 */

/** Smaller commands are not compressed, because that would cost more CPU time than it saves across all tabs. */
const MIN_BYTES = 8192;
/** Larger commands are not compressed, because compression blocks the node and delays its heartbeats. */
const MAX_BYTES = 512 * 1024;
/** The fastest level and the smallest tables. Higher settings take twice as long, and save a few percent. */
const SETTINGS = { level: 1, mem: 0 } as const;
/** The compressed size must be below this fraction of the original. */
const WORTHWHILE = 0.75;
/**
 * The size of the chunks that are compressed separately. The largest value allowed by default fits into one. Decoding
 * stops at the first chunk that inflates to more than its declared size.
 */
const CHUNK_BYTES = 80 * 1024;
/** The maximum size of a compressed chunk. DEFLATE makes incompressible data slightly larger. */
const MAX_DEFLATED_BYTES = CHUNK_BYTES + 1024;

/**
 * Compresses the bytes into the format that `readCompressed` reads. Returns null if the input is too short, too long or
 * does not compress well.
 */
export function compress(bytes: Uint8Array): Uint8Array<ArrayBuffer> | null {
  const { length } = bytes;
  if (length < MIN_BYTES || length > MAX_BYTES || !isPromising(bytes)) return null;
  const writer = new Writer(length >> 1);
  writer.integer(length);
  for (let at = 0; at < length; at += CHUNK_BYTES)
    writer.bytes(deflateSync(bytes.subarray(at, at + CHUNK_BYTES), SETTINGS));
  return writer.length < WORTHWHILE * length ? writer.view() : null;
}

const SAMPLES = 512;
/**
 * Compression is attempted only if two sampled bytes are equal with more than this probability. Typical values are 1 in
 * 15 for text, 1 in 64 for Base64, and 1 in 256 for compressed data.
 */
const MIN_EQUAL = 1 / 40;
const counts = new Uint16Array(256);

/** Cheaply predicts whether the data will compress, by checking a sample for frequently repeated byte values. */
function isPromising(bytes: Uint8Array): boolean {
  counts.fill(0);
  const stride = bytes.length / SAMPLES;
  let equalPairs = 0;
  for (let at = 0; at < SAMPLES; at += 1) {
    const byte = bytes[Math.floor(at * stride)] ?? 0;
    const before = counts[byte] ?? 0;
    equalPairs += before;
    counts[byte] = before + 1;
  }
  return equalPairs > MIN_EQUAL * ((SAMPLES * (SAMPLES - 1)) / 2);
}

/** Reads the uncompressed length at the start of the output of `compress`. Throws `DecodeError`. */
export function readCompressedLength(reader: Reader): number {
  const length = reader.integer();
  if (length > MAX_BYTES) throw new DecodeError(`${length} compressed bytes, but the limit is ${MAX_BYTES}`);
  return length;
}

/** Reads what `compress` wrote. Throws `DecodeError`, and allocates no more than the size limit. */
export function readCompressed(reader: Reader): Uint8Array<ArrayBuffer> {
  const length = readCompressedLength(reader);
  // Allocate one extra byte, to detect a chunk that inflates to more than its declared size.
  const whole = new Uint8Array(length + 1);
  for (let at = 0; at < length; at += CHUNK_BYTES) {
    const expected = Math.min(CHUNK_BYTES, length - at);
    const found = inflate(reader.bytes(MAX_DEFLATED_BYTES), whole.subarray(at, at + expected + 1));
    if (found !== expected) throw new DecodeError('compressed data has another length than it says');
  }
  return whole.subarray(0, length);
}

/** `readCompressedStart` inflates this many bytes at a time. */
const PEEK_BYTES = 512;

/** Decompresses only the start of the output of `compress`: usually a few hundred bytes. Throws `DecodeError`. */
export function readCompressedStart(reader: Reader): Uint8Array {
  readCompressedLength(reader);
  const deflated = reader.bytes(MAX_DEFLATED_BYTES);
  let start: Uint8Array = new Uint8Array();
  const stream = new Inflate((bytes) => (start = bytes));
  try {
    for (let at = 0; at < deflated.length && start.length === 0; at += PEEK_BYTES)
      stream.push(deflated.subarray(at, at + PEEK_BYTES));
  } catch {
    throw new DecodeError('compressed data is damaged');
  }
  return start;
}

/** Returns how many bytes of `out` were filled. */
function inflate(deflated: Uint8Array, out: Uint8Array): number {
  try {
    return inflateSync(deflated, { out }).length;
  } catch {
    throw new DecodeError('compressed data is damaged');
  }
}
