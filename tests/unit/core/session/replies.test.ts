import { describe, expect, it } from 'vitest';
import { encoded } from '../../../../src/core/common/bytes.ts';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import { decodeResult } from '../../../../src/core/kv/transaction.ts';
import { encodeInSession } from '../../../../src/core/session/client.ts';
import { decodeReply, encodeEnvelope } from '../../../../src/core/session/envelope.ts';
import { whyUnreadable } from '../../../../src/core/session/proposal.ts';
import { ChunkedRestoring } from '../../../../src/core/session/restoring.ts';
import { createState } from '../../../../src/node/replica/replica.ts';

describe('the stored reply to a failed condition', () => {
  it.each([
    [3, 20_000],
    [4, 61],
  ])('on cluster version %i has %i characters of each value', (clusterVersion, length) => {
    const { machine } = createState();
    machine.upgrade(clusterVersion, 1);
    machine.apply(encodeEnvelope({ kind: 'open', ttlMs: 1000 }), 2, 0);
    const command = encodeInSession(
      { id: 2, sequence: 1, lowestPending: 1 },
      encodeTransaction([
        { op: 'SET', key: 'k', val: 'a'.repeat(20_000) },
        { op: 'ASSERT', key: 'k', val: 'e'.repeat(20_000) },
      ]),
    );
    for (const index of [3, 4]) {
      const reply = decodeReply(machine.apply(command, index, 0));
      expect(machine.snapshot().length).toBeLessThan(2 * length + 100);
      expect(reply.kind === 'done' && decodeResult(reply.value)).toEqual({
        applied: false,
        key: 'k',
        actual: 'a'.repeat(length),
        expected: 'e'.repeat(length),
      });
    }
  });
});

it.each(['start', 'end'])(
  'restoring stays linear in bytes read when a snapshot’s %s spans many chunks',
  (part) => {
    const data = encoded((writer) => writer.bytes(new Uint8Array(100_000)));
    let offered = 0;
    let restored = 0;
    const restoring = new ChunkedRestoring((start) => {
      offered += start.rest.length;
      if (part === 'start') restored = start.skipBytes(data.length);
      return {
        read: (reader) => {
          offered += reader.rest.length;
        },
        finish: (reader) => {
          if (part === 'end') restored = reader.skipBytes(data.length);
        },
      };
    });
    for (let at = 0; at < data.length; at += 100) restoring.add(data.subarray(at, at + 100));
    restoring.finish();
    expect(restored).toBe(100_000);
    expect(offered).toBeLessThan(4 * data.length);
  },
);

it('a leader rejects ordered commands and JSON conditions below cluster version 4', () => {
  const commands = [
    encodeEnvelope({
      kind: 'ordered',
      session: 1,
      sequence: 2,
      lowestPending: 1,
      after: 1,
      command: encodeTransaction([]),
    }),
    encodeEnvelope({
      kind: 'plain',
      command: encodeTransaction([{ op: 'ASSERT_JSON', key: 'k', val: '1' }]),
    }),
  ];
  for (const command of commands) {
    expect(whyUnreadable(command, 3)).toContain('older version');
    expect(whyUnreadable(command, 4)).toBeNull();
  }
});
