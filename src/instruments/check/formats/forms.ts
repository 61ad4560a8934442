import { TextError, type TextPlace } from '../../../shared/text/place.ts';

/** The maximum nesting of an event. It bounds the recursion of the parsers. */
const MAX_DEPTH = 64;
const CLOSING: Readonly<Record<string, string>> = { '{': '}', '[': ']', '(': ')' };
const BLANK = /[\s,]/;

/**
 * Splits streamed input into one string per event, so that only one event is in memory at a time. Each event is a map,
 * either at the top level or inside one enclosing vector, list or array. Events are found by matching brackets,
 * ignoring those in strings, EDN comments and EDN character literals.
 */
export class FormSplitter {
  #mode: 'code' | 'text' | 'escape' | 'character' | 'comment' = 'code';
  /** The open brackets of the current event. */
  #open: { readonly bracket: string; readonly place: TextPlace }[] = [];
  /** The bracket around all events, if there is one. */
  #wrapper: { readonly bracket: string; readonly place: TextPlace; isOpen: boolean } | null = null;
  /** The position at which the current event starts, or null between events. */
  #begun: TextPlace | null = null;
  /** The part of the current event that earlier chunks contained. */
  #text = '';
  #hasEvents = false;
  #line = 1;
  /** The offset of the line's first character in this chunk. */
  #lineStart = 0;
  #wasReturn = false;

  /** `onEvent` is called with the source text and start position of each event. */
  constructor(
    private readonly isEdn: boolean,
    private readonly onEvent: (text: string, place: TextPlace) => void,
  ) {}

  /** Consumes the next chunk of input. Throws a `TextError` if it is malformed. */
  add(piece: string): void {
    let from = 0;
    for (let at = 0; at < piece.length; at += 1) {
      const character = piece[at] ?? '';
      if (character === '\n' || character === '\r') {
        this.#countLine(character, at);
        if (this.#mode !== 'comment') continue;
        this.#mode = 'code';
        from = at;
        continue;
      }
      this.#wasReturn = false;
      if (this.#mode !== 'code') {
        this.#mode = nextMode(this.#mode, character);
      } else if (character === ';' && this.isEdn) {
        // Strip comments here, because the EDN parser does not recognize every kind of line ending as the end of a
        // comment.
        if (this.#begun !== null) this.#text += piece.slice(from, at);
        this.#mode = 'comment';
      } else if (this.#begun === null) {
        if (this.#beginsEvent(character, at)) from = at;
      } else if (this.#endsEvent(character, at)) {
        this.onEvent(this.#text + piece.slice(from, at + 1), this.#begun);
        this.#text = '';
        this.#begun = null;
      }
    }
    if (this.#begun !== null && this.#mode !== 'comment') this.#text += piece.slice(from);
    this.#lineStart -= piece.length;
  }

  /** Throws a `TextError` if the text ends within an event or before the closing bracket. */
  finish(): void {
    const open = this.#open.at(-1) ?? (this.#wrapper?.isOpen === true ? this.#wrapper : null);
    if (open === null) {
      if (this.#begun !== null) throw new TextError(this.#begun, 'the input ends inside this event');
      return;
    }
    const { line, column } = open.place;
    const what = `the input ends before the "${open.bracket}" of line ${line}, column ${column} is closed`;
    throw new TextError(this.#placeOf(0), what);
  }

  /** Consumes a character between events. Returns true if it starts an event. */
  #beginsEvent(character: string, at: number): boolean {
    if (BLANK.test(character)) return false;
    const place = this.#placeOf(at);
    if (character === '{' || (character === '#' && this.isEdn)) {
      this.#begun = place;
      this.#hasEvents = true;
      if (character === '{') this.#open.push({ bracket: character, place });
      return true;
    }
    if ((character === '[' || character === '(') && this.#wrapper === null && !this.#hasEvents) {
      this.#wrapper = { bracket: character, place, isOpen: true };
    } else if (this.#wrapper?.isOpen === true && character === CLOSING[this.#wrapper.bracket]) {
      this.#wrapper.isOpen = false;
    } else {
      throw new TextError(place, 'expected an event, which begins with {');
    }
    return false;
  }

  /** Consumes a character inside an event. Returns true if it ends the event. */
  #endsEvent(character: string, at: number): boolean {
    const closing = CLOSING[character];
    if (closing !== undefined) {
      if (this.#open.length === MAX_DEPTH) throw new TextError(this.#placeOf(at), 'it is nested too deeply');
      this.#open.push({ bracket: character, place: this.#placeOf(at) });
    } else if (character === '}' || character === ']' || character === ')') {
      const open = this.#open.pop();
      const expected = CLOSING[open?.bracket ?? ''] ?? 'an event, which begins with {';
      if (character !== expected)
        throw new TextError(this.#placeOf(at), `expected ${expected}, received ${character}`);
      return this.#open.length === 0;
    } else if (character === '"') {
      this.#mode = 'text';
    } else if (character === '\\' && this.isEdn) {
      this.#mode = 'character';
    }
    return false;
  }

  #placeOf(at: number): TextPlace {
    return { line: this.#line, column: at - this.#lineStart + 1 };
  }

  #countLine(end: '\n' | '\r', at: number): void {
    if (end === '\r' || !this.#wasReturn) this.#line += 1;
    this.#wasReturn = end === '\r';
    this.#lineStart = at + 1;
  }
}

type Mode = 'code' | 'text' | 'escape' | 'character' | 'comment';

function nextMode(mode: Mode, character: string): Mode {
  if (mode === 'text') return character === '"' ? 'code' : character === '\\' ? 'escape' : 'text';
  if (mode === 'escape') return 'text';
  return mode === 'character' ? 'code' : mode;
}
