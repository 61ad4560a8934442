import type { CodecKind } from '../../library/inspect.ts';
import { fromBase64Url, toBase64Url } from '../../../shared/base/base64url.ts';

/** A lossless way to edit a stored string in a text area. */
export interface ValueFormat {
  readonly name: string;
  show(stored: string): string;
  /** Returns the string to store. Throws if the text is not valid in this format. */
  parse(text: string): string;
}

/** Control characters are invisible, and a text area replaces carriage returns. */
const NEEDS_ESCAPES = /[^\P{Cc}\n\t]/u;
const STRING_OR_SPACE = /("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g;

/** Indentation grows with the square of the depth, and a text area takes seconds to lay out megabytes of it. */
const MAX_INDENTATION_CHARS = 100_000;

/** Returns an upper bound on the line breaks and leading spaces that indenting would add to valid JSON. */
function indentationCharsOf(json: string): number {
  let depth = 0;
  let chars = 0;
  for (const char of json.replace(STRING_OR_SPACE, '')) {
    if (char === '[' || char === '{') depth += 1;
    else if (char === ']' || char === '}') depth -= 1;
    else if (char !== ',') continue;
    chars += 1 + 2 * depth;
  }
  return chars;
}

const TEXT: ValueFormat = { name: 'text', show: (stored) => stored, parse: (text) => text };

const QUOTED: ValueFormat = {
  name: 'quoted text with JSON escapes',
  show: (stored) => JSON.stringify(stored),
  parse(text) {
    const value: unknown = JSON.parse(text);
    if (typeof value !== 'string') throw new SyntaxError('Expected a string in double quotes.');
    return value;
  },
};

/** It changes only whitespace, because parsing and serializing would round large numbers and reorder properties. */
const JSON_TEXT: ValueFormat = {
  name: 'JSON',
  show(stored) {
    try {
      const value: unknown = JSON.parse(stored);
      if (indentationCharsOf(stored) > MAX_INDENTATION_CHARS) return stored;
      return JSON.stringify(value) === stored ? JSON.stringify(value, null, 2) : stored;
    } catch {
      return stored;
    }
  },
  parse(text) {
    if (JSON.parse(text) === null) throw new SyntaxError('A key cannot hold null. Delete the key instead.');
    return text.replace(STRING_OR_SPACE, '$1');
  },
};

const HEX: ValueFormat = {
  name: 'bytes in hexadecimal',
  show: (stored) =>
    Array.from(fromBase64Url(stored) ?? [], (byte) => byte.toString(16).padStart(2, '0')).join(' '),
  parse(text) {
    const pairs = text.match(/\S\S?/g) ?? [];
    const wrong = pairs.find((pair) => !/^[\da-f]{2}$/i.test(pair));
    if (wrong !== undefined)
      throw new SyntaxError(`Expected two hexadecimal digits per byte, but found "${wrong}".`);
    return toBase64Url(Uint8Array.from(pairs, (pair) => parseInt(pair, 16)));
  },
};

export function formatOf(codec: CodecKind, stored: string): ValueFormat {
  if (codec === 'json') return JSON_TEXT;
  if (codec === 'bytes' && fromBase64Url(stored) !== null) return HEX;
  return NEEDS_ESCAPES.test(stored) ? QUOTED : TEXT;
}

/** Control and format characters, unusual spaces, and the plain spaces that HTML would collapse. */
const INVISIBLE = /[\p{Cc}\p{Cf}]|[^\S ]|^ | $| (?= )/gu;

/** Escapes a key's invisible characters, which could make it look like another key. */
export function labelOf(key: string): string {
  return key.replace(INVISIBLE, (char) => `\\u{${(char.codePointAt(0) ?? 0).toString(16)}}`);
}

/** A multiple of four, so that truncated base64 is still valid. */
const PREVIEW_CHARS = 200;

/** Returns the start of a value, for a list. */
export function previewOf(codec: CodecKind, stored: string): string {
  const start = stored.slice(0, PREVIEW_CHARS);
  const shown = codec === 'json' ? start : formatOf(codec, start).show(start);
  return start === stored ? shown : `${shown}…`;
}
