import { expect, test } from 'vitest';
import { parseTerms } from '../../../../../src/rooms/library/guests/server/invite-options.ts';

const names = (count: number) => Array.from({ length: count }, (_, at) => `name ${at}`);

test.each([
  ['read', ['x'.repeat(1024)], ['x'.repeat(1025)]],
  ['actions', ['x'.repeat(1024)], ['x'.repeat(1025)]],
  ['channels', ['x'.repeat(128)], ['x'.repeat(129)]],
  ['presence', ['x'.repeat(128)], ['x'.repeat(129)]],
  ['read', names(100), names(101)],
  ['read', [''], [1]],
  ['actions', ['a'], ['']],
  ['presence', ['\ufffftabraf'], ['\ufffftabraft']],
  ['label', 'x'.repeat(1000), 'x'.repeat(1001)],
  ['expiresAt', 51, 50],
  ['expiresAt', null, Infinity],
])('invite accepts a valid %s option and rejects an invalid one (case %#)', (option, good, bad) => {
  expect(parseTerms({ [option]: good }, 50)).toMatchObject({ [option]: good });
  expect(() => parseTerms({ [option]: bad }, 50)).toThrow(`${option}: expected`);
});
