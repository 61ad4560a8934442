import { LineSplitter } from '../../../shared/text/lines.ts';
import { TextError, type TextPlace } from '../../../shared/text/place.ts';
import { needsStrings, withPlainStrings } from './edn-strings.ts';
import { FormSplitter } from './forms.ts';
import {
  EARLIER_TIME,
  OperationsBuilder,
  type ParsedHistory,
  type ValidHistory,
} from '../history/history.ts';
import { JepsenEvents } from './jepsen.ts';
import { EventError } from '../history/event-error.ts';
import { isJepsenJson, JepsenJsonEvents } from './jepsen-json.ts';
import { jsonAt, JsonEvents } from './json-event.ts';
import { Stamps } from './stamps.ts';
import { UnusedFields } from './unused-fields.ts';

/** Splits input of one format into events. Both methods throw a `TextError` if the input is invalid. */
interface Format {
  add(piece: string): void;
  finish(): void;
}

type FormatName = 'json-lines' | 'json-maps' | 'edn';
/** A callback that receives the source text and start position of one event. */
type OnEvent = (text: string, place: TextPlace) => void;

/** Parses a history in JSON Lines, JSON array or EDN format. The format is detected from the content. */
export function parseHistory(text: string): ParsedHistory {
  const reader = new HistoryReader();
  reader.add(text);
  return reader.finish();
}

/** Reads a history chunk by chunk. Only its operations stay in memory. */
export class HistoryReader {
  readonly #builder = new OperationsBuilder();
  readonly #unused = new UnusedFields();
  readonly #stamps = new Stamps();
  #format: Format | null = null;
  /** The parser of the events, which the first one selects. */
  #events: JepsenEvents | JsonEvents | null = null;
  #latestTime = 0;
  /** The input that is buffered until the format has been detected. */
  #begin = '';
  #error: TextError | null = null;

  /** Whether any event was valid. If none was, the text may be in an unsupported format. */
  get hasEvents(): boolean {
    return this.#builder.operations.length > 0;
  }

  /** Parses the next chunk. Returns false once there is an error, so the caller can stop reading. */
  add(piece: string): boolean {
    this.#try(() => {
      if (this.#format === null) {
        this.#begin += piece;
        const name = formatOf(this.#begin);
        if (name !== null) this.#start(name);
      } else {
        this.#format.add(piece);
      }
    });
    return this.#error === null;
  }

  finish(): ParsedHistory {
    try {
      if (this.#error !== null) throw this.#error;
      if (this.#format === null) this.#start('json-lines');
      this.#format?.finish();
      return this.#history();
    } catch (error) {
      if (!(error instanceof TextError)) throw error;
      return { ok: false, ...error.place, reason: error.reason };
    }
  }

  /** Assembles the parsed history. Throws a `TextError` if an EDN key or value must be a string and is not. */
  #history(): ValidHistory {
    const edn = this.#events instanceof JepsenEvents ? this.#events : null;
    const parsed = this.#builder.operations;
    const notation = edn === null || edn.isPorcupine || parsed.some(needsStrings) ? 'strings' : 'edn';
    const operations = edn !== null && notation === 'strings' ? withPlainStrings(parsed) : parsed;
    const ignored = this.#unused.names;
    const reordered = this.#stamps.reorder(operations);
    return {
      ok: true,
      operations,
      convention: edn === null ? 'json' : edn.isPorcupine ? 'porcupine' : 'jepsen',
      notation,
      ...(ignored.length > 0 && { ignored }),
      ...(reordered !== null && { reordered }),
    };
  }

  #start(name: FormatName): void {
    const isEdn = name === 'edn';
    if (isEdn) this.#events = new JepsenEvents(this.#unused);
    const onEvent: OnEvent = (text, place) => this.#addEvent(text, place);
    this.#format = name === 'json-lines' ? new JsonLines(onEvent) : new FormSplitter(isEdn, onEvent);
    this.#format.add(this.#begin);
    this.#begin = '';
  }

  #addEvent(text: string, place: TextPlace): void {
    this.#events ??= isJepsenJson(jsonAt(text, place))
      ? new JepsenJsonEvents(this.#unused)
      : new JsonEvents(this.#unused);
    const events = this.#events;
    const stamped = eventAt(place, () => events.parse(text, place));
    if (stamped === null) return;
    const { event } = stamped;
    const isJepsen = events instanceof JepsenEvents;
    if (!isJepsen && this.#stamps.isBackwards(stamped.time)) throw new TextError(place, EARLIER_TIME);
    this.#stamps.add(stamped, place);
    // Clamp Jepsen's timestamps, which may decrease, because the visualization needs them to follow the file's order.
    this.#latestTime = Math.max(this.#latestTime, event.time);
    this.#builder.add(isJepsen ? { ...event, time: this.#latestTime } : event, place);
  }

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

/** Detects the format from the start of the input. Returns null if more input is needed. */
function formatOf(text: string): FormatName | null {
  const [, first = '', second = '', third = ''] = FIRST_SIGNS.exec(text) ?? [];
  const inMap = first === '[' ? third : second;
  if (first === '') return null;
  if (';(#'.includes(first) || (first === '[' && second !== '' && ';(#'.includes(second))) return 'edn';
  if (first !== '[' && first !== '{') return 'json-lines';
  if (second === '' || (second === '{' && first === '[' && third === '')) return null;
  if (inMap === ':') return 'edn';
  return first === '[' || SPREAD.test(text) ? 'json-maps' : 'json-lines';
}

/** The first three characters that are not whitespace. EDN counts commas as whitespace. */
const FIRST_SIGNS = /([^\s,])[\s,]*([^\s,])?[\s,]*([^\s,])?/;

/** Matches pretty-printed JSON, whose first line has only the opening brace. */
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
    this.onEvent(line, { line: this.#line, column: 1 });
  }
}

function eventAt<T>(place: TextPlace, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw error instanceof EventError ? new TextError(place, error.message) : error;
  }
}
