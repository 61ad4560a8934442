// Makes text from users' files and tabs safe for a terminal, which would obey its control characters. Scripts import
// this file without a compiler.

/** Controls, and the characters that break a line or reverse its direction. `JSON.stringify` escapes only some. */
const CONTROLS = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;
const LAYOUT = '\n\t';

function escaped(character) {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/** Escapes control characters except line breaks and tabs. The escapes are JSON's, so JSON text keeps its value. */
export function printable(text) {
  return text.replace(CONTROLS, (character) => (LAYOUT.includes(character) ? character : escaped(character)));
}

/** Escapes all control characters, so that the text stays on one line. */
export function oneLine(text) {
  return text.replace(CONTROLS, escaped);
}
