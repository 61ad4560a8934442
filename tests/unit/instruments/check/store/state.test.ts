import { expect, test } from 'vitest';
import { FREE } from '../../../../../src/instruments/check/store/lock.ts';
import { contentOf, EMPTY } from '../../../../../src/instruments/check/store/state.ts';

test('orders of operations that reach the same state are searched only once', () => {
  const withLocks = (...names: string[]): string =>
    contentOf({ ...EMPTY, locks: new Map(names.map((name) => [name, FREE])) });
  expect(withLocks('b', 'c', 'a')).toBe(withLocks('a', 'b', 'c'));
  expect(withLocks('a', 'b')).not.toBe(withLocks('a', 'c'));
});
