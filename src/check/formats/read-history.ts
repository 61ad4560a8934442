import { parseJson } from '../../text/json.ts';
import { LineSplitter } from '../../text/lines.ts';
import { TextError, type TextPlace } from '../../text/place.ts';
import { withFirstValue } from './first-value.ts';
import { FormSplitter } from './forms.ts';
import {
  isOfRegister,
  OperationsBuilder,
  type HistoryEvent,
  type ParsedHistory,
} from '../history/history.ts';
import { JepsenEvents } from './jepsen.ts';
import { EventError } from '../history/event-error.ts';
import { eventOf } from './parse-event.ts';

/** The parser of one history format. Both functions throw a `TextError`. */
interface Format {
  add(piece: string): void;
  finish(): void;
}

type OnEvent = (event: HistoryEvent, place: TextPlace) => void;

/** Parses a history: JSON lines, a JSON array, or the EDN of Jepsen and Knossos. The content tells which one it is. */
export function parseHistory(text: string): ParsedHistory {
  const reader = new HistoryReader();
  reader.add(text);
  return reader.finish();
}

/** Reads a history chunk by chunk. Only its operations stay in memory. */
export class HistoryReader {
  readonly #builder = new OperationsBuilder();
  #format: Format | null = null;
  /** The text so far, while the format is not known. */
  #begin = '';
  #error: TextError | null = null;

  /** False: the history has an error, so the rest of it does not matter. */
  add(piece: string): boolean {
    this.#try(() => {
      if (this.#format === null) {
        this.#begin += piece;
        this.#format = formatOf(this.#begin, this.#onEvent);
        this.#format?.add(this.#begin);
        if (this.#format !== null) this.#begin = '';
      } else {
        this.#format.add(piece);
      }
    });
    return this.#error === null;
  }

  finish(): ParsedHistory {
    this.#try(() => {
      const format = this.#format ?? new JsonLines(this.#onEvent);
      if (this.#format === null) format.add(this.#begin);
      format.finish();
    });
    if (this.#error !== null) return { ok: false, ...this.#error.place, reason: this.#error.reason };
    const { operations } = this.#builder;
    if (!(this.#format instanceof EdnForms)) return { ok: true, operations };
    return { ok: true, ...withFirstValue(operations.filter(isOfRegister)) };
  }

  readonly #onEvent: OnEvent = (event, place) => {
    this.#builder.add(event, place);
  };

  #try(read: () => void): void {
    if (this.#error !== null) return;
    try {
      read();
    } catch (error) {
      if (!(error instanceof TextError)) throw error;
      this.#error = error;
    }
  }
}

/** Null: there is too little text to tell. */
function formatOf(text: string, onEvent: OnEvent): Format | null {
  const [, first = '', second = '', third = ''] = FIRST_SIGNS.exec(text) ?? [];
  const inMap = first === '[' ? third : second;
  if (first === '') return null;
  if (';(#'.includes(first) || (first === '[' && second !== '' && ';(#'.includes(second)))
    return new EdnForms(onEvent);
  if (first !== '[' && first !== '{') return new JsonLines(onEvent);
  if (second === '' || (second === '{' && first === '[' && third === '')) return null;
  if (inMap === ':') return new EdnForms(onEvent);
  return first === '[' || SPREAD.test(text) ? new JsonMaps(onEvent) : new JsonLines(onEvent);
}

/** The first three characters that are not whitespace. EDN counts commas as whitespace. */
const FIRST_SIGNS = /([^\s,])[\s,]*([^\s,])?[\s,]*([^\s,])?/;

/** An event whose first line has only the bracket. */
const SPREAD = /^\s*\{\s*?[\r\n]/;

class JsonLines implements Format {
  readonly #lines = new LineSplitter();
  #line = 0;

  constructor(private readonly onEvent: OnEvent) {}

  add(piece: string): void {
    for (const line of this.#lines.split(piece, false)) this.#read(line);
  }

  finish(): void {
    for (const line of this.#lines.split('', true)) this.#read(line);
  }

  #read(line: string): void {
    this.#line += 1;
    if (line === '' || line.trim() === '') return;
    const place = { line: this.#line, column: 1 };
    this.onEvent(
      eventAt(place, () => eventOf(jsonAt(line, place), this.#line - 1)),
      place,
    );
  }
}

/** An array of events, or events that take several lines each. */
class JsonMaps implements Format {
  readonly #forms: FormSplitter;

  constructor(onEvent: OnEvent) {
    let count = 0;
    this.#forms = new FormSplitter(false, (text, place) => {
      onEvent(
        eventAt(place, () => eventOf(jsonAt(text, place), count)),
        place,
      );
      count += 1;
    });
  }

  add(piece: string): void {
    this.#forms.add(piece);
  }

  finish(): void {
    this.#forms.finish();
  }
}

class EdnForms implements Format {
  readonly #forms: FormSplitter;

  constructor(onEvent: OnEvent) {
    const events = new JepsenEvents();
    this.#forms = new FormSplitter(true, (text, place) => {
      const event = eventAt(place, () => events.parse(text));
      if (event !== null) onEvent(event, place);
    });
  }

  add(piece: string): void {
    this.#forms.add(piece);
  }

  finish(): void {
    this.#forms.finish();
  }
}

function jsonAt(text: string, place: TextPlace): unknown {
  try {
    return parseJson(text, place);
  } catch (error) {
    throw error instanceof TextError ? new TextError(error.place, `it is not JSON: ${error.reason}`) : error;
  }
}

function eventAt<T>(place: TextPlace, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw error instanceof EventError ? new TextError(place, error.message) : error;
  }
}
