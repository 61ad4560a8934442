import type { TextPlace } from '../../../shared/text/place.ts';
import {
  EVENT_TYPES,
  STORE_FUNCTIONS,
  type HistoryEvent,
  type OperationValue,
  type RegisterEvent,
} from '../history/history.ts';
import { EventError } from '../history/event-error.ts';
import type { Decimal } from './decimal.ts';
import { asJson, fieldsOf, keywordOf, numberOf, textOf } from './edn.ts';
import { JsonEvents } from './json-event.ts';
import { eventOf, isOneOf } from './parse-event.ts';
import type { StampedEvent } from './stamps.ts';
import type { UnusedFields } from './unused-fields.ts';

type Fields = ReadonlyMap<string, unknown>;
type Kind = Pick<RegisterEvent, 'type' | 'f'>;

/** An operation in progress. `given` is the unconverted `:value` field of its invocation. */
interface Call {
  readonly key: string;
  readonly given: unknown;
}

/** Maps the accepted names of register operations, Jepsen's and the JSON format's, to the checker's names. */
const FUNCTIONS = new Map<string | null, RegisterEvent['f']>([
  ['read', 'get'],
  ['write', 'put'],
  ['cas', 'cas'],
  ['get', 'get'],
  ['put', 'put'],
  ['append', 'append'],
]);
const PORCUPINE_FUNCTIONS = ['get', 'put', 'append'];
const FIELDS = new Set([':process', ':type', ':f', ':key', ':value', ':applied']);
/** The optional fields that order events. */
const STAMPS = [':time', ':index'];
/** The key of a history that has only one register. */
const ONLY_KEY = 'register';

/** Converts Jepsen, Knossos and Porcupine operations to history events. Timestamps are not required to be in order. */
export class JepsenEvents {
  /** Whether all events so far fit Porcupine's key-value format, which has three operations and only string values. */
  isPorcupine = true;
  /**
   * True if each `:value` is a `[key value]` pair, as in `jepsen.independent`. Null before the first register event.
   */
  #hasPairs: boolean | null = null;
  /**
   * True if operations specify a key, either in a `[key value]` pair or in `:key`. Null before the first register
   * event.
   */
  #hasKeys: boolean | null = null;
  readonly #calls = new Map<string, Call>();
  #time: Decimal = 0;
  #index: Decimal = 0;

  constructor(private readonly unused: Pick<UnusedFields, 'add'>) {}

  /**
   * Parses one EDN map. Returns null for a nemesis event or a commented-out map. Throws an `EventError` if it is
   * invalid.
   */
  parse(text: string, _place: TextPlace): StampedEvent | null {
    const fields = fieldsOf(text);
    return fields && this.convert(fields);
  }

  protected convert(fields: Fields): StampedEvent | null {
    if (this.#isOfNemesis(fields)) return null;
    const process = processOf(fields);
    this.#time = stampOf(fields, ':time') ?? this.#time;
    this.#index = stampOf(fields, ':index') ?? this.#index;
    const name = keywordOf(fields.get(':f'));
    this.isPorcupine &&= isOneOf(PORCUPINE_FUNCTIONS, name);
    const event = isOneOf(STORE_FUNCTIONS, name)
      ? this.#storeEvent(fields, process, name)
      : this.#registerEvent(fields, process);
    return { event, time: this.#time, index: this.#index };
  }

  /**
   * Converts a lock, transaction or range event. These have the same fields as in JSON, so the JSON validation is
   * reused.
   */
  #storeEvent(fields: Fields, process: string, f: string): HistoryEvent {
    const type = typeOf(fields);
    const given = fields.get(':value') ?? null;
    const isError =
      (type === 'fail' || type === 'info') && (typeof given === 'string' || keywordOf(given) !== null);
    const json = {
      key: type === 'invoke' ? undefined : this.#calls.get(process)?.key,
      ...Object.fromEntries([...fields].map(([name, value]) => [name.replace(/^:/, ''), value])),
      index: Number(this.#index),
      time: Number(this.#time),
      process,
      type,
      f,
      ...(fields.has(':value') && { value: isError ? null : asJson(given) }),
    };
    const event = eventOf(json, json.index);
    new JsonEvents(this.unused).checkOtherFields(json, event);
    if (type === 'invoke') this.#calls.set(process, { key: event.key, given });
    else this.#calls.delete(process);
    return event;
  }

  #registerEvent(fields: Fields, process: string): RegisterEvent {
    const kind = kindOf(fields);
    const { type, f } = kind;
    const isVital = (type === 'invoke' && f !== 'get') || (type === 'ok' && f === 'get');
    if (isVital && !fields.has(':value')) throw new EventError(':value: this field is required');
    const given = fields.get(':value') ?? null;
    this.isPorcupine &&= !isVital || typeof given === 'string';
    this.#hasPairs ??= Array.isArray(given) && (f !== 'cas' || Array.isArray(given[1]));
    this.#addUnused(fields, kind);

    const call = type === 'invoke' ? undefined : this.#calls.get(process);
    const isError = (type === 'fail' || type === 'info') && !isLikeCall(given, call?.given);
    const inValue = isError ? { key: null, value: null } : this.#split(kind, given);
    const key = this.#registerOf(fields, inValue.key, call);
    if (type === 'invoke') this.#calls.set(process, { key, given });
    else this.#calls.delete(process);

    const applied = appliedOf(fields, kind);
    return {
      index: Number(this.#index),
      time: Number(this.#time),
      process,
      type,
      f,
      key,
      value: inValue.value,
      applied,
    };
  }

  /** Whether the event comes from a nemesis: a process with a keyword as its id that is not operating on a register. */
  #isOfNemesis(fields: Fields): boolean {
    const name = keywordOf(fields.get(':process'));
    if (name === null) return false;
    if (name === 'nemesis' && !FUNCTIONS.has(keywordOf(fields.get(':f')))) return true;
    return keywordOf(fields.get(':type')) === 'info' && !this.#calls.has(`:${name}`);
  }

  #addUnused(fields: Fields, { type, f }: Kind): void {
    const optional = [':value', ...STAMPS];
    if (this.#hasPairs === false) optional.push(':key');
    if (type === 'ok' && f === 'cas') optional.push(':applied');
    const missing = optional.filter((name) => !fields.has(name));
    for (const [name, value] of fields)
      if (!FIELDS.has(name) && !STAMPS.includes(name)) this.unused.add(name, value, missing);
  }

  /** Separates the key from the value. The key is null if the history has no pairs. */
  #split(kind: Kind, given: unknown): { key: string | null; value: OperationValue } {
    if (this.#hasPairs === false) return { key: null, value: valueOf(kind, given) };
    if (!Array.isArray(given) || given.length !== 2)
      throw new EventError(':value: expected [key value], as in the first operation');
    return { key: textOf(':value', given[0]) ?? 'nil', value: valueOf(kind, given[1]) };
  }

  /** The event's key. A completion that omits the key inherits it from its invocation. */
  #registerOf(fields: Fields, inValue: string | null, call: Call | undefined): string {
    const key = fields.has(':key') ? (textOf(':key', fields.get(':key')) ?? 'nil') : inValue;
    if (inValue !== null && key !== inValue)
      throw new EventError(`:key: it differs from the key in :value, which is ${inValue}`);
    if (key === null && call !== undefined) return call.key;
    this.#hasKeys ??= key !== null;
    if (this.#hasKeys !== (key !== null)) throw new EventError(':key: expected it in all calls, or in none');
    return key ?? ONLY_KEY;
  }
}

/** Reads a time or an index, or returns null if the event has none. Ignoring an unreadable one could hide its order. */
function stampOf(fields: Fields, name: string): Decimal | null {
  const given = fields.get(name) ?? null;
  const stamp = numberOf(given);
  if (given === null || (stamp !== null && Number.isFinite(Number(stamp)))) return stamp;
  throw new EventError(`${name}: expected a number; remove the field to use the order of the file`);
}

function processOf(fields: Fields): string {
  const process = fields.get(':process');
  const name = keywordOf(process);
  if (name !== null) return `:${name}`;
  if (!Number.isSafeInteger(process)) throw new EventError(':process: expected an integer or a keyword');
  return String(process);
}

function typeOf(fields: Fields): Kind['type'] {
  const type = keywordOf(fields.get(':type'));
  if (!isOneOf(EVENT_TYPES, type))
    throw new EventError(`:type: expected one of ${EVENT_TYPES.map((one) => `:${one}`).join(', ')}`);
  return type;
}

function kindOf(fields: Fields): Kind {
  const type = typeOf(fields);
  const f = FUNCTIONS.get(keywordOf(fields.get(':f')));
  if (f !== undefined) return { type, f };
  throw new EventError(`:f: expected one of :${[...FUNCTIONS.keys(), ...STORE_FUNCTIONS].join(', :')}`);
}

function valueOf({ type, f }: Kind, value: unknown): OperationValue {
  // Only a successful read has a meaningful value. An invocation carries nil or an arbitrary hint.
  if (f === 'get' && type !== 'ok') return null;
  if (f === 'append' && type === 'invoke' && typeof value !== 'string')
    throw new EventError(':value: expected a string to append');
  if (f !== 'cas') return textOf(':value', value);
  if (!Array.isArray(value) || value.length !== 2) throw new EventError(':value: expected [expected new]');
  return [textOf(':value', value[0]), textOf(':value', value[1])];
}

function appliedOf(fields: Fields, { type, f }: Kind): boolean {
  if (type !== 'ok' || !fields.has(':applied')) return true;
  const applied = fields.get(':applied');
  if (typeof applied !== 'boolean') throw new EventError(':applied: expected true or false');
  if (!applied && f !== 'cas') throw new EventError(':applied: only a :cas may be :ok and not applied');
  return applied;
}

/**
 * Whether the `:value` of a failed or unknown operation repeats the invocation's value (`called`), rather than
 * describing an error. A different shape, string or keyword indicates an error. A different number still counts as a
 * repeat, so that later validation reports the mismatch.
 */
function isLikeCall(value: unknown, called: unknown): boolean {
  if (Array.isArray(value) && Array.isArray(called))
    return value.length === called.length && value.every((part, at) => isLikeCall(part, called[at]));
  if (numberOf(value) !== null) return numberOf(called) !== null;
  return value === called || (keywordOf(value) !== null && keywordOf(value) === keywordOf(called));
}
