import { describe, expect, it } from 'vitest';
import { learnerPosition } from '../../../../src/core/raft/learner-order.ts';
import {
  learnerQuietTicks,
  handleRoundTrip,
  headStartTicks,
  idleHeartbeatTicks,
  leaderTimeoutTicks,
  timeoutsFor,
} from '../../../../src/core/raft/pace.ts';
import { promotedTogether } from '../../../../src/core/raft/promotion.ts';
import { transitTicks } from '../../../../src/core/raft/retry.ts';
import type { Raft } from '../../../../src/core/raft/state.ts';
import { configuration, CoreCluster, id, logOf, options } from '../../../support/core-cluster.ts';

// A tick has 50 ms, a heartbeat comes every 2, and election timeouts are 10 to 20.

const CROWD = configuration('ABC', 'DEFG');

function raftOf(name: string, overrides = {}): Raft {
  const hardState = { term: 1, votedFor: null, commitIndex: 1 };
  return new CoreCluster().add(name, { hardState, entries: logOf(CROWD) }, overrides).raft;
}

it.each([
  [0, [10, 20]],
  [100, [16, 26]],
  [210, [34, 51]],
  [1500, [240, 360]],
  [9000, [240, 360]],
])('a round trip of %i ms gives the election timeouts %j', (roundTripMs, range) => {
  expect(timeoutsFor(options('A'), roundTripMs)).toEqual(range);
});

it('a running election timeout shifts when the timeout range changes', () => {
  const raft = raftOf('A');
  const before = raft.election.timeoutTicks;
  handleRoundTrip(raft, 100);
  expect([raft.election.timeoutRange, raft.election.timeoutTicks]).toEqual([[16, 26], before + 6]);
});

it.each([
  [5, 2],
  [19, 3],
  [100, 4],
])(
  'with a minimum timeout of %i ticks, an idle leader sends a heartbeat every %i ticks',
  (shortest, ticks) => {
    expect(idleHeartbeatTicks(options('A', { electionTimeoutTicks: [shortest, 200] }))).toBe(ticks);
  },
);

describe('a learner in a large group', () => {
  it('is assigned a position only if there are at least three learners', () => {
    expect(Array.from('ADGZ', (name) => learnerPosition(CROWD, id(name)))).toEqual([null, 0, 3, null]);
    expect(['DE', 'DEF'].map((learners) => learnerPosition(configuration('A', learners), id('E')))).toEqual([
      null,
      1,
    ]);
  });

  it.each([
    [{}, [0, 6, 2], [0, 0, 2, 4, 0]],
    [{ idleHeartbeatTicks: 5 }, [0, 10, 5], [0, 0, 5, 0, 5]],
  ])(
    'gets fewer, staggered heartbeats with %j, unless it runs release 0.0.1',
    (overrides, pauses, starts) => {
      const cluster = new CoreCluster();
      const { raft } = cluster.add(
        'A',
        { entries: logOf(CROWD), hardState: { term: 1, votedFor: null, commitIndex: 1 } },
        overrides,
      );
      cluster.input(
        'A',
        { type: 'level', member: id('D'), level: 2 },
        { type: 'level', member: id('E'), level: 1 },
      );
      expect(Array.from('BDE', (name) => learnerQuietTicks(raft, CROWD, id(name)))).toEqual(pauses);
      expect(Array.from('BDEFG', (name) => headStartTicks(raft, CROWD, id(name)))).toEqual(starts);
    },
  );

  it('waits twice as long for its leader', () => {
    expect(
      [raftOf('B'), raftOf('D')].map((raft) => leaderTimeoutTicks(raft) / raft.election.timeoutTicks),
    ).toEqual([1, 2]);
  });
});

it('the allowance for in-flight data is one tick per 6400 bytes, up to two seconds', () => {
  expect([6399, 6400, 64_000, 1e9].map((bytes) => transitTicks(raftOf('A'), bytes))).toEqual([0, 1, 10, 40]);
});

it('learners are promoted so that the number of voters stays odd', () => {
  expect([1, 2, 3, 4, 5].map((voters) => promotedTogether(voters, 5))).toEqual([2, 1, 2, 1, 0]);
});
