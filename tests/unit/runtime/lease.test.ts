import { describe, expect, it } from 'vitest';
import { encodeTransaction } from '../../../src/core/kv/instruction.ts';
import { KeyValueMachine } from '../../../src/core/kv/machine.ts';
import { LEVEL } from '../../../src/core/level.ts';
import type { OperationResult } from '../../../src/core/raft/message.ts';
import {
  decodeReply,
  encodeEnvelope,
  encodeReply,
  type Envelope,
  type Reply,
} from '../../../src/core/session/envelope.ts';
import { SessionMachine } from '../../../src/core/session/machine.ts';
import { Lease, LEASE_TTL_MS } from '../../../src/runtime/lease.ts';
import type { SessionResult } from '../../../src/runtime/results.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const ok = (reply: Reply): OperationResult => ({
  ...{ outcome: 'ok', index: 9, term: 2, value: encodeReply(reply) },
});
const opened = ok({ kind: 'opened', session: 4 });
const done = ok({ kind: 'done', value: Uint8Array.of(1) });
const timedOut = { outcome: 'unknown', code: 'timed-out', reason: '' } as const;

/** A lease whose cluster is the test. */
class Rig {
  readonly clock = new ManualClock();
  readonly answers: ((result: OperationResult) => void)[] = [];
  readonly ended: number[] = [];
  isUsed = true;
  readonly lease = new Lease(
    this.clock,
    (_, timeoutMs, onResult) => {
      let isAnswered = false;
      const answer = (result: OperationResult): void => {
        if (!isAnswered) onResult(result);
        isAnswered = true;
      };
      this.answers.push(answer);
      this.clock.after(timeoutMs, () => answer(timedOut));
    },
    { isUsed: () => this.isUsed, onEnd: (id) => this.ended.push(id) },
  );

  open(timeoutMs = 1000): SessionResult[] {
    const results: SessionResult[] = [];
    this.lease.open(timeoutMs, (result) => results.push(result));
    return results;
  }

  answer(result: OperationResult): void {
    this.answers.at(-1)?.(result);
  }
}

describe('the session of a tab’s keys and locks', () => {
  it('is renewed for as long as it owns something', () => {
    const rig = new Rig();
    const results = rig.open();
    rig.answer(opened);
    expect(results).toEqual([{ outcome: 'ok', session: 4 }]);
    for (let renewals = 0; renewals < 20; renewals += 1) {
      rig.clock.advance(LEASE_TTL_MS / 4);
      expect(rig.answers).toHaveLength(renewals + 2);
      rig.answer(done);
    }
    rig.isUsed = false;
    rig.clock.advance(LEASE_TTL_MS / 4);
    expect(rig.ended).toEqual([4]);
  });

  it('is given up before the cluster ends it, counted from the last renewal that was asked for', () => {
    const rig = new Rig();
    rig.open();
    rig.answer(opened);
    rig.clock.advance(LEASE_TTL_MS / 4);
    // The answer takes long. The cluster may have counted from the question on.
    rig.clock.advance(2000);
    rig.answer(done);
    rig.clock.advance(LEASE_TTL_MS - 2000 - 600);
    expect(rig.ended).toEqual([]);
    rig.clock.advance(200);
    expect(rig.ended).toEqual([4]);
    expect(rig.lease.id).toBeNull();
  });

  it('is asked for again while somebody has time to wait for it', () => {
    const rig = new Rig();
    const [short, long] = [rig.open(1000), rig.open(20_000)];
    rig.clock.advance(2500);
    expect(short).toMatchObject([{ outcome: 'failed', code: 'no-leader' }]);
    rig.answer(opened);
    expect(long).toEqual([{ outcome: 'ok', session: 4 }]);
    expect(short).toHaveLength(1);
  });
});

it('a session that owns something is not ended to make room for another', () => {
  const machine = new SessionMachine(new KeyValueMachine());
  machine.raise(LEVEL, 1);
  let index = 1;
  const apply = (envelope: Envelope): Reply => {
    index += 1;
    return decodeReply(machine.apply(encodeEnvelope(envelope), index, 0));
  };
  const owner = 2;
  expect(apply({ kind: 'open', ttlMs: 1000 })).toEqual({ kind: 'opened', session: owner });
  const command = encodeTransaction([{ op: 'OWN', key: 'online', val: 'yes', owner }]);
  apply({ kind: 'plain', command });
  for (let count = 0; count < 5000; count += 1) apply({ kind: 'open', ttlMs: 1000 });
  expect(machine.sessionCount).toBe(4096);
  expect(apply({ kind: 'session', session: owner, sequence: 1, lowestPending: 1, command }).kind).toBe(
    'done',
  );
});
