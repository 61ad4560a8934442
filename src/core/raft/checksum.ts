const POLYNOMIAL = 0xedb88320;
/**
 * The number of bytes processed per loop iteration, with one lookup table for each (slicing-by-8). Processing one byte
 * at a time would take seconds for a large snapshot.
 */
const STRIDE = 8;
const SIZE = 256;

/**
 * `TABLES[t * SIZE + byte]` is the contribution of `byte` to the checksum when `t` more bytes follow it in a stride.
 */
const TABLES = createTables();

function createTables(): Int32Array {
  const tables = new Int32Array(STRIDE * SIZE);
  for (let byte = 0; byte < SIZE; byte += 1) {
    let value = byte;
    for (let bit = 0; bit < 8; bit += 1) value = value & 1 ? (value >>> 1) ^ POLYNOMIAL : value >>> 1;
    tables[byte] = value;
  }
  for (let at = SIZE; at < tables.length; at += 1) {
    const value = tables[at - SIZE] ?? 0;
    tables[at] = (value >>> 8) ^ (tables[value & 0xff] ?? 0);
  }
  return tables;
}

/**
 * Computes the CRC-32 of IEEE 802.3, which detects accidental corruption but not tampering. To compute a checksum
 * incrementally, pass the checksum of the preceding bytes as `before`.
 */
export function crc32(bytes: Uint8Array, before = 0): number {
  let value = ~before;
  let at = 0;
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  for (const last = bytes.length - STRIDE; at <= last; at += STRIDE)
    value = ofWord(4 * SIZE, words.getInt32(at, true) ^ value) ^ ofWord(0, words.getInt32(at + 4, true));
  for (; at < bytes.length; at += 1) value = (value >>> 8) ^ (TABLES[((bytes[at] ?? 0) ^ value) & 0xff] ?? 0);
  return (value ^ -1) >>> 0;
}

/** The contribution of four bytes to the checksum. `table` is the offset in `TABLES` for the last byte. */
function ofWord(table: number, word: number): number {
  return (
    (TABLES[table + 3 * SIZE + (word & 0xff)] ?? 0) ^
    (TABLES[table + 2 * SIZE + ((word >>> 8) & 0xff)] ?? 0) ^
    (TABLES[table + SIZE + ((word >>> 16) & 0xff)] ?? 0) ^
    (TABLES[table + (word >>> 24)] ?? 0)
  );
}

/** Combines the checksums of two consecutive byte sequences. `length` is the length of the second. */
export function joinedChecksum(before: number, after: number, length: number): number {
  let shift = 1 << 31; // x^0
  let power = 1 << 23; // x^8, for one byte
  for (let left = length; left > 0; left = Math.floor(left / 2)) {
    if (left % 2 === 1) shift = product(power, shift);
    power = product(power, power);
  }
  return (product(shift, before) ^ after) >>> 0;
}

/** Multiplies two polynomials modulo the CRC polynomial. The highest bit is the coefficient of x^0. */
function product(a: number, b: number): number {
  let result = 0;
  for (let bit = 31, rest = b; bit >= 0; bit -= 1) {
    if ((a >>> bit) & 1) result ^= rest;
    rest = rest & 1 ? (rest >>> 1) ^ POLYNOMIAL : rest >>> 1;
  }
  return result;
}
