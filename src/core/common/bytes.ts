import { assert } from './assert.ts';

/** Thrown when bytes from a peer or from disk cannot be decoded. */
export class DecodeError extends Error {
  override readonly name = 'DecodeError';
}

/** The input ended in the middle of a value. This means corruption, unless more input is still to come. */
class EndError extends DecodeError {
  constructor() {
    super('the data ends too early');
  }
}

// The encoder and decoder are created on first use, so that the library loads in Jest's jsdom, which lacks them.
let encoder: InstanceType<typeof TextEncoder> | undefined;
let decoder: InstanceType<typeof TextDecoder> | undefined;

/**
 * An ASCII string up to this length is written and read byte by byte. That is faster than the general encoder and
 * decoder.
 */
const SHORT_TEXT_BYTES = 256;

/** A safe integer needs at most this many bytes, with seven bits in each. */
const MAX_INTEGER_BYTES = 8;

/** The maximum number of UTF-8 bytes for one UTF-16 code unit. */
const MAX_UTF8_BYTES = 3;

const BEYOND_ASCII = /[\u0080-\uffff]/;

/** The length of a string in UTF-8. */
export function utf8Bytes(text: string): number {
  if (text.length > SHORT_TEXT_BYTES && !BEYOND_ASCII.test(text)) return text.length;
  let bytes = text.length;
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    if (code < 0x80) continue;
    // Add the bytes beyond the first. Each half of a surrogate pair counts as two bytes, because the pair takes four.
    bytes += code < 0x800 || (code >= 0xd800 && code < 0xe000) ? 1 : 2;
  }
  return bytes;
}

export function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a === b) return true;
  if (a.length !== b.length) return false;
  for (let position = 0; position < a.length; position += 1) if (a[position] !== b[position]) return false;
  return true;
}

/** Returns the number of UTF-16 code units that these valid UTF-8 bytes decode to. */
export function utf16Length(utf8: Uint8Array): number {
  if (isAscii(utf8, 0, utf8.length)) return utf8.length;
  let length = 0;
  // Skip continuation bytes. A four-byte character becomes a surrogate pair, so it counts as two code units.
  for (const byte of utf8) if ((byte & 0xc0) !== 0x80) length += byte >= 0xf0 ? 2 : 1;
  return length;
}

export function encodeText(text: string): Uint8Array {
  return (encoder ??= new TextEncoder()).encode(text);
}

/** Throws `DecodeError`. */
export function decodeText(bytes: Uint8Array): string {
  try {
    return (decoder ??= new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })).decode(bytes);
  } catch {
    throw new DecodeError('a text is not UTF-8');
  }
}

function isAscii(bytes: Uint8Array, from: number, to: number): boolean {
  let bits = 0;
  let at = from;
  if (to - from > SHORT_TEXT_BYTES) {
    const words = new DataView(bytes.buffer, bytes.byteOffset);
    for (; at + 8 <= to; at += 8) bits |= words.getInt32(at, true) | words.getInt32(at + 4, true);
  }
  for (; at < to; at += 1) bits |= bytes[at] ?? 0;
  return (bits & 0x80808080) === 0;
}

/** Appends to a buffer that grows. */
export class Writer {
  #buffer: Uint8Array<ArrayBuffer>;
  /** The start of the current output. Earlier bytes were returned by `cut`, and must not be overwritten. */
  #start = 0;
  #end = 0;

  /** `capacity` is the initial size of the buffer, in bytes. */
  constructor(capacity = 256) {
    this.#buffer = new Uint8Array(capacity);
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#put(value);
  }

  bool(value: boolean): void {
    this.byte(value ? 1 : 0);
  }

  /** A non-negative safe integer in base 128, low digits first (LEB128). */
  integer(value: number): void {
    assert(Number.isSafeInteger(value) && value >= 0, 'only non-negative safe integers are written');
    this.#reserve(MAX_INTEGER_BYTES);
    this.#putInteger(value);
  }

  #putInteger(value: number): void {
    let rest = value;
    for (; rest > 0x7fffffff; rest = Math.floor(rest / 0x80)) this.#put((rest % 0x80) | 0x80);
    // Switch to the faster bitwise operators once the remainder fits into 31 bits.
    for (; rest >= 0x80; rest >>>= 7) this.#put((rest & 0x7f) | 0x80);
    this.#put(rest);
  }

  /** A 32-bit integer in four bytes. */
  word(value: number): void {
    this.#reserve(4);
    for (let shift = 24; shift >= 0; shift -= 8) this.#put(value >>> shift);
  }

  /** Writes each value as `word` does. */
  words(values: readonly number[]): void {
    const { length } = values;
    this.#reserve(4 * length);
    const buffer = this.#buffer;
    let end = this.#end;
    for (let at = 0; at < length; at += 1, end += 4) {
      const value = values[at] ?? 0;
      buffer[end] = value >>> 24;
      buffer[end + 1] = value >>> 16;
      buffer[end + 2] = value >>> 8;
      buffer[end + 3] = value;
    }
    this.#end = end;
  }

  /** Writes one byte. The caller must have reserved the space. */
  #put(byte: number): void {
    this.#buffer[this.#end] = byte;
    this.#end += 1;
  }

  bytes(value: Uint8Array): void {
    this.integer(value.length);
    this.raw(value);
  }

  /** Writes the bytes without their length. */
  raw(value: Uint8Array): void {
    this.#reserve(value.length);
    this.#buffer.set(value, this.#end);
    this.#end += value.length;
  }

  text(value: string): void {
    if (!this.#shortAscii(value)) this.#anyText(value);
  }

  textOrNull(value: string | null): void {
    this.bool(value !== null);
    if (value !== null) this.text(value);
  }

  /** Writes a short ASCII string. Returns false, and writes nothing, for any other string. */
  #shortAscii(value: string): boolean {
    const { length } = value;
    if (length > SHORT_TEXT_BYTES) return false;
    // Reserve space before saving the position, because reallocating the buffer can change `#end`.
    this.#reserve(MAX_INTEGER_BYTES + length);
    const start = this.#end;
    this.#putInteger(length);
    const buffer = this.#buffer;
    const end = this.#end;
    for (let at = 0; at < length; at += 1) {
      const code = value.charCodeAt(at);
      if (code >= 0x80) {
        this.#end = start;
        return false;
      }
      buffer[end + at] = code;
    }
    this.#end += length;
    return true;
  }

  /** Encodes a string directly into the buffer, to avoid allocating an array for each string. */
  #anyText(value: string): void {
    // Leave a gap for the length prefix, which is known only after the string has been encoded.
    this.#reserve(MAX_INTEGER_BYTES);
    this.#end += MAX_INTEGER_BYTES;
    const before = this.length;
    // First reserve one byte per code unit, which is enough for ASCII. Reserve the worst case only for any remainder.
    let rest = value;
    for (let room = 1; rest !== ''; room = MAX_UTF8_BYTES) {
      this.#reserve(room * rest.length);
      const { read, written } = (encoder ??= new TextEncoder()).encodeInto(
        rest,
        this.#buffer.subarray(this.#end),
      );
      this.#end += written;
      rest = rest.slice(read);
    }
    const length = this.length - before;
    const begin = this.#end - length;
    this.#end = begin - MAX_INTEGER_BYTES;
    this.#putInteger(length);
    this.#buffer.copyWithin(this.#end, begin, begin + length);
    this.#end += length;
  }

  get length(): number {
    return this.#end - this.#start;
  }

  /** The written bytes, not copied. Valid until the next write. */
  view(): Uint8Array<ArrayBuffer> {
    return this.#buffer.subarray(this.#start, this.#end);
  }

  /** A copy of the written bytes. */
  finish(): Uint8Array<ArrayBuffer> {
    return this.view().slice();
  }

  /** Returns a view of the bytes written so far, and starts a new output after them, so that the view stays valid. */
  cut(): Uint8Array<ArrayBuffer> {
    const bytes = this.view();
    this.#start = this.#end;
    return bytes;
  }

  /** Removes everything after the first `length` bytes. */
  truncate(length: number): void {
    assert(length <= this.length, 'only what was written is taken back');
    this.#end = this.#start + length;
  }

  /** Removes everything written, and keeps the buffer. */
  clear(): void {
    this.#end = this.#start;
  }

  get capacity(): number {
    return this.#buffer.length;
  }

  #reserve(more: number): void {
    if (this.#end + more <= this.#buffer.length) return;
    const written = this.view();
    // Bytes returned by `cut` stay in the old buffer, so a new one of the same size is usually enough. Double the
    // capacity only if the current output alone has filled the buffer.
    const capacity = this.#buffer.length * (this.#start === 0 ? 2 : 1);
    this.#buffer = new Uint8Array(Math.max(written.length + more, capacity));
    this.#buffer.set(written);
    this.#start = 0;
    this.#end = written.length;
  }
}

/** Joins `parts` into a new array. Pass their total length as `bytes` if it is already known. */
export function concatenate(
  parts: readonly Uint8Array[],
  bytes = parts.reduce((sum, { length }) => sum + length, 0),
): Uint8Array<ArrayBuffer> {
  const whole = new Uint8Array(bytes);
  let position = 0;
  for (const part of parts) {
    whole.set(part, position);
    position += part.length;
  }
  return whole;
}

/** The largest buffer kept for reuse. Usually only a large snapshot needs more. */
const MAX_SPARE_BYTES = 4 * 1024 * 1024;

/** Whether the writer's buffer is small enough to keep for reuse. */
export function isWorthKeeping(writer: Writer): boolean {
  return writer.capacity <= MAX_SPARE_BYTES;
}

/** A pool of reusable writers. One is not enough, because calls to `encoded` can be nested. */
const spareWriters: Writer[] = [];

/** Calls `use` with the output of `write`. The buffer is reused, so the bytes are valid only until `use` returns. */
export function lendEncoded<T>(
  write: (writer: Writer) => void,
  use: (bytes: Uint8Array<ArrayBuffer>) => T,
): T {
  const writer = spareWriters.pop() ?? new Writer();
  writer.clear();
  write(writer);
  const result = use(writer.view());
  if (isWorthKeeping(writer)) spareWriters.push(writer);
  return result;
}

/** Returns a copy of the bytes that `write` writes. */
export function encoded(write: (writer: Writer) => void): Uint8Array<ArrayBuffer> {
  return lendEncoded(write, (bytes) => bytes.slice());
}

/**
 * Reusable arrays of character codes, indexed by length. `String.fromCharCode` needs one of exactly the right length.
 */
const codesOf: number[][] = [];

const SHARED_BYTES = 32 * 1024;
/** `encodePooled` copies results larger than this into their own buffer. */
const MAX_SHARE_BYTES = 1024;
// The PURE annotation lets bundlers drop `Writer` from a bundle that never uses it, such as the guest bundle.
let shared = /* @__PURE__ */ new Writer(SHARED_BYTES);

/**
 * Like `encoded`, for many small results with similar lifetimes. They share a buffer, and each keeps the whole buffer
 * alive. `write` must not call `encodePooled`.
 */
export function encodePooled<T>(write: (writer: Writer, value: T) => void, value: T): Uint8Array {
  shared.clear();
  write(shared, value);
  if (shared.length <= MAX_SHARE_BYTES) return shared.cut();
  const bytes = shared.finish();
  if (shared.capacity > SHARED_BYTES) shared = new Writer(SHARED_BYTES);
  return bytes;
}

/**
 * Reads what `Writer` wrote. It never reads beyond its input, and never allocates memory for a length that it has not
 * checked.
 */
export class Reader {
  #position: number;

  constructor(
    private readonly input: Uint8Array,
    position = 0,
  ) {
    this.#position = position;
  }

  byte(): number {
    const value = this.input[this.#position];
    if (value === undefined) throw new EndError();
    this.#position += 1;
    return value;
  }

  bool(): boolean {
    const value = this.byte();
    if (value > 1) throw new DecodeError(`${value} is neither true nor false`);
    return value === 1;
  }

  integer(): number {
    let value = 0;
    for (let factor = 1; factor <= 0x80 ** 7; factor *= 0x80) {
      const byte = this.byte();
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) {
        if (value > Number.MAX_SAFE_INTEGER) break;
        if (byte === 0 && factor > 1) throw new DecodeError('an integer has unnecessary digits');
        return value;
      }
    }
    throw new DecodeError('an integer is too large');
  }

  /** A signed 32-bit integer. */
  word(): number {
    let value = 0;
    for (let left = 4; left > 0; left -= 1) value = (value << 8) | this.byte();
    return value;
  }

  /** A view of the input, not a copy. */
  bytes(maxBytes: number): Uint8Array {
    return this.#view(this.#lengthWithin(maxBytes));
  }

  text(maxBytes: number): string {
    const length = this.#lengthWithin(maxBytes);
    const codes = length <= SHORT_TEXT_BYTES ? this.#asciiCodes(length) : null;
    if (codes !== null) {
      this.#position += length;
      return String.fromCharCode.apply(null, codes);
    }
    return decodeText(this.#view(length));
  }

  /**
   * Compares the next string with `other` without decoding it. Returns a negative number if it sorts before `other`, or
   * null if the comparison reaches a non-ASCII byte. Only the length prefix is consumed.
   */
  compareAscii(other: string): number | null {
    const length = this.#lengthWithin(Number.MAX_SAFE_INTEGER);
    for (let at = 0; at < length && at < other.length; at += 1) {
      const code = this.input[this.#position + at] ?? 0;
      if (code >= 0x80) return null;
      if (code !== other.charCodeAt(at)) return code - other.charCodeAt(at);
    }
    return length - other.length;
  }

  /** Validates a string and skips it. */
  skipText(maxBytes: number): void {
    const length = this.#lengthWithin(maxBytes);
    if (isAscii(this.input, this.#position, this.#position + length)) this.#position += length;
    else decodeText(this.#view(length));
  }

  /** Like `textOrNull`, but returns a view of the validated bytes. */
  utf8OrNull(maxBytes: number): Uint8Array | null {
    if (!this.bool()) return null;
    const bytes = this.bytes(maxBytes);
    if (!isAscii(bytes, 0, bytes.length)) decodeText(bytes);
    return bytes;
  }

  textOrNull(maxBytes: number): string | null {
    return this.bool() ? this.text(maxBytes) : null;
  }

  /** Skips a string or bytes without validating them. Returns their length. */
  skipBytes(maxBytes: number): number {
    const length = this.#lengthWithin(maxBytes);
    this.#position += length;
    return length;
  }

  /** Reads a length, and checks that that many bytes follow. */
  #lengthWithin(maxBytes: number): number {
    const length = this.integer();
    if (length > maxBytes) throw new DecodeError(`${length} bytes, but the limit is ${maxBytes}`);
    if (length > this.input.length - this.#position) throw new EndError();
    return length;
  }

  #view(length: number): Uint8Array {
    const start = this.#position;
    this.#position += length;
    return this.input.subarray(start, this.#position);
  }

  /** Returns the next `length` bytes as character codes, or null if any is not ASCII. Later calls reuse the array. */
  #asciiCodes(length: number): number[] | null {
    const codes = (codesOf[length] ??= new Array<number>(length).fill(0));
    for (let at = 0; at < length; at += 1) {
      const code = this.input[this.#position + at] ?? 0;
      if (code >= 0x80) return null;
      codes[at] = code;
    }
    return codes;
  }

  /** Reads a list's length. Every item takes at least one byte, so a length above the remaining input is rejected. */
  count(max: number): number {
    const count = this.integer();
    if (count > max) throw new DecodeError(`${count} items, but the limit is ${max}`);
    if (count > this.input.length - this.#position) throw new EndError();
    return count;
  }

  get position(): number {
    return this.#position;
  }

  /** Continues to read at `position`. */
  seek(position: number): this {
    this.#position = position;
    return this;
  }

  /** How much memory a view of the input keeps alive. */
  get bufferBytes(): number {
    return this.input.buffer.byteLength;
  }

  /** A view of the bytes read since `position`. */
  since(position: number): Uint8Array {
    return this.input.subarray(position, this.#position);
  }

  /** Skips `expected` if it comes next. Returns false, and reads nothing, otherwise. */
  skip(expected: Uint8Array): boolean {
    const { input } = this;
    const start = this.#position;
    for (let at = 0; at < expected.length; at += 1) if (input[start + at] !== expected[at]) return false;
    this.#position += expected.length;
    return true;
  }

  /** Returns the result of `read`. If the input ends too early, restores the position and returns null instead. */
  whole<T>(read: () => T): T | null {
    const start = this.#position;
    try {
      return read();
    } catch (error) {
      if (!(error instanceof EndError)) throw error;
      this.#position = start;
      return null;
    }
  }

  /** A view of what is left to read. */
  get rest(): Uint8Array {
    return this.input.subarray(this.#position);
  }

  /** Skips the rest of the input. */
  skipRest(): void {
    this.#position = this.input.length;
  }

  get isAtEnd(): boolean {
    return this.#position === this.input.length;
  }

  end(): void {
    const left = this.input.length - this.#position;
    if (left > 0) throw new DecodeError(`${left} bytes follow the end`);
  }
}
