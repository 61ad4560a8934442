import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { JSON_CODEC, TEXT, type Codec } from '../../../../src/tab/api/codec.ts';
import { instructionsOf } from '../../../../src/tab/data/writes/instructions.ts';
import { NODE_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { decodeResult } from '../../../../src/core/kv/transaction.ts';
import { entryAt } from '../../../support/entry-context.ts';

const { limits } = NODE_DEFAULTS;
const put = (value: unknown): unknown => instructionsOf({ then: [{ put: 'k', value }] }, JSON_CODEC, limits);

function matches(stored: string | null, value: unknown, codec: Codec<unknown> = JSON_CODEC): boolean {
  const values = new KeyValueMachine();
  values.transact([{ op: 'SET', key: 'k', val: stored }], entryAt(1));
  const command = encodeTransaction(instructionsOf({ if: [{ key: 'k', value }] }, codec, limits));
  return decodeResult(values.apply(command, entryAt(2))).applied;
}

class Point {
  x = 1;
}

class Hidden {
  readonly #x = 1;
  get x(): number {
    return this.#x;
  }
}

describe('the JSON codec', () => {
  it.each<[string, unknown]>([
    ['NaN', NaN],
    ['NaN', Object(NaN)],
    ['NaN', { toJSON: () => NaN }],
    ['-Infinity', -Infinity],
    ['Invalid Date', new Date(NaN)],
    ['Map', new Map([[1, 2]])],
    ['Set', Object.assign(new Set([1]), { label: 'a' })],
    ['Blob', new Blob(['a'])],
    ['ArrayBuffer', new ArrayBuffer(1)],
    ['Uint8Array', Uint8Array.of(1)],
    ['RegExp', /a/],
    ['Error', Object.assign(new Error('a'), { code: 1 })],
    ['Promise', Promise.resolve()],
    ['Hidden', new Hidden()],
    ['function', () => 1],
    ['symbol', Symbol('a')],
    ['bigint', 1n],
  ])('rejects %s with an error that names it and its path', (name, value) => {
    expect(() => put(value)).toThrow(expect.objectContaining({ code: 'invalid' }));
    expect(() => put(value)).toThrow(`${name} at value`);
    expect(() => put({ before: { a: [] }, list: [{}, { 'a b': value }] })).toThrow(
      `${name} at value.list[1]["a b"]`,
    );
  });

  it.each([null, undefined])('rejects a value whose toJSON returns %s', (result) => {
    expect(() => put({ toJSON: () => result })).toThrow(`toJSON returns ${result}`);
  });

  it('stores dates, toJSON, instances, undefined and the order of keys as JSON.stringify does', () => {
    const value = {
      z: new Date(0),
      missing: undefined,
      list: [undefined, null, {}, [], Object(1), Object.create(null)],
      point: new Point(),
      map: Object.assign(new Map(), { toJSON: () => [] }),
      url: new URL('https://example.com/'),
    };
    expect(put(value)).toEqual([{ op: 'SET', key: 'k', val: JSON.stringify(value) }]);
  });
});

describe('a condition on a JSON value', () => {
  it('matches an equal value whose keys were stored in a different order', () => {
    const reversed = (_: string, value: unknown): unknown =>
      typeof value === 'object' && value !== null && !Array.isArray(value)
        ? Object.fromEntries(Object.entries(value).reverse())
        : value;
    fc.assert(
      fc.property(fc.jsonValue(), (a) => matches(JSON.stringify({ a, b: 1 }, reversed), { a, b: 1 })),
    );
  });

  it.each<[string | null, unknown, boolean]>([
    ['{ "b": 1.0, "a": "\\u0041" }', { a: 'A', b: 1 }, true],
    [
      '{"b":0.0000012345678901234567,"a":123456789012345680000}',
      { a: 123456789012345680000, b: 0.0000012345678901234567 },
      true,
    ],
    [`{"b":"\\"${'[1'.repeat(600)}","a":1}`, { a: 1, b: `"${'[1'.repeat(600)}` }, true],
    [null, null, true],
    [null, {}, false],
    ['[1,2]', [2, 1], false],
    ['[]', {}, false],
    ['"1"', 1, false],
    ['{"a":1}', { a: 1, b: 2 }, false],
    ['{"a":1,"b":2}', { a: 1 }, false],
    ['{"a":null}', { a: {} }, false],
    ['{"__proto__":{}}', { a: {} }, false],
    ['no JSON', 'no JSON', false],
    // Engines may differ on these.
    ['1.00000000000000000000001', 1, false],
    [` ${'['.repeat(600)}${']'.repeat(600)}`, JSON.parse('['.repeat(600) + ']'.repeat(600)), false],
  ])('compares by value in case %#', (stored, value, holds) => {
    expect(matches(stored, value)).toBe(holds);
  });

  it('is not used for other codecs', () => {
    expect(matches('{"a":1,"b":2}', '{"b":2,"a":1}', TEXT)).toBe(false);
  });
});

it('a transaction is checked against the given limits', () => {
  const small = { keyBytes: 2, valueBytes: 3, transactionInstructions: 1 };
  expect(() => instructionsOf({ then: [{ delete: 'abc' }] }, TEXT, small)).toThrow('at most 2 bytes');
  expect(() => instructionsOf({ if: [{ key: 'a', value: 'abcd' }] }, TEXT, small)).toThrow('at most 3 bytes');
  expect(() => instructionsOf({ then: [{ delete: 'a' }, { delete: 'b' }] }, TEXT, small)).toThrow(
    'at most 1 ',
  );
});
