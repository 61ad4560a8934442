const POLYNOMIAL = 0xedb88320;
/** Bytes per loop step, each with its own table. One byte at a time, a large snapshot would take seconds. */
const STRIDE = 8;
const SIZE = 256;

/** At `t * SIZE + byte`: the effect of `byte` on the checksum if `t` more bytes of the step follow it. */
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
 * CRC-32 as in IEEE 802.3. It detects corruption and mix-ups, not deliberate changes. `before`: the checksum of the
 * bytes in front of these.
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

/** The product of two polynomials, modulo that of the checksum. The highest bit is the coefficient of x^0. */
function product(a: number, b: number): number {
  let result = 0;
  for (let bit = 31, rest = b; bit >= 0; bit -= 1) {
    if ((a >>> bit) & 1) result ^= rest;
    rest = rest & 1 ? (rest >>> 1) ^ POLYNOMIAL : rest >>> 1;
  }
  return result;
}
