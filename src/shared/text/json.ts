import { parse, printParseErrorCode, visit, type ParseError } from 'jsonc-parser';
import { placeIn, TextError, type TextPlace } from './place.ts';

/** The parser's errors in plain words. */
const REASONS: Readonly<Record<string, string>> = {
  InvalidSymbol: 'this is not a JSON value',
  InvalidNumberFormat: 'this is not a JSON number',
  PropertyNameExpected: 'expected a name in double quotes',
  ValueExpected: 'expected a value',
  ColonExpected: 'expected a colon',
  CommaExpected: 'expected a comma',
  CloseBraceExpected: 'expected a closing brace }',
  CloseBracketExpected: 'expected a closing bracket ]',
  EndOfFileExpected: 'expected nothing after the first value',
  InvalidCommentToken: 'JSON has no comments',
  UnexpectedEndOfComment: 'JSON has no comments',
  UnexpectedEndOfString: 'this string has no closing quote on its line',
  UnexpectedEndOfNumber: 'this number is not complete',
  InvalidUnicode: 'expected four hexadecimal digits after \\u',
  InvalidEscapeCharacter: 'this string has an unknown escape after \\',
  InvalidCharacter: 'this string has a control character, which needs an escape',
};

/** Parses JSON, or throws a `TextError` with the position and cause. `start` is the position of `text` in its file. */
export function parseJson(text: string, start?: TextPlace): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw jsonError(text, start) ?? error;
  }
}

/** Returns an error that explains why `text` is not valid JSON, or null if no problem is found. */
export function jsonError(text: string, start?: TextPlace): TextError | null {
  const errors: ParseError[] = [];
  try {
    parse(text, errors, { disallowComments: true });
  } catch (error) {
    // The parser is recursive, so deeply nested input overflows the stack.
    if (error instanceof RangeError) return new TextError(placeIn(text, 0, start), 'it is nested too deeply');
    throw error;
  }
  const [first] = errors;
  if (first === undefined) return null;
  const reason = text.trim() === '' ? 'it is empty' : REASONS[printParseErrorCode(first.error)];
  return new TextError(placeIn(text, first.offset, start), reason ?? 'there is an error here');
}

/** Describes each duplicate key in a JSON text. `JSON.parse` silently drops the earlier value. */
export function repeatedKeys(text: string): string[] {
  const found: string[] = [];
  /** A stack with one map per enclosing object, from each key seen so far to its line number. */
  const objects: Map<string, number>[] = [];
  visit(text, {
    onObjectBegin: () => void objects.push(new Map()),
    onObjectEnd: () => void objects.pop(),
    onObjectProperty: (key, _offset, _length, lineIndex, _column, pathOf) => {
      const earlier = objects.at(-1)?.get(key);
      const line = lineIndex + 1;
      objects.at(-1)?.set(key, line);
      if (earlier === undefined) return;
      const path = [...pathOf(), key].join('.');
      found.push(
        `${path}: the key appears twice, in lines ${earlier} and ${line}, and only the later one counts`,
      );
    },
  });
  return found;
}
