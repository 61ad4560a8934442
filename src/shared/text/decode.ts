/**
 * Decodes text files in UTF-8, with or without a byte-order mark, and in UTF-16 of either byte order, as written by
 * Notepad, PowerShell and spreadsheets.
 */

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/**
 * Marks invalid bytes in decoded text; the rest of that line is dropped. It is a lone surrogate, so it cannot occur in
 * valid text.
 */
export const INVALID = '\uDFFF';
export const INVALID_REASON = 'the bytes here are neither UTF-8 nor UTF-16';

const BYTE_ORDER_MARK = '\uFEFF';
const REPLACEMENT = '\uFFFD';
/** The number of bytes to buffer before detecting the encoding. */
const BEGIN_BYTES = 4;

/**
 * The index of the first `INVALID` marker, or -1. `indexOf` would also match the second half of valid surrogate pairs,
 * such as U+1F3FF.
 */
export function indexOfInvalid(text: string): number {
  return text.search(/\uDFFF/u);
}

/** Decodes a whole file. */
export function decodeText(bytes: Uint8Array): string {
  return new TextFileDecoder().decode(bytes, true);
}

/** Decodes a file piece by piece. */
export class TextFileDecoder {
  #decoder: TextDecoder | null = null;
  /** The bytes of an incomplete character at the end of the previous piece, kept for the next call. */
  #held = new Uint8Array();

  decode(piece: Uint8Array, isLast: boolean): string {
    let bytes = this.#held.length === 0 ? piece : joined(this.#held, piece);
    const isFirst = this.#decoder === null;
    if (isFirst && bytes.length < BEGIN_BYTES && !isLast) {
      this.#held = bytes.slice();
      return '';
    }
    this.#decoder ??= new TextDecoder(encodingOf(bytes), { fatal: true, ignoreBOM: true });
    const end = isLast ? bytes.length : completeEnd(bytes, this.#decoder.encoding);
    this.#held = bytes.slice(end);
    bytes = bytes.subarray(0, end);
    const text = decodeValid(this.#decoder, bytes);
    return isFirst && text.startsWith(BYTE_ORDER_MARK) ? text.slice(1) : text;
  }
}

/** Detects the encoding from a byte-order mark, or from a NUL byte, which indicates an ASCII character in UTF-16. */
export function encodingOf([first = 0, second = 0]: Uint8Array): Encoding {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be';
  return 'utf-8';
}

/** Returns the length of `bytes` without any incomplete character at the end. */
function completeEnd(bytes: Uint8Array, encoding: string): number {
  const { length } = bytes;
  if (encoding !== 'utf-8') {
    const even = length - (length % 2);
    const high = bytes[encoding === 'utf-16le' ? even - 1 : even - 2] ?? 0;
    return (high & 0xfc) === 0xd8 ? even - 2 : even;
  }
  for (let back = 1; back <= Math.min(3, length); back += 1) {
    const byte = bytes[length - back] ?? 0;
    if ((byte & 0xc0) === 0x80) continue;
    const characterLength = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : byte >= 0xc0 ? 2 : 1;
    return characterLength > back ? length - back : length;
  }
  return length;
}

function decodeValid(decoder: TextDecoder, bytes: Uint8Array): string {
  try {
    return decoder.decode(bytes);
  } catch {
    return decodeLines(decoder, bytes);
  }
}

/**
 * Decodes input that contains invalid bytes. Only the first error in each line is located, which keeps binary files
 * with many errors fast.
 */
function decodeLines(decoder: TextDecoder, bytes: Uint8Array): string {
  const texts: string[] = [];
  for (let from = 0; from < bytes.length;) {
    const end = lineEnd(decoder.encoding, bytes, from);
    const line = bytes.subarray(from, end);
    try {
      texts.push(decoder.decode(line));
    } catch {
      texts.push(decoder.decode(line.subarray(0, firstInvalid(decoder.encoding, line))), INVALID);
    }
    from = end;
  }
  return texts.join('');
}

/** Returns the offset of the first invalid byte, by finding the first U+FFFD that a lenient decoder inserted. */
function firstInvalid(encoding: string, bytes: Uint8Array): number {
  const text = new TextDecoder(encoding, { ignoreBOM: true }).decode(bytes);
  const strict = new TextDecoder(encoding, { fatal: true, ignoreBOM: true });
  const width = encoding === 'utf-8' ? 3 : 2;
  let from = 0;
  let offset = 0;
  for (let at = text.indexOf(REPLACEMENT); at !== -1; at = text.indexOf(REPLACEMENT, from)) {
    const before = text.slice(from, at);
    offset += encoding === 'utf-8' ? new TextEncoder().encode(before).length : 2 * before.length;
    try {
      if (strict.decode(bytes.subarray(offset, offset + width)) !== REPLACEMENT) return offset;
    } catch {
      return offset;
    }
    offset += width;
    from = at + 1;
  }
  return bytes.length;
}

/** Returns the offset of the next line break, skipping the character at `from`. */
function lineEnd(encoding: string, bytes: Uint8Array, from: number): number {
  const step = encoding === 'utf-8' ? 1 : 2;
  const low = encoding === 'utf-16be' ? 1 : 0;
  for (let at = from + step; at < bytes.length; at += step) {
    const byte = bytes[at + low];
    const isAscii = step === 1 || bytes[at + 1 - low] === 0;
    if (isAscii && (byte === 0x0a || byte === 0x0d)) return at;
  }
  return bytes.length;
}

function joined(first: Uint8Array, second: Uint8Array): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(first.length + second.length);
  bytes.set(first);
  bytes.set(second, first.length);
  return bytes;
}
