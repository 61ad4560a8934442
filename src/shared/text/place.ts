/** A position in a text file. Lines and columns are counted from 1. */
export interface TextPlace {
  readonly line: number;
  readonly column: number;
}

/** An error at a known position in a text file. */
export class TextError extends Error {
  constructor(
    readonly place: TextPlace,
    readonly reason: string,
  ) {
    super(`line ${place.line}, column ${place.column}: ${reason}`);
  }
}

/** Lines end with LF, CRLF or a lone CR. */
const LINE_END = /\r\n|\r|\n/g;

/** Converts an offset in `text` to a line and column. `start` is the position of `text` in its file. */
export function placeIn(text: string, offset: number, start: TextPlace = { line: 1, column: 1 }): TextPlace {
  let { line } = start;
  let lineStart = 1 - start.column;
  for (const { index, 0: end } of text.slice(0, offset).matchAll(LINE_END)) {
    line += 1;
    lineStart = index + end.length;
  }
  return { line, column: offset - lineStart + 1 };
}
