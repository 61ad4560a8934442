import { describe, expect, it } from 'vitest';
import {
  agrees,
  contains,
  contentOf,
  isEqual,
  partsOf,
} from '../../../../../src/library/data/unknown-properties/parts.ts';
import { inputsOf } from '../../../../../src/library/data/unknown-properties/schema-inputs.ts';

const rootOf = (value: object) => partsOf(value)[0] ?? expect.unreachable();

function cyclic(n: number): object {
  const value = { n };
  return Object.assign(value, { self: value });
}

it.each<[string, unknown, unknown, contains: boolean, agrees: boolean, isEqual: boolean]>([
  ['equal trees', { a: [{ b: NaN }] }, { a: [{ b: NaN }] }, true, true, true],
  ['a further property', { a: { b: 1, c: 2 } }, { a: { b: 1 } }, true, true, false],
  ['a missing property', { a: {} }, { a: { b: 1 } }, false, true, false],
  ['an inherited property', {}, { toString: 1 }, false, true, false],
  ['another value', { a: 1 }, { a: 2 }, false, false, false],
  ['a longer array', [1, 2], [1], false, false, false],
  ['an array and an object', [], {}, false, false, false],
  ['an object and null', {}, null, false, false, false],
  ['a number and an object', 1, {}, false, false, false],
  ['a date and its JSON', new Date(0), new Date(0).toJSON(), true, true, true],
  ['two dates', new Date(0), new Date(1), false, false, false],
  ['two maps', new Map([[1, 1]]), new Map(), true, true, true],
  ['a map and a set', new Map(), new Set(), false, false, false],
  ['equal cycles', cyclic(1), cyclic(1), true, true, true],
  ['different cycles', cyclic(1), cyclic(2), false, false, false],
])('values are compared by content: %s', (_, one, other, ...expected) => {
  expect([contains(one, other), agrees(one, other), isEqual(one, other)]).toEqual(expected);
});

it('a value’s parts are its objects and arrays, each listed once and after its parent', () => {
  const shared = { id: 7 };
  const parts = partsOf({ id: 'x', list: [shared, shared, { id: true }], date: new Date(0) });
  expect(parts.map(({ name, id, isArray, parent }) => [name, id, isArray, parent?.name])).toEqual([
    ['', 'x', false, undefined],
    ['list', undefined, true, ''],
    ['0', '7', false, 'list'],
    ['2', undefined, false, 'list'],
  ]);
  expect([partsOf('text'), partsOf(cyclic(1)).length]).toEqual([[], 1]);
});

it('only equal parts have the same content', () => {
  const values = () => [
    {},
    { a: 1 },
    { a: '1' },
    { b: 1 },
    { a: null },
    { a: {} },
    { a: [] },
    { a: { b: { c: 1 } } },
    { a: { b: { c: 2 } } },
    { a: { b: 1 }, c: 1 },
    { a: { b: 1, c: 1 } },
  ];
  const contents = values().map((value) => contentOf(rootOf(value)));
  expect(new Set(contents).size).toBe(contents.length);
  expect(values().map((value) => contentOf(rootOf(value)))).toEqual(contents);
});

describe('the objects of a schema’s output', () => {
  interface Row {
    id?: number;
    text?: string;
    tag?: unknown;
  }

  const tagged = (...rows: Row[]): Row[] => rows.map((row, tag) => ({ ...row, tag }));
  const texts = (all: string) => tagged(...all.split('').map((text) => ({ text })));
  const strip = (rows: readonly Row[]): Row[] => rows.map(({ tag: _tag, ...row }) => row);
  const exclaim = (rows: readonly Row[]) => strip(rows).map((row) => ({ ...row, text: `${row.text}!` }));
  const sorted = (rows: readonly Row[]) =>
    strip(rows).sort((a, b) => (a.text ?? '').localeCompare(b.text ?? ''));

  /** Returns the tag of the input of each object in the output, or `-` if it cannot be traced. */
  function trace<T>(input: T, parse: (input: T) => unknown): string {
    const before = structuredClone(input);
    const parts = partsOf(parse(input));
    const inputs = inputsOf(parts, input, () => parse(input));
    expect(input).toEqual(before);
    const objects = parts.slice(1).filter(({ isArray }) => !isArray);
    return objects.map((part) => (inputs.get(part)?.['tag'] as number | undefined) ?? '-').join('');
  }

  it.each<[string, readonly Row[], (rows: readonly Row[]) => unknown, string]>([
    ['keeps', texts('aab'), strip, '012'],
    ['changes each', texts('aab'), exclaim, '012'],
    [
      'changes each, and flags misplaced',
      texts('ab'),
      (rows) =>
        rows.map(({ text = '' }, at) => ({
          text: `${text}!`,
          ...(text < (rows[at - 1]?.text ?? '') && { isMisplaced: true }),
        })),
      '01',
    ],
    ['changes the only', Object.freeze(texts('a')), exclaim, '0'],
    ['keeps frozen', Object.freeze(texts('aab')), strip, '012'],
    ['changes each frozen', Object.freeze(texts('ab')), exclaim, '--'],
    ['replaces the only element with two', texts('a'), (rows) => [{ text: 'x' }, ...strip(rows)], '-0'],
    ['sorts', texts('cab'), sorted, '120'],
    ['sorts equal', texts('baba'), sorted, '1302'],
    ['filters', texts('abc'), (rows) => strip(rows).slice(1), '12'],
    ['filters equal', texts('aab'), (rows) => strip(rows).slice(1), '-2'],
    ['repeats', texts('ab'), (rows) => strip([...rows.slice(0, 1), ...rows]), '--1'],
    ['sorts and changes all', texts('cab'), (rows) => exclaim(sorted(rows)), '---'],
    [
      'sorts and changes one of the',
      texts('cab'),
      (rows) => sorted(rows).map((row) => (row.text === 'a' ? { text: 'A' } : row)),
      '120',
    ],
    ['removes one and adds two', texts('ab'), (rows) => [{ text: 'x' }, 1, ...strip(rows).slice(1)], '-1'],
    [
      'filters and changes identified',
      tagged({ id: 1, text: 'a' }, { id: 2, text: 'b' }, { id: 3, text: 'c' }),
      (rows) => exclaim(rows).slice(1).reverse(),
      '21',
    ],
    [
      'filters ambiguously identified',
      tagged({ id: 1, text: 'a' }, { id: 1, text: 'b' }),
      (rows) => strip(rows).slice(1),
      '1',
    ],
    [
      'filters and changes unidentified',
      tagged({ id: 1, text: 'a' }, { text: 'b' }),
      (rows) => exclaim(rows).slice(1),
      '-',
    ],
    [
      'matches by id before content in its',
      tagged({ id: 1, text: 'a' }, { text: 'a' }, { text: 'b' }),
      (rows) => strip(rows).slice(0, 2),
      '01',
    ],
    [
      'rejects another order of the',
      texts('ab'),
      (rows) => exclaim(checked(rows[0]?.text === 'a', rows)),
      '--',
    ],
  ])('are traced if the schema %s elements', (_, input, parse, expected) => {
    expect(trace(input, parse)).toBe(expected);
  });

  function checked<T>(isValid: boolean, value: T): T {
    if (!isValid) throw new Error('The order is wrong.');
    return value;
  }

  it('are traced in a nested array', () => {
    const input = { a: { b: texts('ab') } };
    expect(trace(input, ({ a }) => ({ a: { b: exclaim(a.b) } }))).toBe('-01');
  });

  it('are not traced to an input of another kind', () => {
    expect(trace({ a: Object.assign([], { tag: 1 }) }, () => ({ a: {} }))).toBe('-');
  });

  it.each<[string, (input: { a: Row; b: Row }) => object, string]>([
    ['are not traced if a transform has swapped them', () => ({ a: { text: 'b' }, b: { text: 'a' } }), '--'],
    ['are traced if one has become like its sibling', () => ({ a: { text: 'b' }, b: { text: 'b' } }), '01'],
    ['are traced if they have changed', () => ({ a: { text: 'x' }, b: { text: 'y' } }), '01'],
  ])('%s', (_, parse, expected) => {
    expect(trace({ a: { text: 'a', tag: 0 }, b: { text: 'b', tag: 1 } }, parse)).toBe(expected);
  });

  it('are traced if one has become part of a sibling that stays', () => {
    const input = { a: { text: 'a', tag: 0 }, b: { id: 1, text: 'b', tag: 1 } };
    expect(trace(input, () => ({ a: { text: 'b' }, b: { id: 1, text: 'b' } }))).toBe('01');
  });

  it('are traced if the schema removes an equal sibling', () => {
    expect(trace({ a: { text: 'a', tag: 0 }, b: { text: 'a', tag: 1 } }, () => ({ a: { text: 'a' } }))).toBe(
      '0',
    );
  });

  it.each([
    ['keeps them', texts('ab'), strip],
    ['changes the only one', texts('a'), exclaim],
    ['changes an array without objects', [1, 2], () => [3, 4]],
  ])('need no further parse if the schema %s', (_, input, parse) => {
    let parses = 0;
    trace(input as Row[], (rows) => ((parses += 1), parse(rows)));
    expect(parses).toBe(1);
  });

  it('cost at most 32 further parses', () => {
    let parses = 0;
    const input = Object.fromEntries(Array.from({ length: 33 }, (_, at) => [`list${at}`, texts('ab')]));
    const traced = trace(input, (lists) => {
      parses += 1;
      return Object.fromEntries(Object.entries(lists).map(([name, rows]) => [name, exclaim(rows)]));
    });
    expect([traced, parses]).toEqual([`${'01'.repeat(32)}--`, 33]);
  });

  it.each([
    [625, false],
    [626, true],
  ])('are matched by content only within a budget (%i elements)', (count, isOverBudget) => {
    const input = tagged(...Array.from({ length: count }, (_, at) => ({ text: `${at}` })));
    const traced = trace(input, (rows) => strip(rows).slice(0, 400));
    expect(traced.startsWith('-')).toBe(isOverBudget);
  });
});
