import fc from 'fast-check';
import * as valibot from 'valibot';
import { expect, test } from 'vitest';
import * as own from '../../../../signaling/protocol/schema.ts';

type Functions = typeof own;

const reference = {
  ...valibot,
  looseRecord: () => valibot.record(valibot.string(), valibot.unknown()),
} as unknown as Functions;

const SCHEMAS: Record<string, (v: Functions) => own.Parser> = {
  boolean: (v) => v.boolean(),
  picklist: (v) => v.picklist(['a', 'b', 1]),
  custom: (v) => v.custom((input) => input === 'a', 'expected a'),
  count: (v) => v.pipe(v.number(), v.safeInteger(), v.minValue(1)),
  text: (v) => v.pipe(v.string(), v.maxLength(1), v.regex(/a/)),
  'text with messages': (v) => v.pipe(v.string(), v.maxLength(1, 'too long'), v.regex(/a/, 'no a')),
  array: (v) => v.pipe(v.array(v.number()), v.maxLength(1), v.readonly()),
  tuple: (v) => v.tuple([v.string(), v.optional(v.number(), 0)]),
  transform: (v) =>
    v.pipe(
      v.string(),
      v.transform((text) => text.length),
    ),
  object: (v) => v.object({ a: v.unknown(), b: v.exactOptional(v.number()) }),
  'object with fallbacks': (v) =>
    v.object({ a: v.optional(v.boolean(), false), b: v.nullish(v.unknown(), null) }),
  'object with a null': (v) => v.object({ a: v.nullable(v.string()), b: v.optional(v.string()) }),
  strictObject: (v) => v.strictObject({ a: v.string() }),
  looseRecord: (v) => v.looseRecord(),
  union: (v) => v.union([v.string(), v.array(v.string())]),
  variant: (v) =>
    v.variant('type', [
      v.object({ type: v.literal('a'), a: v.array(v.string()) }),
      v.object({ type: v.literal('b') }),
    ]),
};

const leaf = fc.constantFrom<unknown>(
  'a',
  'b',
  'aa',
  '',
  0,
  1,
  1.5,
  2 ** 53,
  NaN,
  true,
  false,
  null,
  undefined,
);
const fieldsOf = (value: fc.Arbitrary<unknown>): fc.Arbitrary<unknown> =>
  fc
    .array(fc.tuple(fc.constantFrom('a', 'b', 'type', '__proto__', 'prototype', 'toString'), value), {
      maxLength: 3,
    })
    .map((entries) => Object.fromEntries(entries));
const part = fc.oneof(leaf, fc.array(leaf, { maxLength: 2 }));
const inputs = fc.sample(fc.oneof(part, fieldsOf(part), fc.array(fieldsOf(leaf), { maxLength: 1 })), {
  seed: 1,
  numRuns: 3000,
});

function expectedOf(schema: own.Parser, input: unknown): own.Result<unknown> {
  const result = valibot.safeParse(schema as unknown as valibot.GenericSchema, input, { abortEarly: true });
  if (result.success) return { success: true, output: result.output };
  const [issue] = result.issues;
  const path = valibot.getDotPath(issue);
  return { success: false, reason: path === null ? issue.message : `${path}: ${issue.message}` };
}

test.each(Object.entries(SCHEMAS))('a schema of %s gives the results and reasons of valibot', (_, create) => {
  const schema = create(own);
  const theirs = create(reference);
  const expected = inputs.map((input) => ({ input, ...expectedOf(theirs, input) }));
  expect(new Set(expected.map(({ success }) => success)).size).toBe(2);
  expect(inputs.map((input) => ({ input, ...own.safeParse(schema, input) }))).toStrictEqual(expected);
  expect(inputs.map((input) => own.is(schema, input))).toEqual(expected.map(({ success }) => success));
});

test('parse returns the output, or throws the message', () => {
  const schema = own.object({ a: own.string() });
  expect(own.parse(schema, { a: 'a', b: 1 })).toEqual({ a: 'a' });
  expect(() => own.parse(schema, { a: 1 })).toThrow('Invalid type: Expected string but received 1');
});
