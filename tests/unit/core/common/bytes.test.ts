import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  DecodeError,
  encoded,
  encodePooled,
  Reader,
  utf8Bytes,
  Writer,
} from '../../../../src/core/common/bytes.ts';

const ANY_LENGTH = 10_000_000;
const writeText = (writer: Writer, text: string): void => writer.text(text);

const written = (write: (writer: Writer) => void): Uint8Array => {
  const writer = new Writer();
  write(writer);
  return writer.finish();
};

describe('string encoding', () => {
  it('strings of any length and with any characters round-trip', () => {
    const text = fc.oneof(
      fc.string({ unit: 'grapheme', maxLength: 600 }),
      fc.string({ unit: 'binary-ascii', maxLength: 600 }),
    );
    fc.assert(
      fc.property(fc.array(text), (texts) => {
        const reader = new Reader(written((writer) => texts.forEach((one) => writer.text(one))));
        for (const one of texts) expect(reader.text(ANY_LENGTH)).toBe(one);
        reader.end();
      }),
    );
  });

  it('string length is measured in UTF-8 bytes', () => {
    const text = fc.string({ unit: 'grapheme', maxLength: 9000 });
    fc.assert(
      fc.property(text, (one) => {
        expect(utf8Bytes(one)).toBe(new TextEncoder().encode(one).length);
      }),
    );
    expect(utf8Bytes('€🙂'.repeat(10_000))).toBe(70_000);
  });

  it('strings are length-prefixed UTF-8 and match a reference encoder, even with lone surrogates', () => {
    const text = fc.oneof(
      fc.string({ unit: 'binary', maxLength: 1000 }),
      fc
        .tuple(fc.nat(400), fc.string({ unit: 'binary', maxLength: 4 }))
        .map(([n, end]) => 'x'.repeat(n) + end),
      fc.array(fc.constantFrom('a', '\ud83d', '\ude00', 'ü'), { maxLength: 400 }).map((all) => all.join('')),
    );
    fc.assert(
      fc.property(fc.array(text), (texts) => {
        const reader = new Reader(written((writer) => texts.forEach((one) => writer.text(one))));
        for (const one of texts) expect(reader.bytes(ANY_LENGTH)).toEqual(new TextEncoder().encode(one));
        reader.end();
      }),
      { numRuns: 300 },
    );
  });

  it('strings are rejected if they are invalid UTF-8, too long or truncated', () => {
    const bytes = written((writer) => writer.bytes(Uint8Array.of(0x61, 0xff)));
    expect(() => new Reader(bytes).text(ANY_LENGTH)).toThrow(DecodeError);
    const long = written((writer) => writer.text('abc'));
    expect(() => new Reader(long).text(2)).toThrow('3 bytes, but the limit is 2');
    expect(() => new Reader(long.subarray(0, 3)).text(ANY_LENGTH)).toThrow('the data ends too early');
  });
});

describe('32-bit words', () => {
  it('round-trip with their sign', () => {
    fc.assert(
      fc.property(fc.integer(), (word) => {
        expect(new Reader(written((writer) => writer.word(word))).word()).toBe(word);
      }),
    );
  });
});

describe('pooled encoding', () => {
  it('a result is not changed by later encodings of any size', () => {
    const sizes = fc.oneof({ weight: 8, arbitrary: fc.nat(300) }, { weight: 1, arbitrary: fc.nat(100_000) });
    fc.assert(
      fc.property(fc.array(sizes, { maxLength: 400 }), (all) => {
        const made = all.map((size, at) =>
          encodePooled((writer, bytes) => writer.bytes(bytes), new Uint8Array(size).fill(at)),
        );
        for (const [at, bytes] of made.entries()) {
          const reader = new Reader(bytes);
          expect(reader.bytes(ANY_LENGTH)).toEqual(new Uint8Array(all[at] ?? 0).fill(at));
          reader.end();
        }
      }),
      { numRuns: 20 },
    );
  });

  it('a result is correct at any offset in the shared buffer and with any characters', () => {
    for (let at = 0; at < 3000; at += 1) {
      const text = `${'x'.repeat(at % 199)}ü`;
      const reader = new Reader(encodePooled(writeText, text));
      expect(reader.text(ANY_LENGTH)).toBe(text);
      reader.end();
    }
  });

  it('a result is complete even if the previous encoding failed', () => {
    expect(() => encodePooled((writer, value) => writer.integer(value), -1)).toThrow();
    expect(() =>
      encodePooled((writer, text) => {
        writer.text(text);
        writer.integer(-1);
      }, 'half'),
    ).toThrow();
    expect(new Reader(encodePooled(writeText, 'whole')).text(ANY_LENGTH)).toBe('whole');
  });
});

it.each([20, 100, 1000])(
  'a skipped string of %i bytes is validated as UTF-8, even at a nonzero buffer offset',
  (length) => {
    const written = encoded((writer) => writer.text('x'.repeat(length)));
    for (const fromEnd of [1, length / 2, length / 2 + 4, length]) {
      const buffer = new Uint8Array(2 * written.length);
      buffer.set(written, written.length);
      const skip = (): void => new Reader(buffer.subarray(written.length)).skipText(length);
      expect(skip).not.toThrow();
      buffer[buffer.length - fromEnd] = 0xff;
      expect(skip).toThrow('not UTF-8');
    }
  },
);
