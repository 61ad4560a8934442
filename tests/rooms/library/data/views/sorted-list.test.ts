import { expect, test } from 'vitest';
import { SortedList, sortKeyOf } from '../../../../../src/rooms/library/data/views/sorted-list.ts';
import { rangeOfPrefix } from '../../../../../src/core/kv/range.ts';
import { RESERVED } from '../../../../../src/core/kv/reserved.ts';

test('a list matches a sorted map after small and large batches of changes', () => {
  const list = new SortedList<readonly [string, number]>(([key]) => key);
  const model = new Map<string, number>();
  for (const [round, count] of [5, 400, 100, 300, 1].entries()) {
    const changes = new Map<string, readonly [string, number] | undefined>();
    for (let at = 0; at < count; at += 1) {
      const key = String((at * 37) % 401);
      const isDeleted = (at + round) % 3 === 0;
      changes.set(key, isDeleted ? undefined : [key, round]);
      if (isDeleted) model.delete(key);
      else model.set(key, round);
    }
    list.update(changes);
    expect(list.elements).toEqual([...model.keys()].sort().map((key) => [key, model.get(key)]));
  }
});

test('a range respects its bounds, direction and limit, and hides reserved keys', () => {
  const list = new SortedList<string>((key) => key);
  list.update(new Map(['a', 'b', 'b1', 'c', RESERVED].map((key) => [key, key])));
  expect(list.range(rangeOfPrefix('b'))).toEqual(['b', 'b1']);
  expect(list.range({ from: '', to: null, limit: 2, isReversed: true })).toEqual(['c', 'b1']);
  expect(list.range(rangeOfPrefix(RESERVED))).toEqual([RESERVED]);
});

test('sort keys preserve numeric order', () => {
  const keys = [0, 9.5, 10, 2e12, 1e30].map((number) => sortKeyOf(number, 'id'));
  expect(keys.toReversed().sort()).toEqual(keys);
});
