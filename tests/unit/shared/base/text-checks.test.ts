import { expect, it } from 'vitest';
import { checkKey, checkValue } from '../../../../src/shared/base/text-checks.ts';

it.each([
  ['x', 1],
  ['ü', 2],
  ['€', 3],
  ['🔑', 4],
])('a key or value may be as long as the limit in bytes, and no longer: %s', (character, bytes) => {
  const text = character.repeat(100);
  const size = 100 * bytes;
  expect([checkKey(text, size), checkValue(text, size)]).toEqual([null, null]);
  const problem = `expected at most ${size - 1} bytes, received ${size}`;
  expect([checkKey(text, size - 1), checkValue(text, size - 1)]).toEqual([
    `key: ${problem}`,
    `value: ${problem}`,
  ]);
});

it('a value may be empty or absent, and a key may not', () => {
  expect([checkValue('', 10), checkValue(null, 10)]).toEqual([null, null]);
  for (const key of ['', null]) expect(checkKey(key, 10)).toBe('key: expected a non-empty string');
});
