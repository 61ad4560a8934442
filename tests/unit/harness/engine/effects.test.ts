import { expect, test } from 'vitest';
import { effectsOf } from '../../../../src/harness/engine/tests/nemesis.ts';

test.each([
  ['isolate', ['dropped']],
  ['split', ['dropped']],
  ['majorities-ring', ['dropped']],
  ['bridge', ['dropped']],
  ['one-way', ['dropped']],
  ['flaky', ['dropped', 'duplicated', 'reordered']],
  ['slow', ['delayed']],
  ['swizzle', ['held']],
  ['hold', ['held']],
  ['crash', []],
])('the fault %s counts as effective only if the proxies report %j messages', (fault, effects) => {
  expect(effectsOf(fault)).toEqual(effects);
});
