import { expect, it, vi } from 'vitest';
import { createMark, marksOf, withoutMarks } from '../../../../../src/tab/data/writes/tracking-symbols.ts';

const marked = <T extends object>(object: T): T => Object.assign(object, { [createMark()]: true });

it('removing marks copies only the marked objects and their ancestors, and keeps other symbols', () => {
  const own = Symbol('own');
  const inner = marked({ a: 1, [own]: 2 });
  const value = { list: [{ inner }, null], again: inner, plain: { b: [] } };
  const result = withoutMarks(value);
  const expected = { a: 1, [own]: 2 };
  expect(result).toStrictEqual({ list: [{ inner: expected }, null], again: expected, plain: { b: [] } });
  expect(result.list[0]?.inner).toBe(result.again);
  expect(result.plain).toBe(value.plain);
  expect([marksOf(inner).length, value.again === inner, value.list[0]?.inner === inner]).toEqual([
    1,
    true,
    true,
  ]);
});

it('a value without marks is returned as is, and its getters are not called', () => {
  createMark();
  const get = vi.fn();
  const values = [Object.defineProperty({}, 'lazy', { get, enumerable: true }), 'text', null, new Date(0)];
  for (const value of values) expect(withoutMarks(value)).toBe(value);
  expect(get).not.toHaveBeenCalled();
});

it('a copy keeps the prototype, the cycles and the frozenness of its original', () => {
  const bare = marked(Object.create(null) as object);
  const value = { bare, frozen: Object.freeze(marked({})), self: {} };
  value.self = value;
  const result = withoutMarks(value);
  expect(result.self).toBe(result);
  expect([Object.getPrototypeOf(result.bare), marksOf(result.bare), marksOf(bare).length]).toEqual([
    null,
    [],
    1,
  ]);
  expect([result, result.frozen].map((each) => Object.isFrozen(each))).toEqual([false, true]);
  expect(marksOf(result.frozen)).toEqual([]);
});

it('a class instance is changed in place, and a built-in object is not searched', () => {
  class Box {
    readonly inner = marked({});
  }
  const box = marked(new Box());
  expect(withoutMarks(box)).toBe(box);
  expect([marksOf(box), marksOf(box.inner)]).toEqual([[], []]);
  expect(marksOf(withoutMarks(marked(new Map())))).toHaveLength(1);
});
