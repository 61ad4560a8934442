import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Packs, type PackId, type RowShape } from '../../../../src/node/storage/indexeddb/packs.ts';

type Row = readonly [key: string, size: number, write: number];
const SHAPE: RowShape<Row> = { keyOf: ([key]) => key, sizeOf: ([, size]) => size };
const sizeOf = (rows: readonly Row[]): number => rows.reduce((sum, [, size]) => sum + size, 0);
const byKey = (rows: readonly Row[]) => Object.fromEntries(rows.map((row) => [row[0], row]));

function open(store: Map<PackId, readonly Row[]>): Packs<Row> {
  const rank = (id: PackId): number => (typeof id === 'number' ? id : Number.MAX_SAFE_INTEGER);
  return new Packs(
    SHAPE,
    [...store].sort(([a], [b]) => rank(a) - rank(b)),
  );
}

describe('rows in packs', () => {
  const rows = fc.uniqueArray(
    fc.tuple(fc.constantFrom(...'abcdefghijkl'.split('')), fc.constantFrom(1, 9, 9000, 40_000)),
    {
      selector: ([key]) => key,
    },
  );
  const steps = fc.array(fc.tuple(rows, fc.constantFrom('commit', 'commit', 'abort', 'reopen')), {
    size: 'medium',
  });

  it('keep the latest row of each key in twice its space, after single rows of an earlier format', () => {
    fc.assert(
      fc.property(rows, steps, (singles, list) => {
        const store = new Map<PackId, readonly Row[]>(singles.map(([key, size]) => [key, [[key, size, -1]]]));
        const expected = byKey([...store.values()].flat());
        let packs = open(store);
        for (const [at, [batch, ending]] of list.entries()) {
          const written = batch.map(([key, size]): Row => [key, size, at]);
          const { puts, deletes, onCommitted } = packs.plan(written);
          if (ending === 'abort') continue;
          for (const id of deletes) expect(store.delete(id)).toBe(true);
          for (const [id, pack] of puts) {
            expect(store.has(id)).toBe(false);
            expect(pack.length === 1 || sizeOf(pack) <= 32 * 1024).toBe(true);
            store.set(id, pack);
          }
          onCommitted();
          if (ending === 'reopen') packs = open(store);
          Object.assign(expected, byKey(written));
          expect(byKey(open(store).rows)).toEqual(expected);
          expect(sizeOf([...store.values()].flat())).toBeLessThanOrEqual(2 * sizeOf(Object.values(expected)));
        }
      }),
    );
  });

  it('take one request for many small rows, and stay in place while most are current', () => {
    const packs = open(new Map());
    const first = packs.plan(Array.from({ length: 200 }, (_, at): Row => [`k${at}`, 100, 0]));
    expect([first.puts.size, first.deletes]).toEqual([1, []]);
    first.onCommitted();
    const second = packs.plan([['k7', 100, 1]]);
    expect([[...second.puts.values()], second.deletes]).toEqual([[[['k7', 100, 1]]], []]);
  });
});
