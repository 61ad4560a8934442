import { describe, expect, it } from 'vitest';
import { RESERVED } from '../../../../../src/core/kv/reserved.ts';
import { NODE_DEFAULTS } from '../../../../../src/shared/config/node-config.ts';
import { JSON_CODEC, TEXT, type Codec } from '../../../../../src/tab/api/codec.ts';
import type { Schemas } from '../../../../../src/tab/api/schemas.ts';
import type { Change } from '../../../../../src/tab/api/types.ts';
import { instructionsOf, instructionsOfChange } from '../../../../../src/tab/data/writes/instructions.ts';

const { limits } = NODE_DEFAULTS;
const CAUSE = new Error('the reason');
const fail = (): never => {
  throw CAUSE;
};
const schemasOf = (parse: (value: unknown) => unknown): Schemas => ({
  k: { '~standard': { validate: (value) => ({ value: parse(value) }) } },
});

it('each condition and change becomes its instruction, in order', () => {
  const transaction = {
    if: [
      { key: 'a', value: { n: 1 } },
      { key: 'b', value: null },
      { key: 'c', revision: 3 },
      { key: 'd', version: 4 },
      { lock: 'e', token: 5 },
    ],
    then: [{ put: 'f', value: 6 }, { put: 'g', value: 7, ephemeral: true }, { delete: 'h' }],
    else: [{ deletePrefix: 'i' }],
  };
  expect(instructionsOf<unknown>(transaction, JSON_CODEC, limits)).toEqual([
    { op: 'ASSERT_JSON', key: 'a', val: '{"n":1}' },
    { op: 'ASSERT', key: 'b', val: null },
    { op: 'ASSERT_REVISION', key: 'c', revision: 3 },
    { op: 'ASSERT_VERSION', key: 'd', version: 4 },
    { op: 'ASSERT_LOCK', key: 'e', token: 5 },
    { op: 'SET', key: 'f', val: '6' },
    { op: 'OWN', key: 'g', val: '7', owner: 0 },
    { op: 'SET', key: 'h', val: null },
    { op: 'ELSE', key: '' },
    { op: 'DELETE_PREFIX', key: 'i' },
  ]);
});

it('other codecs than JSON compare values as text, and a transaction may have any one part', () => {
  const transactions = [
    { if: [{ key: 'a', value: 'v' }] },
    { if: [{ key: 'a', value: 'v' }], then: [{ delete: 'a' }] },
    { then: [{ delete: 'a' }], else: [{ delete: 'a' }] },
  ];
  const ops = transactions.map((each) => instructionsOf(each, TEXT, limits).map(({ op }) => op));
  expect(ops).toEqual([['ASSERT'], ['ASSERT', 'SET'], ['SET', 'ELSE', 'SET']]);
});

describe.each<[string, (change: Change<unknown>, codec: Codec<unknown>, schemas?: Schemas) => unknown]>([
  ['a single write', (change, codec, schemas) => instructionsOfChange(change, codec, limits, schemas)],
  ['a transaction', (change, codec, schemas) => instructionsOf({ then: [change] }, codec, limits, schemas)],
])('%s', (_, translate) => {
  const PUT = { put: 'k', value: 'v' };
  const invalid = (message: string, more = {}): Error =>
    expect.objectContaining({
      code: 'invalid',
      message: expect.stringContaining(message) as unknown,
      ...more,
    }) as Error;

  it.each<[string, Codec<unknown>, Schemas | undefined]>([
    ['The codec cannot encode the value for the key "k"', { encode: fail, decode: String }, undefined],
    [
      'The value for the key "k" could not be read once it is encoded',
      { encode: String, decode: fail },
      undefined,
    ],
    ['The value for the key "k" is invalid', JSON_CODEC, schemasOf(fail)],
    [
      'could not be read once it is encoded',
      JSON_CODEC,
      schemasOf((value) => (value === 'v' ? 'w' : fail())),
    ],
  ])('fails with its cause: %s', (message, codec, schemas) => {
    expect(() => translate(PUT, codec, schemas)).toThrow(invalid(`${message}: the reason`, { cause: CAUSE }));
  });

  it.each<[string, object, Schemas | undefined]>([
    ['key: expected a key that is not reserved', { put: `${RESERVED}k` }, undefined],
    ['key: expected a non-empty string', { put: 7 }, undefined],
    ['value: expected at most 65536 bytes', { value: 'x'.repeat(65_536) }, undefined],
    ['The schema turns the value for the key "k" into null', {}, schemasOf(() => null)],
    ['received null; delete removes a key', { value: null }, schemasOf(() => 'default')],
    ['for the key "k", received undefined', { value: undefined }, schemasOf(() => 'default')],
  ])('is invalid: %s', (message, change, schemas) => {
    expect(() => translate({ ...PUT, ...change }, JSON_CODEC, schemas)).toThrow(invalid(message));
  });
});
