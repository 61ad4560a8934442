import { describe, expect, it } from 'vitest';
import { decodeText, UNDECODABLE } from '../../../../src/shared/text/decode.ts';
import { parseJson, repeatedKeys } from '../../../../src/shared/text/json.ts';
import { LineSplitter } from '../../../../src/shared/text/lines.ts';
import { saved, SAVED_AS } from '../../../support/saved-text.ts';

const TEXT = '{"ключ": "a\\r\\n\\uFFFD"}\n{"𝄞": 1}\n';

describe('a text file', () => {
  it.each(SAVED_AS)('%s is decoded, and split into lines in pieces of any size', (how) => {
    const text = decodeText(saved(TEXT, how));
    for (const size of [1, 2, 3, 1000]) {
      const splitter = new LineSplitter();
      const read: string[] = [];
      for (let at = 0; at < text.length; at += size)
        read.push(...splitter.split(text.slice(at, at + size), false));
      read.push(...splitter.split('', true));
      expect(read, `${size} characters`).toEqual(TEXT.split('\n'));
    }
  });

  it.each(SAVED_AS)('%s may contain the replacement character', (how) => {
    expect(decodeText(saved('a\uFFFD', how))).toBe('a\uFFFD');
  });

  it.each([
    ['in Latin-1', Buffer.from('München\nKöln', 'latin1')],
    ['with half a character of UTF-16', Buffer.from('\uFEFFab\uD834\ncd', 'utf16le')],
    ['that ends within a character', Buffer.from('a€').subarray(0, -1)],
  ])('%s is rejected', (_, bytes) => {
    expect(() => decodeText(bytes)).toThrow(UNDECODABLE);
  });
});

describe('invalid JSON', () => {
  it.each([
    ['', 'line 1, column 1: it is empty'],
    ['{"a":\r\n  }', 'line 2, column 3: expected a value'],
    ['{"a": 1\r\r"b": 2}', 'line 3, column 1: expected a comma'],
    ['{"a": [1, 2}', 'line 1, column 12: expected a comma'],
    ['{“a”: 1}', 'line 1, column 2: this is not a JSON value'],
    ['{"a": 1, }', 'line 1, column 10: expected a name in double quotes'],
    ['// comment\n{}', 'line 1, column 1: JSON has no comments'],
    ['{"a": "b\nc"}', 'line 1, column 7: this string has no closing quote on its line'],
    ['['.repeat(100_000), 'line 1, column 1: it is nested too deeply'],
  ])('%j is rejected with the position and the cause', (text, message) => {
    expect(() => parseJson(text)).toThrow(message);
  });
});

it.each<[string, string[]]>([
  ['{"a": {"a": 1}, "b": [{"a": 1}, {"a": "\\"a\\": 1"}]}', []],
  ['{"a": {"b": 1},\r\n"\\u0061": 2}', ['a: the key appears twice, in lines 1 and 2']],
  [
    '{"a": [0, {"b": 1,\n"b": 1,\n"b": 1}]}',
    ['a.1.b: the key appears twice, in lines 1 and 2', 'lines 2 and 3'],
  ],
])('duplicate keys in %j are reported with their paths and lines', (text, named) => {
  expect(repeatedKeys(text)).toEqual(named.map((part): unknown => expect.stringContaining(part)));
});
