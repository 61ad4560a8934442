import { EventError } from '../history/event-error.ts';
import {
  EVENT_TYPES,
  FUNCTIONS,
  STORE_FUNCTIONS,
  type HistoryEvent,
  type HistoryOperationName,
  type OperationValue,
} from '../history/history.ts';
import { requestOf } from './parse-store-event.ts';

const VALUES: Record<HistoryOperationName, string> = {
  get: 'a string or null',
  put: 'a string or null',
  cas: '[expected, new], each a string or null',
  append: 'a string',
};

/** The operations that can return with `applied: false`. */
const REJECTABLE: readonly HistoryEvent['f'][] = ['cas', 'transact', 'acquire'];

/** The operations that can return a revision. */
const REVISED: readonly HistoryEvent['f'][] = ['transact', 'entries'];

/** Returns the names of the optional fields for this kind of event. */
export function optionalFieldsOf({ type, f }: HistoryEvent): string[] {
  const fields = ['index', 'value'];
  if (type === 'ok' && REJECTABLE.includes(f)) fields.push('applied');
  if (type === 'ok' && REVISED.includes(f)) fields.push('revision');
  return fields;
}

/**
 * Validates an event that was parsed from JSON, or throws an `EventError`. `position` is the default for its `index`
 * field.
 */
export function eventOf(event: unknown, position: number): HistoryEvent {
  if (typeof event !== 'object' || event === null || Array.isArray(event))
    throw new EventError('expected a JSON object');
  const {
    index = position,
    time,
    process,
    type,
    f,
    key,
    value: written,
    applied,
    revision,
  } = event as Record<string, unknown>;
  const expected = (what: string): EventError => new EventError(what);
  if (!Number.isSafeInteger(index)) throw expected('index: expected an integer');
  if (typeof time !== 'number' || !Number.isFinite(time)) throw expected('time: expected nanoseconds');
  if (typeof process !== 'string' && !Number.isSafeInteger(process))
    throw expected('process: expected a name');
  if (!isOneOf(EVENT_TYPES, type)) throw expected(`type: expected one of ${EVENT_TYPES.join(', ')}`);
  const isOfStore = isOneOf(STORE_FUNCTIONS, f);
  if (!isOneOf(FUNCTIONS, f) && !isOfStore)
    throw expected(`f: expected one of ${[...FUNCTIONS, ...STORE_FUNCTIONS].join(', ')}`);
  const name = f === 'transact' ? (key ?? '') : key;
  if (typeof name !== 'string') throw expected('key: expected a string');
  if (f === 'transact' && name !== '') throw expected('key: a transact names its keys in its value');
  if (applied !== undefined && typeof applied !== 'boolean')
    throw expected('applied: expected true or false');
  if (applied !== undefined && (!REJECTABLE.includes(f) || type !== 'ok'))
    throw expected('applied: only an ok of a cas, transact or acquire may have it');
  const named = revisionOf(f, type, revision);
  if (isOfStore) {
    return {
      index: Number(index),
      time,
      process: String(process),
      type,
      key: name,
      ...(applied === undefined ? {} : { applied }),
      ...(named === null ? {} : { revision: named }),
      ...requestOf(f, type, written ?? null, applied !== false),
    };
  }
  // Write invocations and successful reads must have a value. Defaulting to null would invent a deletion or a missing
  // key that the client never reported.
  const isVital = (type === 'invoke' && f !== 'get') || (type === 'ok' && f === 'get');
  const value = written ?? null;
  if ((written === undefined && isVital) || !isValueOf(f, type, value))
    throw expected(`value: expected ${f === 'get' && type === 'invoke' ? 'null' : VALUES[f]}`);
  const read = { index: Number(index), time, process: String(process), type, f, key: name, value };
  return applied === undefined ? read : { ...read, applied };
}

/** Validates an event's `revision` field. Returns null if the field is absent. */
function revisionOf(f: HistoryEvent['f'], type: HistoryEvent['type'], revision: unknown): number | null {
  if (revision === undefined) return null;
  if (!REVISED.includes(f) || type !== 'ok')
    throw new EventError('revision: only an ok of a transact or entries may have it');
  if (!Number.isSafeInteger(revision) || Number(revision) < 0)
    throw new EventError('revision: expected a non-negative integer');
  return Number(revision);
}

export function isOneOf<T extends string>(choices: readonly T[], value: unknown): value is T {
  return choices.some((choice) => choice === value);
}

/** Whether `value` is valid for this kind of event. A completion may omit the value of its invocation. */
function isValueOf(
  f: HistoryOperationName,
  type: HistoryEvent['type'],
  value: unknown,
): value is OperationValue {
  const isText = (part: unknown): boolean => part === null || typeof part === 'string';
  if (value === null && (type !== 'invoke' || f === 'get')) return true;
  if (f === 'get' && type === 'invoke') return false;
  if (f === 'cas') return Array.isArray(value) && value.length === 2 && value.every(isText);
  return f === 'append' ? typeof value === 'string' : isText(value);
}
