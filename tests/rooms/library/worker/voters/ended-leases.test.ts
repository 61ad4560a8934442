import { expect, it } from 'vitest';
import type { MemberId } from '../../../../../src/core/common/ids.ts';
import { EndedLeases } from '../../../../../src/rooms/library/worker/voters/ended-leases.ts';
import { id } from '../../../../support/core-cluster.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';

const LEASE = 10;

function rig() {
  const clock = new ManualClock();
  const raft: { leader: MemberId | null; appliedIndex: number } = { leader: id('A'), appliedIndex: LEASE };
  const state = { ownsKeys: true, isOpen: true };
  /** Each answers one request for a release. */
  const releases: ((isOk?: boolean) => void)[] = [];
  const leases = new EndedLeases({
    clock,
    raft,
    values: { isOwner: () => state.ownsKeys },
    machine: { lastAppliedOf: () => (state.isOpen ? 0 : null) },
    request: (_operation, _timeoutMs, onResult) =>
      void releases.push((isOk) =>
        onResult(
          isOk
            ? { outcome: 'ok', index: 1, term: 1, value: new Uint8Array() }
            : { outcome: 'failed', code: 'no-leader', reason: '' },
        ),
      ),
  });
  return { clock, raft, state, releases, leases };
}

it('a lease release waits for a leader, and is retried only 500 ms after its response', () => {
  const { clock, raft, releases, leases } = rig();
  const countAfter = (ms: number): number => {
    clock.advance(ms);
    leases.add(LEASE);
    return releases.length;
  };
  raft.leader = null;
  expect(countAfter(0)).toBe(0);
  raft.leader = id('A');
  expect([countAfter(0), countAfter(5000)]).toEqual([1, 1]);
  releases[0]?.();
  expect([countAfter(499), countAfter(1)]).toEqual([1, 2]);
});

it.each([
  ['is open', true, LEASE, 1],
  ['is not applied yet', false, LEASE - 1, 1],
  ['has expired', false, LEASE, 0],
])(
  'a lease that owns nothing and %s is watched only while a write can still arrive',
  (_, isOpen, appliedIndex, count) => {
    const { raft, state, releases, leases } = rig();
    raft.appliedIndex = appliedIndex;
    Object.assign(state, { ownsKeys: false, isOpen });
    leases.add(LEASE);
    expect(releases).toHaveLength(0);
    state.ownsKeys = true;
    leases.onTurn();
    expect(releases).toHaveLength(count);
  },
);

it('a lease that still owns keys after two successful releases is not released again', () => {
  const { clock, releases, leases } = rig();
  leases.add(LEASE);
  for (const isOk of [false, true, true]) {
    releases.at(-1)?.(isOk);
    clock.advance(500);
    leases.onTurn();
  }
  expect(releases).toHaveLength(3);
});

it('at most 256 leases are watched', () => {
  const { releases, leases } = rig();
  for (let lease = 1; lease <= 300; lease += 1) leases.add(lease);
  expect(releases).toHaveLength(256);
});
