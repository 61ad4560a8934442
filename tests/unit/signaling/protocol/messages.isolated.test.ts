import { describe, expect, test } from 'vitest';
import { parseServerMessage, type ServerMessage } from '../../../../signaling/protocol/messages.ts';

const PEER = 'peer-0123456789abcdef';

describe('the client’s parser for server messages', () => {
  test.each<ServerMessage>([
    { type: 'joined', peers: [] },
    { type: 'joined', peers: [PEER] },
    { type: 'peer-joined', peer: PEER },
    { type: 'peer-left', peer: PEER },
    { type: 'relayed', from: PEER, payload: 'c2VhbGVk' },
    { type: 'pong' },
    { type: 'refused', code: 'room-full', reason: 'full' },
  ])('accepts $type', (message) => {
    expect(parseServerMessage(JSON.stringify(message))).toEqual({ ok: true, message });
  });

  test('ignores keys from a later version', () => {
    expect(parseServerMessage('{"type":"pong","later":1}')).toEqual({ ok: true, message: { type: 'pong' } });
  });

  test.each([
    ['', 'not JSON'],
    ['[]', /type/],
    ['{"type":"joined"}', /peers/],
    ['{"type":"joined","peers":["short"]}', /peers\.0: expected 16 to 64/],
    [`{"type":"joined","peers":${JSON.stringify(Array(1025).fill(PEER))}}`, /peers/],
    ['{"type":"peer-left","peer":5}', /peer/],
    [`{"type":"relayed","from":"${PEER}","payload":"<>"}`, /payload: expected base64/],
    ['{"type":"refused","code":"because","reason":""}', /code/],
    [`{"type":"refused","code":"replaced","reason":"${'x'.repeat(501)}"}`, /reason/],
  ])('rejects %.60s', (text, reason) => {
    const rejected = { ok: false, isUnknown: false, reason: expect.stringMatching(reason) as string };
    expect(parseServerMessage(text)).toEqual(rejected);
  });

  test('distinguishes a message from a later release from a malformed one', () => {
    expect(parseServerMessage('{"type":"dance"}')).toMatchObject({ ok: false, isUnknown: true });
    expect(parseServerMessage('{"type":5}')).toMatchObject({ ok: false, isUnknown: false });
  });

  test('limits the length of its error message for any input', () => {
    const parsed = parseServerMessage(JSON.stringify({ type: 'x'.repeat(10_000) }));
    expect(parsed.ok ? 0 : parsed.reason.length).toBe(500);
  });
});
