import CRC32 from 'crc-32';

const POLYNOMIAL = 0xedb88320;

/**
 * Computes the CRC-32 of IEEE 802.3, which detects accidental corruption but not tampering. To compute a checksum
 * incrementally, pass the checksum of the preceding bytes as `before`.
 */
export function crc32(bytes: Uint8Array, before = 0): number {
  return CRC32.buf(bytes, before) >>> 0;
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
