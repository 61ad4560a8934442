import { describe, expect, it } from 'vitest';
import { parseHistory } from '../../../../src/instruments/check/formats/read-history.ts';
import { createRandom, nextInteger } from '../../../../src/core/common/random.ts';
import { decodeText, INVALID, TextFileDecoder } from '../../../../src/shared/text/decode.ts';
import { parseJson, repeatedKeys } from '../../../../src/shared/text/json.ts';
import { LineSplitter } from '../../../../src/shared/text/lines.ts';
import { saved, SAVED_AS } from '../../../support/saved-text.ts';

const TEXT = '{"ключ": "a\\r\\n\\uFFFD �"}\n{"𝄞": 1}\n';

describe('a text file', () => {
  it.each(SAVED_AS)('%s is decoded correctly, in chunks of any size', (how) => {
    const bytes = saved(TEXT, how);
    const lines = TEXT.split('\n');
    for (const size of [1, 2, 3, 5, 7, 1000]) {
      const decoder = new TextFileDecoder();
      const splitter = new LineSplitter();
      const read: string[] = [];
      for (let at = 0; at < bytes.length; at += size)
        read.push(...splitter.split(decoder.decode(bytes.subarray(at, at + size), false), false));
      read.push(...splitter.split(decoder.decode(new Uint8Array(), true), true));
      expect(read, `${size} bytes`).toEqual(lines);
    }
  });

  it('may contain a character whose low surrogate equals the invalid-byte marker', () => {
    expect(parseJson(decodeText(Buffer.from('"👍🏿"')))).toBe('👍🏿');
    expect(() => parseJson(`"👍🏿${INVALID}"`)).toThrow('neither UTF-8 nor UTF-16');
    const events = ['invoke', 'ok'].map((type) => `{:process 0 :type :${type} :f :write :value "👍🏿"}`);
    expect(parseHistory(events.join('\n'))).toMatchObject({ ok: true });
  });

  it('in Latin-1 gets a marker for each invalid UTF-8 character, and its other lines are intact', () => {
    const bytes = Buffer.from('one �\nMünchen, Köln\nthree\n', 'latin1');
    expect(decodeText(Buffer.concat([Buffer.from('� '), bytes]))).toBe(
      `� one ${String.fromCharCode(0xfd)}\n`.replace(String.fromCharCode(0xfd), INVALID) +
        `M${INVALID}\nthree\n`,
    );
  });

  it('with 4 MB of random bytes is decoded with invalid-byte markers, without hanging', () => {
    const random = createRandom(1);
    const bytes = Uint8Array.from({ length: 4_000_000 }, () => nextInteger(random, 0, 255));
    bytes.set(Buffer.from('text'));
    expect(decodeText(bytes).split(INVALID).length).toBeGreaterThan(10_000);
  });

  it('in UTF-16 gets a marker in place of an incomplete character', () => {
    const bytes = Buffer.from('\uFEFFab\uD834\ncd', 'utf16le');
    expect(decodeText(bytes)).toBe(`ab${INVALID}\ncd`);
    expect(decodeText(bytes.subarray(0, -1))).toBe(`ab${INVALID}\nc${INVALID}`);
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
    [`{"a": "b${INVALID}"}`, 'line 1, column 9: the bytes here are neither UTF-8 nor UTF-16'],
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
