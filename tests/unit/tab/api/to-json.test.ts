import { describe, expect, it } from 'vitest';
import { toJson } from '../../../../src/tab/api/to-json.ts';
import { isSameJson } from '../../../../src/core/kv/json-equality.ts';

describe('comparing two JSON strings by value', () => {
  const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);

  it.each([
    ['{"a":1,"b":[null]}', '{"b":[null],"a":1.0}', true],
    ['no JSON', 'no JSON', true],
    ['no JSON', '"no JSON"', false],
    ['{"a":1}', '{"a":1,"b":2}', false],
    ['{"a":1,"b":2}', '{"a":1,"b":3}', false],
    ['{"__proto__":{}}', '{"b":{}}', false],
    ['[]', '{}', false],
    ['{}', 'null', false],
    ['{}', '0', false],
  ])('for %s and %s returns %s', (one, other, isSame) => {
    expect([isSameJson(one, other), isSameJson(other, one)]).toEqual([isSame, isSame]);
  });

  it.each([
    ['20 digits', '1'.repeat(20), true],
    ['21 digits', '9'.repeat(21), false],
    ['21 digits with a decimal point', `${'1'.repeat(10)}.${'0'.repeat(10)}1`, false],
    ['leading and trailing zeros', `0.${'0'.repeat(30)}1${'0'.repeat(30)}`, true],
    ['many short numbers', `[${'12345,'.repeat(9)}1]`, true],
    ['digits and brackets in a string', `"\\"${'1'.repeat(30)}${'['.repeat(600)}"`, true],
    ['21 digits after a string', `["\\\\",${'1'.repeat(21)}]`, false],
    ['a nesting depth of 500', nested(500), true],
    ['a nesting depth of 501', nested(501), false],
    ['objects nested 501 levels deep', `${'{"a":'.repeat(501)}1${'}'.repeat(501)}`, false],
    ['many shallow arrays and objects', `[${'[],{},'.repeat(600)}1]`, true],
  ])('finds them equal only if all engines parse them identically: %s', (_, text, isPortable) => {
    expect(isSameJson(text, ` ${text}`)).toBe(isPortable);
  });
});

it.each([
  [{ first: { deep: [] }, 'a b': [0, { $x_1: NaN }] }, 'NaN at value["a b"][1].$x_1'],
  [{ '1a': new Date(NaN) }, 'Invalid Date at value["1a"]'],
  [[Symbol()], 'symbol at value[0]'],
  [Object.assign(new Map(), { field: 1 }), 'Map at value'],
  [{ bytes: Uint8Array.of(1) }, 'Uint8Array at value.bytes'],
  [{ pattern: /a/ }, 'RegExp at value.pattern'],
])('the error for a value that JSON would lose names its path: %#', (value, named) => {
  expect(() => toJson(value)).toThrow(new TypeError(`JSON cannot hold the ${named}`));
});
