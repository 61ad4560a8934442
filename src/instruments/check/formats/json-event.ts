import { visit, type JSONVisitor } from 'jsonc-parser';
import { parseJson } from '../../../shared/text/json.ts';
import { placeIn, TextError, type TextPlace } from '../../../shared/text/place.ts';
import { EventError } from '../history/event-error.ts';
import type { HistoryEvent } from '../history/history.ts';
import { compareDecimals, type Decimal } from './decimal.ts';
import { eventOf, optionalFieldsOf } from './parse-event.ts';
import type { StampedEvent } from './stamps.ts';
import type { UnusedFields } from './unused-fields.ts';

type Fields = Readonly<Record<string, unknown>>;

const EVENT_FIELDS = new Set([
  'index',
  'time',
  'process',
  'type',
  'f',
  'key',
  'value',
  'applied',
  'revision',
]);
const ITEM_FIELDS = new Set(['key', 'value', 'revision']);
/**
 * For each kind of event, the fields whose data belongs in `value`. They are rejected at the top level, because
 * ignoring them there would change the event's meaning.
 */
const PARTS_OF_VALUE: Readonly<Record<string, readonly string[]>> = {
  'invoke acquire': ['mode', 'ifAvailable', 'steal'],
  'invoke entries': ['limit', 'after', 'reverse'],
  'ok get': ['result', 'output'],
};

/** Matches every number that a double might not hold exactly: one with 16 digits, or with a very small exponent. */
const MAY_ROUND = /\d[\d.]{15}|\d[eE]-\d{3}/;

/** Converts JSON objects to events. */
export class JsonEvents {
  #index = 0;

  constructor(private readonly unused: Pick<UnusedFields, 'add'>) {}

  /** Parses one event. Throws a `TextError` for malformed JSON, and an `EventError` for an invalid field. */
  parse(text: string, place: TextPlace): StampedEvent {
    const parsed = jsonAt(text, place);
    const event = eventOf(parsed, this.#index);
    this.#index = event.index;
    // The cast is safe, because `eventOf` has validated the event and its items.
    const fields = parsed as Fields;
    if (mostFieldsIn(text) > fieldsOf(fields)) rejectDuplicates(text, place);
    this.checkOtherFields(fields, event);
    const time = MAY_ROUND.test(text) ? exactTimeIn(text, place) : event.time;
    return { event, time, index: event.index };
  }

  /** Collects the fields that `eventOf` has not used. Throws an `EventError` if one could change the event's meaning. */
  checkOtherFields(fields: Fields, event: HistoryEvent): void {
    for (const name of Object.keys(fields)) {
      if (EVENT_FIELDS.has(name)) continue;
      if (isMisplaced(name, fields, event))
        throw new EventError(`${name}: the checker reads only value, so it would misread this event`);
      const missing = optionalFieldsOf(event).filter((field) => !(field in fields));
      this.unused.add(name, fields[name], missing);
    }
    if (event.f === 'entries' && event.type === 'ok')
      for (const item of fields['value'] as readonly Fields[]) this.#addUnusedOf(item);
  }

  #addUnusedOf(item: Fields): void {
    const missing = 'revision' in item ? [] : ['revision'];
    for (const [name, value] of Object.entries(item))
      if (!ITEM_FIELDS.has(name)) this.unused.add(`value[].${name}`, value, missing);
  }
}

function isMisplaced(name: string, fields: Fields, { type, f }: HistoryEvent): boolean {
  if (PARTS_OF_VALUE[`${type} ${f}`]?.includes(name) !== true || fields[name] === null) return false;
  const value = fields['value'] ?? {};
  return typeof value === 'object' && !(name in value);
}

/** Returns the event's time as it is written. Throws if an index, process, revision or token was rounded to an integer. */
function exactTimeIn(text: string, place: TextPlace): Decimal {
  let time: Decimal = 0;
  visitAt(text, place, {
    onLiteralValue: (value: unknown, offset, length, _line, _column, pathOf) => {
      if (typeof value !== 'number') return;
      const field = String(pathOf()[0]);
      const token = text.slice(offset, offset + length);
      if (field === 'time') time = token;
      else if (EVENT_FIELDS.has(field) && Number.isSafeInteger(value) && compareDecimals(token, value) !== 0)
        throw new EventError(`${field}: expected an integer, received ${token}`);
    },
  });
  return time;
}

export function jsonAt(text: string, place: TextPlace): unknown {
  try {
    return parseJson(text, place);
  } catch (error) {
    throw error instanceof TextError ? new TextError(error.place, `it is not JSON: ${error.reason}`) : error;
  }
}

/**
 * A quick upper bound on the number of fields in a JSON string. The slow search for duplicate fields runs only if this
 * exceeds the number that were parsed.
 */
function mostFieldsIn(text: string): number {
  // Count the quotes that are followed by a colon. Skip escaped quotes, which cannot end a field name.
  return text.match(/"(?<![^\\]\\")\s*:/g)?.length ?? 0;
}

/** Counts the fields at all depths. */
function fieldsOf(root: object): number {
  let count = 0;
  const objects = [root];
  for (const object of objects) {
    const values: unknown[] = Object.values(object);
    if (!Array.isArray(object)) count += values.length;
    for (const value of values) if (typeof value === 'object' && value !== null) objects.push(value);
  }
  return count;
}

/** Throws if an object has two fields with the same name. `JSON.parse` would silently keep the last one. */
export function rejectDuplicates(text: string, place: TextPlace): void {
  const objects: Set<string>[] = [];
  visitAt(text, place, {
    onObjectBegin: () => void objects.push(new Set()),
    onObjectEnd: () => void objects.pop(),
    onObjectProperty: (name, offset) => {
      const names = objects.at(-1);
      if (names?.has(name) === true)
        throw new TextError(placeIn(text, offset, place), `${name}: this field appears twice`);
      names?.add(name);
    },
  });
}

function visitAt(text: string, place: TextPlace, visitor: JSONVisitor): void {
  try {
    visit(text, visitor);
  } catch (error) {
    throw error instanceof RangeError ? new TextError(place, 'it is nested too deeply') : error;
  }
}
