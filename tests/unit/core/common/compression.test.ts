import { constants, deflateRawSync, inflateRawSync } from 'node:zlib';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { concatenate, DecodeError, encoded, Reader } from '../../../../src/core/common/bytes.ts';
import { compress, readCompressed } from '../../../../src/core/common/compression.ts';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { COMPRESSION_VERSION, FIRST_CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import {
  compressEnvelope,
  decodeEnvelope,
  decodeReply,
  encodeEnvelope,
  uncompressedLength,
} from '../../../../src/core/session/envelope.ts';
import { SessionMachine } from '../../../../src/core/session/machine.ts';
import { whyUnreadable } from '../../../../src/core/session/proposal.ts';
import { createRandom, nextInteger } from '../../../../src/core/common/random.ts';
import { describeEntry } from '../../../../src/lab/node/log-view.ts';

const KB = 1024;
const read = (bytes: Uint8Array): Uint8Array => {
  const reader = new Reader(bytes);
  const found = readCompressed(reader);
  reader.end();
  return found;
};

/** Rows as an app stores them. */
function json(length: number): string {
  const random = createRandom(1);
  let text = '';
  for (let id = 0; text.length < length; id += 1)
    text += JSON.stringify({ id, name: `seat ${nextInteger(random, 1, 9999)}`, isFree: id % 3 > 0 });
  return text.slice(0, length);
}

/** `toEqual` takes seconds for a megabyte. */
const isSame = (one: Uint8Array, other: Uint8Array): boolean => Buffer.compare(one, other) === 0;
const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

function randomBytes(length: number): Uint8Array {
  const random = createRandom(1);
  return Uint8Array.from({ length }, () => nextInteger(random, 0, 255));
}

describe('compress', () => {
  it.each([8, 60, 500])('losslessly shrinks %i KB of JSON to less than half', (size) => {
    const whole = utf8(json(size * KB));
    const compressed = compress(whole);
    expect(compressed?.length).toBeLessThan(whole.length / 2);
    expect(isSame(read(compressed ?? whole), whole)).toBe(true);
  });

  it('round-trips any text', () => {
    const text = fc.array(fc.string({ unit: 'grapheme', minLength: 1, maxLength: 40 }), { minLength: 1 });
    fc.assert(
      fc.property(text, fc.integer({ min: 1, max: 2000 }), (words, times) => {
        const whole = utf8(words.join(' ').repeat(times)).subarray(0, 200_000);
        const compressed = compress(whole);
        return compressed === null || isSame(read(compressed), whole);
      }),
    );
  });

  it.each<[string, Uint8Array]>([
    ['few bytes', utf8(json(8191))],
    ['data so large that compressing it would stall the node', utf8(json(513 * KB))],
    ['random bytes', randomBytes(60 * KB)],
    ['Base64', utf8(Buffer.from(randomBytes(45 * KB)).toString('base64'))],
    ['data that is already compressed', deflateRawSync(utf8(json(300 * KB)))],
  ])('does not compress %s', (_, whole) => {
    expect(compress(whole)).toBeNull();
  });

  it('preserves incompressible data between compressible strings', () => {
    const texts = utf8(json(200 * KB));
    const whole = concatenate([texts, randomBytes(90 * KB), texts]);
    expect(isSame(read(compress(whole) ?? whole), whole)).toBe(true);
  });

  it('writes two lengths followed by standard DEFLATE, so any library can replace it', () => {
    const whole = utf8(json(60 * KB));
    const reader = new Reader(compress(whole) ?? whole);
    expect(reader.integer()).toBe(whole.length);
    expect(isSame(inflateRawSync(reader.bytes(60 * KB)), whole)).toBe(true);
  });
});

describe('forged data', () => {
  const forged = (length: number, deflated: Uint8Array): Uint8Array =>
    encoded((writer) => {
      writer.integer(length);
      writer.bytes(deflated);
    });

  it('that would expand a thousandfold is rejected before the memory is allocated', () => {
    const megabyte = deflateRawSync(new Uint8Array(1_000_000), { finishFlush: constants.Z_FULL_FLUSH });
    const deflated = concatenate(new Array<Uint8Array>(80).fill(megabyte));
    const { arrayBuffers } = process.memoryUsage();
    expect(() => read(forged(500_000, deflated))).toThrow(DecodeError);
    expect(process.memoryUsage().arrayBuffers - arrayBuffers).toBeLessThan(10_000_000);
  });

  it.each<[RegExp, number, Uint8Array]>([
    [/limit/, 2 ** 40, deflateRawSync(utf8('a'))],
    [/another length/, 99, deflateRawSync(new Uint8Array(100))],
    [/another length/, 101, deflateRawSync(new Uint8Array(100))],
    [/damaged/, 100, deflateRawSync(new Uint8Array(100)).subarray(0, -1)],
    [/damaged/, 100, deflateRawSync(new Uint8Array(100), { finishFlush: constants.Z_SYNC_FLUSH })],
    [/another length/, 10, new Uint8Array()],
  ])('is rejected: %s', (reason, length, deflated) => {
    expect(() => read(forged(length, deflated))).toThrow(reason);
  });

  it('either throws or decompresses to its declared length', () => {
    const whole = utf8(json(5 * KB));
    const compressed = compress(whole) ?? whole;
    fc.assert(
      fc.property(fc.nat(compressed.length - 1), fc.nat(255), (at, byte) => {
        const damaged = compressed.slice();
        damaged[at] = byte;
        try {
          const length = new Reader(damaged).integer();
          expect(read(damaged)).toHaveLength(length);
        } catch (error) {
          expect(error).toBeInstanceOf(DecodeError);
        }
      }),
    );
  });
});

describe('a compressed command', () => {
  const value = json(60 * KB);
  const set = encodeTransaction([{ op: 'SET', key: 'a', val: value }]);
  const envelope = encodeEnvelope({ kind: 'plain', command: set });
  const compressed = compressEnvelope(envelope);

  it('is a fifth of the size and has the same effect', () => {
    expect(compressed.length).toBeLessThan(envelope.length / 5);
    const values = new KeyValueMachine();
    const machine = new SessionMachine(values);
    // A new leader may get one before it has applied the entry that upgrades the cluster version.
    expect(machine.growthBy(compressed)).toBe(machine.growthBy(envelope));
    machine.upgrade(COMPRESSION_VERSION, 1);
    expect(decodeReply(machine.apply(compressed, 2, 0))).toMatchObject({ kind: 'done' });
    expect(values.get('a')).toBe(value);
  });

  it('is counted at its uncompressed length', () => {
    expect(uncompressedLength(compressed)).toBe(envelope.length);
    expect(uncompressedLength(envelope)).toBe(envelope.length);
    // Nobody can decode these.
    expect([Uint8Array.of(4), Uint8Array.of(4, 255, 255, 255, 255, 1)].map(uncompressedLength)).toEqual([
      1, 6,
    ]);
  });

  it('is shown in the log like any other', () => {
    const entry = {
      index: 1,
      term: 1,
      payload: { kind: 'command', command: compressed, timeMs: 0 },
    } as const;
    expect(describeEntry(entry)).toMatchObject({
      kind: 'transaction',
      data: [{ op: 'SET', key: 'a', val: value }],
    });
  });

  it('is decoded and appended only if the cluster version supports it', () => {
    const before = COMPRESSION_VERSION - 1;
    expect(whyUnreadable(compressed, before)).toMatch(/older version/);
    expect(whyUnreadable(compressed, COMPRESSION_VERSION)).toBeNull();
    const values = new KeyValueMachine();
    const reply = decodeReply(new SessionMachine(values).apply(compressed, 1, 0));
    expect([reply.kind, values.get('a')]).toEqual(['malformed', null]);
    expect(() => decodeEnvelope(compressed, FIRST_CLUSTER_VERSION)).toThrow(DecodeError);
  });

  it('cannot contain another compressed command', () => {
    const twice = compress(concatenate([compressed, new Uint8Array(100_000)]));
    expect(() => decodeEnvelope(concatenate([Uint8Array.of(4), twice ?? compressed]))).toThrow(DecodeError);
  });
});
