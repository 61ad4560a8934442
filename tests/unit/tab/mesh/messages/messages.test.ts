import { describe, expect, it } from 'vitest';
import { ControlSender, type ControlPath } from '../../../../../src/tab/mesh/messages/control-sender.ts';
import { parseControl } from '../../../../../src/tab/mesh/messages/messages.ts';
import { PacedQueue } from '../../../../../src/tab/mesh/messages/paced-queue.ts';
import { MAX_MESSAGE_CHARS, PartJoiner, splitMessage } from '../../../../../src/tab/mesh/messages/parts.ts';
import { parseLabMessage } from '../../../../../src/lab/real/tabs/messages.ts';
import { MAX_BUFFERED_BYTES } from '../../../../../src/node/transport/data-channel.ts';
import { RELEASE } from '../../../../../src/shared/base/release.ts';
import manifest from '../../../../../package.json' with { type: 'json' };
import { ManualClock } from '../../../../support/manual-clock.ts';

const HELLO = { type: 'hello', memberId: 'member-of-tests-1', node: { level: 7 } };

describe('control messages between pages', () => {
  it.each([
    '',
    '{',
    'null',
    '[]',
    '{}',
    '"hello"',
    JSON.stringify({ ...HELLO, memberId: 'short' }),
    '{"type":"relay"}',
  ])('a page rejects a malformed message: %s', (text) => {
    expect(parseControl(text)).toBeNull();
  });

  it('a page handles a hello message itself, and drops unknown fields', () => {
    const text = JSON.stringify({ ...HELLO, since: 'a later release' });
    expect(parseControl(text)).toEqual({ kind: 'own', message: HELLO });
  });

  it.each([RELEASE - 1, RELEASE, RELEASE + 1])('a hello message of release %i is accepted', (release) => {
    expect(parseControl(JSON.stringify({ ...HELLO, release }))).toEqual({ kind: 'own', message: HELLO });
  });

  it('a hello message of an earlier release is too old, whatever else it contains', () => {
    expect(parseControl(JSON.stringify({ type: 'hello', release: RELEASE - 2 }))).toEqual({
      kind: 'too-old',
    });
  });

  it('the release number is that of the package, or of its next major version', () => {
    expect([RELEASE - 1, RELEASE]).toContain(Number.parseInt(manifest.version));
  });

  it('a page forwards messages of other types, which only the lab understands', () => {
    const parse = (text: string): unknown => {
      const parsed = parseControl(text);
      return parsed?.kind === 'other' ? parseLabMessage(parsed.message) : 'not handed on';
    };
    expect(parse('{"type":"ask"}')).toEqual({ type: 'ask' });
    expect(parse('{"type":"dance"}')).toBeNull();
    expect(parse('{"type":"call","token":1,"method":"node.explode","args":[]}')).toBeNull();
    expect(parse('{"type":"hello","memberId":"short"}')).toBe('not handed on');
  });
});

/** A text that JSON escapes and UTF-8 lengthens, with a character of two units on each border between parts. */
const textOf = (length: number): string => 'x' + '🙂'.repeat(length / 2);

describe('a large control message', () => {
  it('is split into parts small enough for every browser, and reassembled', () => {
    const text = textOf(300_000);
    const joiner = new PartJoiner();
    const joined = [...splitMessage(text)].map((part) => {
      const sent = JSON.stringify(part);
      expect(new TextEncoder().encode(sent).length).toBeLessThan(64 * 1024);
      const parsed = parseControl(sent);
      return parsed?.kind === 'own' && parsed.message.type === 'part'
        ? joiner.add(parsed.message)
        : 'refused';
    });
    expect(joined.pop()).toEqual({ text });
    expect(new Set(joined)).toEqual(new Set([null]));
  });

  it('is dropped by the receiver if it exceeds the limit, and the next one is delivered', () => {
    const joiner = new PartJoiner();
    const results = [...splitMessage('x'.repeat(MAX_MESSAGE_CHARS + 1))].map((part) => joiner.add(part));
    expect(results.filter((result) => result !== null)).toEqual(['too-long']);
    expect(joiner.add({ type: 'part', text: '{}', isLast: true })).toEqual({ text: '{}' });
  });
});

const LIMIT_BYTES = 256 * 1024;

/** A connection that takes what Chromium's does, and the sender over it. */
function createSender() {
  const sent: string[] = [];
  const refused: string[] = [];
  const connection: ControlPath = {
    isOpen: true,
    bufferedBytes: 0,
    sendControl: (text: string) => {
      expect(text.length).toBeLessThanOrEqual(LIMIT_BYTES);
      sent.push(text);
      return true;
    },
  };
  const sender = new ControlSender((reason) => refused.push(reason));
  return { sender, connection, sent, refused, send: (text: string) => sender.send(connection, text) };
}

describe('a page sends a large message', () => {
  const small = 'x'.repeat(1000);
  const large = 'x'.repeat(100_000);
  const tooLarge = 'x'.repeat(LIMIT_BYTES + 1);

  it('in parts', () => {
    const { sent, send } = createSender();
    expect([send(small), send(tooLarge)]).toEqual([true, true]);
    const [first, ...parts] = sent;
    expect(first).toBe(small);
    expect(parts.map((part) => (JSON.parse(part) as { text: string }).text).join('')).toBe(tooLarge);
  });

  it('that exactly fills the connection’s buffer', () => {
    const { sender, connection } = createSender();
    expect(sender.send({ ...connection, bufferedBytes: MAX_BUFFERED_BYTES - large.length }, large)).toBe(
      true,
    );
  });

  it('through a bounded queue, which splits it only if it exceeds one part', () => {
    const { sender, connection, sent } = createSender();
    const queue = new PacedQueue(new ManualClock(), (lines) => sent.push(lines));
    const enqueue = (length: number) =>
      sender.enqueue(connection, queue, { text: 'x'.repeat(length), lane: null });
    queue.start();
    expect([enqueue(2000), sent]).toEqual([true, ['x'.repeat(2000)]]);
    const lengths = [MAX_MESSAGE_CHARS + 1, MAX_MESSAGE_CHARS, MAX_BUFFERED_BYTES - MAX_MESSAGE_CHARS, 1];
    expect(lengths.map(enqueue)).toEqual([false, true, true, false]);
  });

  it('only within the buffer and size limits, and otherwise reports why not', () => {
    const { sender, connection, sent, refused, send } = createSender();
    const full: ControlPath = Object.assign({}, connection, { bufferedBytes: 8 * 1024 * 1024 });
    expect(sender.send(full, large)).toBe(false);
    expect(send('x'.repeat(MAX_MESSAGE_CHARS + 1))).toBe(false);
    expect(sent).toEqual([]);
    expect(refused.map((reason) => reason.split('because ')[1])).toEqual([
      'the connection is too slow for it',
      'it exceeds the message size limit',
    ]);
  });
});
