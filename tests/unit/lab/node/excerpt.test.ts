import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { excerptOf } from '../../../../src/lab/node/excerpt.ts';
import { machineWith, setIn } from '../../../support/machine-with.ts';

const row = (key: string, value: string): { key: string; begin: string; length: number } => ({
  key,
  begin: value,
  length: value.length,
});

describe('an excerpt of a map', () => {
  it('lists the first matching keys in sorted order, and counts all matches', async () => {
    const map = machineWith([
      ['b', '2'],
      ['ab', '3'],
      ['c', '4'],
      ['a', '1'],
    ]);
    const first = [row('a', '1'), row('ab', '3')];
    expect(await excerptOf(map, '', 2, 10)).toEqual({ rows: first, matching: 4, total: 4 });
    const withB = [row('ab', '3'), row('b', '2')];
    expect(await excerptOf(map, 'b', 10, 10)).toEqual({ rows: withB, matching: 2, total: 4 });
    expect(await excerptOf(map, 'x', 10, 10)).toEqual({ rows: [], matching: 0, total: 4 });
    expect(await excerptOf(machineWith([]), '', 10, 10)).toEqual({ rows: [], matching: 0, total: 0 });
  });

  it('truncates a long value to the requested size, and reports its full length', async () => {
    const map = machineWith([['k', 'x'.repeat(70_000)]]);
    expect((await excerptOf(map, '', 1, 3)).rows).toEqual([{ key: 'k', begin: 'xxx', length: 70_000 }]);
  });

  it('shows a consistent state, even if the node applies writes during a long search', async () => {
    const machine = machineWith(Array.from({ length: 25_000 }, (_, at) => [`key ${at}`, 'old']));
    const search = excerptOf(machine, '24999', 10, 10);
    setIn(machine, 'key 24999', 'new');
    setIn(machine, 'another 24999', 'new');
    expect(await search).toEqual({ rows: [row('key 24999', 'old')], matching: 1, total: 25_000 });
  });

  it('matches the result of filtering and sorting all keys', async () => {
    const keys = fc.string({ unit: fc.constantFrom('a', 'b', 'Z', '0', 'ü'), maxLength: 4 });
    await fc.assert(
      fc.asyncProperty(
        fc.uniqueArray(keys, { maxLength: 60 }),
        fc.string({ unit: fc.constantFrom('a', 'b'), maxLength: 2 }),
        fc.integer({ min: 1, max: 8 }),
        async (all, filter, limit) => {
          const values = all.map((key) => [key, `value of ${key}`] as const);
          const matching = all.filter((key) => key.includes(filter)).sort();
          expect(await excerptOf(machineWith(values), filter, limit, 100)).toEqual({
            rows: matching.slice(0, limit).map((key) => row(key, `value of ${key}`)),
            matching: matching.length,
            total: all.length,
          });
        },
      ),
    );
  });
});
