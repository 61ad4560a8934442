import { parseEDNString } from 'edn-data';
import { EVENT_TYPES, type HistoryEvent, type OperationValue } from '../history/history.ts';
import { EventError } from '../history/event-error.ts';
import { isOneOf } from './parse-event.ts';

/** The operations of Jepsen's registers. */
const FUNCTIONS = { read: 'get', write: 'put', cas: 'cas' } as const;
/** The key of a history that has only one register. */
const ONLY_KEY = 'register';
/** Strings that look like other EDN values are quoted, so that "1" differs from 1. */
const LOOKS_LIKE_OTHER = /^(?:["\\:#([{+-]|\d)|^(?:nil|true|false)$/;

/**
 * Converts the operations of Jepsen and Knossos to events. Their values are EDN of any type. Each distinct value
 * becomes a distinct string.
 */
export class JepsenEvents {
  /** Whether each value is a pair of a key and a value, as `jepsen.independent` has them. Null: not known yet. */
  #isKeyed: boolean | null = null;
  /** The key of the operation that each process has begun. */
  readonly #keys = new Map<number, string>();
  #time = 0;
  #index = 0;

  /** Returns null if the text is not a client's operation. Throws an `EventError`. */
  parse(text: string): HistoryEvent | null {
    const fields = fieldsOf(text);
    if (fields === null) return null;
    const process = fields.get('process');
    // Clients have numbers. The nemesis has a name.
    if (keywordOf(process) !== null) return null;
    if (!Number.isSafeInteger(process)) throw new EventError(':process: expected an integer or :nemesis');
    const type = keywordOf(fields.get('type'));
    if (!isOneOf(EVENT_TYPES, type))
      throw new EventError(`:type: expected one of ${EVENT_TYPES.map((one) => `:${one}`).join(', ')}`);
    const name = keywordOf(fields.get('f')) ?? '';
    if (!isOneOf(Object.keys(FUNCTIONS) as (keyof typeof FUNCTIONS)[], name))
      throw new EventError(':f: expected one of :read, :write, :cas');
    const f = FUNCTIONS[name];
    const isVital = (type === 'invoke' && f !== 'get') || (type === 'ok' && f === 'get');
    if (isVital && !fields.has('value')) throw new EventError(':value: it is missing');
    const given = fields.get('value') ?? null;
    // A failed or unknown operation may have an error as its value. A read is called with nil, or with any hint.
    const hasValue = type === 'ok' || (type === 'invoke' && f !== 'get');
    const began = this.#keys.get(Number(process));
    const { key, value } =
      (type === 'fail' || type === 'info') && began !== undefined
        ? { key: began, value: null }
        : this.#split(f, given);
    if (type === 'invoke') this.#keys.set(Number(process), key);
    else this.#keys.delete(Number(process));
    const time = fields.get('time');
    if (typeof time === 'number') this.#time = Math.max(this.#time, time);
    this.#index += 1;
    const event = { index: this.#index - 1, time: this.#time, process: String(process), type, f, key };
    if (!hasValue) return { ...event, value: null };
    return { ...event, value: f === 'cas' ? pairOf(value) : textOf(value) };
  }

  /** Separates the key from the value. */
  #split(f: HistoryEvent['f'], value: unknown): { key: string; value: unknown } {
    this.#isKeyed ??= Array.isArray(value) && (f !== 'cas' || Array.isArray(value[1]));
    if (!this.#isKeyed) return { key: ONLY_KEY, value };
    if (!Array.isArray(value) || value.length !== 2)
      throw new EventError(':value: expected [key value], as the first operation has it');
    return { key: textOf(value[0]) ?? 'nil', value: value[1] as unknown };
  }
}

/** The fields of an operation, which may be a record with a tag. Null: the text is a comment. */
function fieldsOf(text: string): Map<string, unknown> | null {
  let parsed: unknown;
  try {
    parsed = parseEDNString(text);
  } catch (error) {
    throw new EventError(`it is not EDN: ${error instanceof Error ? error.message : String(error)}`);
  }
  if (parsed === null) return null;
  if (isRecord(parsed) && 'tag' in parsed) parsed = parsed['val'];
  if (!isRecord(parsed) || !Array.isArray(parsed['map'])) throw new EventError('expected a map');
  const fields = new Map<string, unknown>();
  for (const [key, value] of parsed['map'] as readonly (readonly [unknown, unknown])[]) {
    const name = keywordOf(key);
    if (name !== null) fields.set(name, value);
  }
  return fields;
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

function keywordOf(value: unknown): string | null {
  return isRecord(value) && typeof value['key'] === 'string' ? value['key'] : null;
}

function pairOf(value: unknown): OperationValue {
  if (!Array.isArray(value) || value.length !== 2) throw new EventError(':value: expected [expected new]');
  return [textOf(value[0]), textOf(value[1])];
}

/** The value as EDN text. Strings are quoted only if they look like another value. Nil becomes null. */
function textOf(value: unknown): string | null {
  if (value === null) return null;
  if (typeof value === 'string') return LOOKS_LIKE_OTHER.test(value) ? JSON.stringify(value) : value;
  if (typeof value === 'number' && Number.isInteger(value) && !Number.isSafeInteger(value))
    throw new EventError(`:value: ${value} is too large to be told apart from its neighbours`);
  if (typeof value === 'number' || typeof value === 'boolean' || typeof value === 'bigint')
    return String(value);
  const name = keywordOf(value);
  if (name !== null) return `:${name}`;
  throw new EventError(':value: expected nil, a number, a text, a keyword, true or false');
}
