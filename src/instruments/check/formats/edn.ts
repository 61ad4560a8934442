import { parseEDNString } from 'edn-data';
import { EventError } from '../history/event-error.ts';
import { compareDecimals, partsOf, type Decimal } from './decimal.ts';

/** Parses EDN maps and values. Values are converted to strings in such a way that distinct values stay distinct. */

/** Matches strings that could be mistaken for another EDN type. `textOf` quotes them, so that "1" differs from 1. */
const LOOKS_LIKE_OTHER = /^(?:["\\:#([{+-]|\d)|^(?:nil|true|false)$/;
/**
 * Matches one EDN token: a string, a regular expression, a closing brace, or an atom such as a number or character.
 * Other brackets are skipped.
 */
const TOKEN = /#?"[^"\\]*(?:\\.[^"\\]*)*"|\}|(?:\\.|[^\s,"()[\]{}])[^\s,"()[\]{}]*/gs;
const INTEGER = /^[-+]?\d+$/;
const FLOAT = /^[-+]?\d+(?:\.\d*)?(?:[eE][-+]?\d+)?M?$/;
/**
 * Matches the start of a collection, optionally tagged, that is commented out by a single `#_` (EDN's discard marker).
 */
const DISCARDED = /^#_[\s,]*(?:#(?!_)[\w./-]*\s*)?[{[(]/;
const FLOAT_TAG = 'tabraft/float';
/**
 * A sentinel appended to every map, to detect a trailing key without a value. The parser would silently drop that key,
 * but now pairs it with the sentinel.
 */
const END = 'tabraft/end';

/**
 * Parses an EDN map or tagged record into its fields. Keyword names keep their leading colon. Returns null if the map
 * is commented out with `#_`. Throws an `EventError` if it is invalid.
 */
export function fieldsOf(text: string): Map<string, unknown> | null {
  if (DISCARDED.test(text)) return null;
  let parsed: unknown;
  try {
    parsed = parseEDNString(text.replace(TOKEN, exactToken));
  } catch (error) {
    throw new EventError(`it is not EDN: ${error instanceof Error ? error.message : String(error)}`);
  }
  if (parsed === null && text.startsWith('#_'))
    throw new EventError('#_: expected one before each discarded map');
  if (isRecord(parsed) && 'tag' in parsed) parsed = parsed['val'];
  if (!isRecord(parsed) || !Array.isArray(parsed['map'])) throw new EventError('expected a map');
  const fields = new Map<string, unknown>();
  for (const [key, value] of parsed['map'] as readonly (readonly [unknown, unknown])[]) {
    const name = nameOf(key);
    if (keywordOf(value) === END) throw new EventError(`a field has no value: the map ends with ${name}`);
    if (fields.has(name)) throw new EventError(`${name}: this field appears twice`);
    fields.set(name, value);
  }
  return fields;
}

/** Rewrites the tokens that the parser would misread. */
function exactToken(token: string): string {
  if (token === '}') return ` :${END}}`;
  // The parser would round large integers and read 1.0 as 1, so mark them as bigints and floats.
  if (INTEGER.test(token)) return Number.isSafeInteger(Number(token)) ? token : `${token}N`;
  if (FLOAT.test(token)) return `#${FLOAT_TAG} "${token}"`;
  // The parser misreads \" as the start of a string, takes ##Inf and #'var for tags, and rejects the escapes in regular
  // expressions. None of these can be a register's value, so replace them with a placeholder.
  return /^(?:\\|#[#'"])/.test(token) ? 'unsupported' : token;
}

function nameOf(key: unknown): string {
  const keyword = keywordOf(key);
  if (keyword !== null) return `:${keyword}`;
  if (isRecord(key) && typeof key['sym'] === 'string') return key['sym'];
  return JSON.stringify(key, (_, part: unknown) => (typeof part === 'bigint' ? String(part) : part));
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

export function keywordOf(value: unknown): string | null {
  return isRecord(value) && typeof value['key'] === 'string' ? value['key'] : null;
}

function floatTokenOf(value: unknown): string | null {
  return isRecord(value) && value['tag'] === FLOAT_TAG ? String(value['val']) : null;
}

/** Returns the exact number, or null if the value is not a number. */
export function numberOf(value: unknown): Decimal | null {
  if (typeof value === 'number') return value;
  return typeof value === 'bigint' ? String(value) : (floatTokenOf(value)?.replace(/M$/, '') ?? null);
}

/** Converts a JSON number to the parser's form of the EDN number with exactly its value. */
export function ednNumber(token: string): unknown {
  const nearest = Number(token);
  if (INTEGER.test(token)) return Number.isSafeInteger(nearest) ? nearest : BigInt(token);
  const isDouble = Number.isFinite(nearest) && compareDecimals(token, nearest) === 0;
  return { tag: FLOAT_TAG, val: isDouble ? token : `${token}M` };
}

/** The value of a field as EDN text. Strings are quoted only if they look like another value. Nil becomes null. */
export function textOf(field: string, value: unknown): string | null {
  if (value === null) return null;
  if (typeof value === 'string') return looksLikeOther(value) ? JSON.stringify(value) : value;
  if (typeof value === 'number' || typeof value === 'boolean' || typeof value === 'bigint')
    return String(value);
  const token = floatTokenOf(value);
  if (token !== null) return token.endsWith('M') ? decimalText(token) : doubleText(field, token);
  const name = keywordOf(value);
  if (name !== null) return `:${name}`;
  throw new EventError(`${field}: expected nil, a number, a string, a keyword, true or false`);
}

export function looksLikeOther(text: string): boolean {
  return LOOKS_LIKE_OTHER.test(text);
}

/** Reverses `textOf` for strings. Returns null if `text` represents a value of another type. */
export function stringOf(text: string): string | null {
  if (text.startsWith('"')) return String(JSON.parse(text));
  return looksLikeOther(text) ? null : text;
}

/** Converts maps to objects and lists to arrays. A keyword becomes a string only as a map's key or a lock's mode. */
export function asJson(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(asJson);
  if (!isRecord(value)) return value;
  if (Array.isArray(value['list'])) return value['list'].map(asJson);
  if (!Array.isArray(value['map'])) return value;
  const fields = new Map<string, unknown>();
  for (const [key, part] of value['map'] as readonly (readonly [unknown, unknown])[]) {
    const name = keywordOf(key) ?? (typeof key === 'string' ? key : nameOf(key));
    if (keywordOf(part) === END) throw new EventError(`a field has no value: a map ends with :${name}`);
    if (fields.has(name)) throw new EventError(`:${name}: this field appears twice`);
    fields.set(name, name === 'mode' ? (keywordOf(part) ?? part) : asJson(part));
  }
  return Object.fromEntries(fields);
}

function doubleText(field: string, token: string): string {
  const number = Number(token);
  if (!Number.isFinite(number)) throw new EventError(`${field}: ${token} is too large`);
  if (number === 0 && compareDecimals(token, 0) !== 0)
    throw new EventError(`${field}: ${token} is too small`);
  return INTEGER.test(String(number)) ? `${number}.0` : String(number);
}

/** Normalizes an exact decimal, so that equal values such as 1.5M and 1.50M give the same string. */
function decimalText(token: string): string {
  const { sign, digits, exponent } = partsOf(token.slice(0, -1));
  return `${sign < 0 ? '-' : ''}${digits}${exponent === 0n ? '' : `E${exponent}`}M`;
}
