import { describe, expect, it } from 'vitest';
import { encodeTransaction, type Instruction } from '../../../../src/core/kv/instruction.ts';
import { decodeResult } from '../../../../src/core/kv/transaction.ts';
import { CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import {
  decodeReply,
  encodeEnvelope,
  type Envelope,
  type Reply,
} from '../../../../src/core/session/envelope.ts';
import { MAX_REPLIES } from '../../../../src/core/session/machine.ts';
import { createState } from '../../../../src/node/replica/replica.ts';

function rig(clusterVersion = CLUSTER_VERSION) {
  const { machine, values } = createState();
  machine.upgrade(clusterVersion, 1);
  let index = 1;
  const apply = (envelope: Envelope, timeMs = 0): Reply => {
    index += 1;
    return decodeReply(machine.apply(encodeEnvelope(envelope), index, timeMs));
  };
  const open = (ttlMs = 1000, timeMs = 0): number => {
    const reply = apply({ kind: 'open', ttlMs }, timeMs);
    return reply.kind === 'opened' ? reply.session : expect.fail(reply.kind);
  };
  const run = (session: number, sequence: number, lowestPending = 1, instruction = SET): Reply =>
    apply({ kind: 'session', session, sequence, lowestPending, command: encodeTransaction([instruction]) });
  const own = (owner: number): Reply => run(owner, 1, 1, { op: 'OWN', key: `${owner}`, val: '', owner });
  return { machine, values, apply, open, run, own };
}

const SET: Instruction = { op: 'SET', key: 'k', val: 'v' };

describe('a session', () => {
  it('lives for at most 30 days', () => {
    const { apply } = rig();
    const kinds = [0, 1].map((more) => apply({ kind: 'open', ttlMs: 30 * 86_400_000 + more }).kind);
    expect(kinds).toEqual(['opened', 'malformed']);
  });

  it('expires one millisecond after its TTL, and schedules the expiry only if it owns something', () => {
    const { machine, open, own } = rig();
    open(100);
    expect(machine.nextEndMs).toBeNull();
    for (const ttlMs of [900, 500, 700]) own(open(ttlMs));
    open(1000, 500);
    expect([machine.nextEndMs, machine.sessionCount]).toEqual([500, 4]);
    open(1000, 501);
    expect([machine.nextEndMs, machine.sessionCount, machine.timeMs]).toEqual([700, 4, 501]);
  });

  it('beyond the limit of 4096 evicts the least recently used session that owns nothing', () => {
    const { machine, open, run, own, apply } = rig();
    const [owner = 0, used = 0, oldest = 0, ...rest] = Array.from({ length: 4096 }, () => open());
    apply({ kind: 'plain', command: encodeTransaction([{ op: 'OWN', key: 'own', val: '', owner }]) });
    run(used, 1);
    const newest = open();
    expect([owner, used, oldest].map((id) => machine.lastAppliedOf(id))).toEqual([0, 1, null]);
    for (const id of [...rest, newest]) own(id);
    run(used, 2, 1, { op: 'OWN', key: 'used', val: '', owner: used });
    expect([apply({ kind: 'open', ttlMs: 1 }).kind, machine.sessionCount]).toEqual(['malformed', 4096]);
  });

  it.each([3, 50])(
    'discards the replies before the pending command %i, and never reapplies those commands',
    (lowest) => {
      const { machine, values, open, run } = rig();
      const session = open();
      for (const sequence of [1, 2, lowest]) run(session, sequence);
      run(session, 60, lowest);
      run(session, 61, 1);
      const { revision } = values;
      expect([2, lowest].map((sequence) => run(session, sequence).kind)).toEqual(['expired', 'done']);
      expect([values.item('k')?.modified, machine.lastAppliedOf(session)]).toEqual([revision, 61]);
    },
  );

  it('keeps a bounded number of replies, and its snapshot has them all', () => {
    const { machine, open, run } = rig();
    const session = open();
    for (let sequence = 1; sequence <= MAX_REPLIES + 2; sequence += 1) run(session, sequence);
    machine.restore(machine.snapshot());
    expect([run(session, 1), run(session, 2)]).toMatchObject([
      { kind: 'expired' },
      { kind: 'done', index: 4 },
    ]);
    expect(machine.lastAppliedOf(session)).toBe(MAX_REPLIES + 2);
  });

  it('keeps a long reply until the cluster reaches cluster version 4, as earlier releases do', () => {
    const { machine, open, run } = rig(2);
    const session = open();
    const lengthAt = (clusterVersion: number): unknown => {
      if (clusterVersion > machine.clusterVersion) machine.upgrade(clusterVersion, 10 * clusterVersion);
      const reply = run(session, 1, 1, { op: 'ASSERT', key: 'k', val: 'e'.repeat(1000) });
      const result = reply.kind === 'done' ? decodeResult(reply.value) : {};
      return 'expected' in result && String(result.expected).length;
    };
    expect([2, 3, 4, 5].map(lengthAt)).toEqual([1000, 1000, 61, 61]);
  });
});
