import fc from 'fast-check';
import { expect, it } from 'vitest';
import { OrderedKeys } from '../../../../src/core/kv/ordered-keys.ts';

/** Far more than fit into one leaf. */
const KEYS = 5000;
/** More than fit into one. */
const STRETCH = 700;

/** Keys with short and long common starts, and with characters that UTF-8 and `sort` put in different orders. */
const ALL = Array.from({ length: KEYS }, (_, at) => {
  const letters = ['\0', 'a', '\x7f', '\x80', '中', '😀', '\uffff'];
  const end = (at >> 2).toString(7).replace(/./g, (digit) => letters[Number(digit)] ?? '');
  return `${['', 'b', 'rooms/large/', 'rooms/large/seats/'][at % 4]}${end}`;
}).sort();

/** A key's id is its place in the order. */
const keyOf = (at: number): string => ALL[at] ?? '\uffff'.repeat(9);

function take(ids: Iterable<number>): number[] {
  const taken: number[] = [];
  for (const id of ids) if (taken.push(id) === STRETCH) break;
  return taken;
}

it('a search among many keys reads hardly any of them', () => {
  let reads = 0;
  const keys = new OrderedKeys((id) => {
    reads += 1;
    return `bookings/${id}`;
  });
  for (let id = 0; id < 50_000; id += 1) keys.set(`bookings/${id}`, id);
  reads = 0;
  for (let id = 0; id < 50_000; id += 1) keys.get(`bookings/${id}`);
  expect(reads / 50_000).toBeLessThan(1.5);
});

it('many keys stay sorted and searchable through insertions and deletions', () => {
  const all = Array.from({ length: KEYS }, (_, at) => at);
  const orders = {
    rising: all,
    falling: all.toReversed(),
    mixed: all.map((_, at) => (at * 1237) % KEYS),
  };
  const step = fc.record({
    what: fc.constantFrom('add', 'delete', 'upwards', 'downwards'),
    from: fc.integer({ min: 0, max: KEYS }),
  });
  fc.assert(
    fc.property(
      fc.constantFrom('rising', 'falling', 'mixed'),
      fc.array(step, { maxLength: 40 }),
      (order, steps) => {
        const first = orders[order];
        const keys = new OrderedKeys(keyOf);
        for (const id of first) keys.set(keyOf(id), id);
        const there = new Set(first);
        const expected = (): number[] => all.filter((key) => there.has(key));
        for (const { what, from } of steps) {
          const stretch = all.slice(from, from + STRETCH);
          if (what === 'add') {
            for (const key of stretch) keys.set(keyOf(key), key);
            for (const key of stretch) there.add(key);
          } else if (what === 'delete') {
            for (const key of stretch) keys.delete(keyOf(key));
            for (const key of stretch) there.delete(key);
          } else if (what === 'upwards') {
            const after = expected().filter((key) => key >= from);
            expect(take(keys.upwards(keyOf(from)))).toEqual(after.slice(0, STRETCH));
          } else {
            const before = expected().filter((key) => key < from);
            expect(take(keys.downwards(keyOf(from)))).toEqual(before.reverse().slice(0, STRETCH));
          }
        }
        expect(all.filter((id) => keys.get(keyOf(id)) === id)).toEqual(expected());
        expect(keys.size).toBe(there.size);
        expect([...keys.upwards('')]).toEqual(expected());
        expect([...keys.downwards(null)]).toEqual(expected().reverse());
      },
    ),
  );
});
