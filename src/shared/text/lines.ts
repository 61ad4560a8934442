const LINE_END = /\r\n|\r|\n/;

/** Splits streamed text into lines, which may end with LF, CRLF or a lone CR. */
export class LineSplitter {
  #rest = '';
  /** Whether the last piece ended with a CR. It may be the first half of a CRLF. */
  #hasReturn = false;

  /** Returns the lines that `piece` completes. If `isLast` is true, this includes the final unterminated line. */
  split(piece: string, isLast: boolean): string[] {
    let text = this.#hasReturn ? `\r${piece}` : piece;
    this.#hasReturn = !isLast && text.endsWith('\r');
    if (this.#hasReturn) text = text.slice(0, -1);
    const lines = text.split(text.includes('\r') ? LINE_END : '\n');
    lines[0] = this.#rest + (lines[0] ?? '');
    this.#rest = isLast ? '' : (lines.pop() ?? '');
    return lines;
  }
}
