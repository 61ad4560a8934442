import fc from 'fast-check';
import { expect, it } from 'vitest';
import { formatOf, previewOf } from '../../../src/rooms/devtools/keys/value-format.ts';
import type { CodecKind } from '../../../src/rooms/library/inspect.ts';
import { BYTES } from '../../../src/tab/api/codec.ts';

const STORED: [CodecKind, fc.Arbitrary<string>][] = [
  ['text', fc.string({ unit: fc.constantFrom('a', '"', '\\', '\r', '\n', '\0', ' ', '😀') })],
  [
    'json',
    fc.oneof(
      fc.json().filter((text) => text !== 'null'),
      fc.constant('{"b":12345678901234567891,"1":" \\" "}'),
    ),
  ],
  ['bytes', fc.uint8Array().map((bytes) => BYTES.encode(bytes))],
];

it.each(STORED)('a %s value survives a text area unchanged', (codec, values) => {
  const survives = fc.property(values, (stored) => {
    const format = formatOf(codec, stored);
    expect(format.parse(format.show(stored).replace(/\r\n?/g, '\n'))).toBe(stored);
  });
  fc.assert(survives, { seed: 1 });
});

it.each([
  ['bytes', '0 ff'],
  ['bytes', 'abc'],
  ['bytes', '0x10'],
  ['json', '{a:1}'],
  ['json', '1 2'],
  ['json', 'null'],
] as const)('the format for %s rejects %s', (codec, text) => {
  expect(() => formatOf(codec, '').parse(text)).toThrow(SyntaxError);
});

it('a preview shows only the first bytes of a large value', () => {
  expect(previewOf('bytes', BYTES.encode(new Uint8Array(1000).fill(255)))).toMatch(/^(ff ){149}ff…$/);
});

it.each([
  ['deep arrays', '['.repeat(4000) + ']'.repeat(4000)],
  ['deep objects', `${'{"a":'.repeat(1000)}1${'}'.repeat(1000)}`],
  ['many elements', `[${'0,'.repeat(100_000)}0]`],
  ['many nested elements', `${'['.repeat(50)}${'0,'.repeat(5000)}0${']'.repeat(50)}`],
])('JSON with %s is not indented', (_name, stored) => {
  expect(formatOf('json', stored).show(stored).length).toBe(stored.length);
});

it('brackets in a string do not prevent indentation', () => {
  const value = { text: '"[{,'.repeat(4000) };
  expect(formatOf('json', '').show(JSON.stringify(value))).toBe(JSON.stringify(value, null, 2));
});
