import fc from 'fast-check';
import { expect, it } from 'vitest';
import { isWithin, rangeOfPrefix, type KeyRange } from '../../../../../src/core/kv/range.ts';
import { createViewItems } from '../../../../../src/rooms/library/data/views/view-items.ts';
import { byKey, inRangeOrder, type ItemView } from '../../../../../src/node/contract/item-view.ts';
import { itemOf } from '../../../../support/scripted-data.ts';

const KEYS = ['a', 'b', 'ba', 'bb', 'c', 'd', 'e'];

function setUp(range: KeyRange, spare: number) {
  const stored = new Map<string, ItemView>();
  const pending = new Map<string, string | null>();
  const select = (items: Iterable<ItemView>, of: KeyRange) =>
    inRangeOrder(
      [...items].filter(({ key }) => isWithin(of, key)),
      of,
    );
  const items = createViewItems(
    { scope: { prefix: '', window: { ...range, limit: range.limit + spare } }, range },
    { range: (of) => select(stored.values(), of), pendingKeys: () => pending.keys() },
  );
  const update = () => items.update(stored, (key) => pending.get(key));
  const expected = () => {
    const all = new Map<string, ItemView & { pending?: true }>(stored);
    for (const [key, value] of pending) {
      if (value === null) all.delete(key);
      else all.set(key, { key, value, revision: 0, createdRevision: 0, version: 0, pending: true });
    }
    return byKey(select(all.values(), range));
  };
  return { stored, pending, items, update, expected };
}

it('a view shows its range of the stored and predicted items, and reports exactly what has changed', () => {
  const ranges = fc.record({
    from: fc.constantFrom('', 'b'),
    to: fc.constantFrom(null, 'e'),
    limit: fc.constantFrom(1, 2, 3, Number.MAX_SAFE_INTEGER),
    isReversed: fc.boolean(),
  });
  const steps = fc.tuple(
    fc.constantFrom('store', 'store', 'remove', 'put', 'delete', 'settle'),
    fc.constantFrom(...KEYS),
  );
  const property = fc.property(ranges, fc.array(steps, { minLength: 20, maxLength: 30 }), (range, all) => {
    const { stored, pending, items, update, expected } = setUp(range, 2);
    for (const [at, [step, key]] of all.entries()) {
      if (step === 'store') stored.set(key, itemOf(key, at + 1));
      if (step === 'remove') stored.delete(key);
      if (step === 'put') pending.set(key, `${at % 2}`);
      if (step === 'settle') pending.delete(key);
      // Two spare keys make up for two deletions.
      if (step === 'delete' && [...pending.values()].filter((value) => value === null).length < 2)
        pending.set(key, null);
      const before = new Map(items.shown);
      items.touch({ key });
      const changed = update();
      const after = expected();
      const differs = (each: string) => JSON.stringify(before.get(each)) !== JSON.stringify(after.get(each));
      expect([items.shown, changed.sort()]).toEqual([after, KEYS.filter(differs)]);
    }
  });
  fc.assert(property, { numRuns: 60, seed: 1 });
});

it.each([2, Number.MAX_SAFE_INTEGER])('a view with the limit %i replaces its cached items', (limit) => {
  const { stored, items, update } = setUp({ ...rangeOfPrefix(''), limit }, 0);
  const cached = [itemOf('a'), itemOf('b')];
  items.startWith(cached);
  expect([[...items.shown.values()], items.isPending]).toEqual([cached, false]);
  stored.set('a', itemOf('a'));
  expect(update()).toEqual(['b']);
  expect(items.shown.get('a')).toBe(cached[0]);
});

it.each([3, Number.MAX_SAFE_INTEGER])(
  'a view with the limit %i follows a pending prefix deletion',
  (limit) => {
    const { stored, pending, items, update } = setUp({ ...rangeOfPrefix(''), limit }, 0);
    for (const key of ['a', 'ba']) {
      stored.set(key, itemOf(key));
      items.touch({ key });
    }
    expect(items.isTouched).toBe(true);
    update();
    items.touch({ prefix: 'x' });
    expect(items.isTouched).toBe(false);
    pending.set('ba', null);
    items.touch({ prefix: 'b' });
    expect([update(), [...items.shown.keys()], items.isPending]).toEqual([['ba'], ['a'], true]);
    pending.clear();
    items.touch({ prefix: 'b' });
    expect([update(), [...items.shown.keys()], items.isPending]).toEqual([['ba'], ['a', 'ba'], false]);
  },
);

it.each([
  [false, 'ab', 'cd'],
  [true, 'ed', 'bc'],
])('a view with a limit (reversed: %s) is refilled after the deletion of %s', (isReversed, deleted, keys) => {
  const { stored, items, update } = setUp({ ...rangeOfPrefix(''), limit: 2, isReversed }, 0);
  for (const key of 'abcde') stored.set(key, itemOf(key));
  update();
  for (const key of deleted) {
    stored.delete(key);
    items.touch({ key });
  }
  update();
  expect([...items.shown.keys()].sort().join('')).toBe(keys);
});

it.each([2, Number.MAX_SAFE_INTEGER])('a view with the limit %i predicts from the stored value', (limit) => {
  const { stored, items, update } = setUp({ ...rangeOfPrefix(''), limit }, 0);
  // Before a cluster has revisions, only `pending` distinguishes the two items.
  const item = { ...itemOf('a', 0), version: 0 };
  stored.set('a', item);
  items.touch({ key: 'a' });
  expect(items.isTouched).toBe(true);
  update();
  items.touch({ key: 'a' });
  items.update(stored, (_, value) => value);
  expect(items.shown.get('a')).toEqual({ ...item, pending: true });
});

it.each<[string, Record<string, string | null>, string, boolean]>([
  ['is not pending for a write to a spare key', { c: 'x' }, 'ab', false],
  ['is pending if one of the writes is within it', { b: 'x', c: 'x' }, 'ab', true],
  ['moves a spare key up', { a: null }, 'bc', true],
  ['shows the stored keys if it runs out of spare keys', { a: null, b: null, z: 'x' }, 'ab', true],
])('a view with a limit %s', (_, writes, keys, isPending) => {
  const { stored, pending, items, update } = setUp({ ...rangeOfPrefix(''), limit: 2 }, 1);
  for (const key of 'abcd') stored.set(key, itemOf(key));
  for (const [key, value] of Object.entries(writes)) pending.set(key, value);
  update();
  expect([[...items.shown.keys()].sort().join(''), items.isPending]).toEqual([keys, isPending]);
});
