import { describe, expect, it } from 'vitest';
import type { RaftOptions } from '../../../../src/core/raft/interface.ts';
import { uneventfulTicks } from '../../../../src/core/raft/idle.ts';
import { command, configuration, CoreCluster, logOf } from '../../../support/core-cluster.ts';

const SLOW: Partial<RaftOptions> = { electionTimeoutTicks: [20, 40], targetVoters: 3 };

function clusterOf(voters: string, learners = '', overrides = SLOW): CoreCluster {
  const cluster = new CoreCluster();
  const entries = logOf(configuration(voters, learners));
  const hardState = { term: 1, votedFor: null, commitIndex: 0 };
  for (const name of voters + learners) cluster.add(name, { hardState, entries }, overrides);
  return cluster;
}

/** The ticks of A, from now on, at which it sent heartbeats. */
function heartbeatsOf(cluster: CoreCluster, ticks: number): number[] {
  const { effects } = cluster.node('A');
  return Array.from({ length: ticks }, (_, tick) => tick + 1).filter(() => {
    effects.length = 0;
    cluster.tick(1);
    return effects.some((effect) => effect.type === 'send' && effect.message.type === 'heartbeat');
  });
}

describe('a leader whose followers are all caught up', () => {
  it('sends half as many heartbeats', () => {
    const cluster = clusterOf('ABC');
    cluster.elect('A');
    cluster.tick(4);
    expect(heartbeatsOf(cluster, 12)).toEqual([4, 8, 12]);
  });

  it('still sends five heartbeats in the shortest election timeout', () => {
    const cluster = clusterOf('ABC', '', { ...SLOW, electionTimeoutTicks: [15, 30] });
    cluster.elect('A');
    cluster.tick(4);
    expect(heartbeatsOf(cluster, 12)).toEqual([2, 5, 8, 11]);
  });

  it('keeps its usual heartbeat interval if it is already long enough', () => {
    const cluster = clusterOf('ABC', '', { ...SLOW, electionTimeoutTicks: [10, 20] });
    cluster.elect('A');
    cluster.tick(4);
    expect(heartbeatsOf(cluster, 8)).toEqual([2, 4, 6, 8]);
  });

  it.each<[string, (cluster: CoreCluster) => void]>([
    ['a follower does not respond for half the minimum election timeout', (cluster) => cluster.isolate('C')],
    [
      'a follower lacks an entry',
      (cluster) => {
        cluster.isLost = ({ type }) => type === 'appendRequest';
        cluster.request('A', command(1));
      },
    ],
  ])('sends heartbeats at the usual rate if %s', (_, trouble) => {
    const cluster = clusterOf('ABC');
    cluster.elect('A');
    trouble(cluster);
    cluster.tick(12);
    expect(heartbeatsOf(cluster, 4)).toHaveLength(2);
  });

  it('keeps the usual rate while a read waits for the responses to a heartbeat', () => {
    const cluster = clusterOf('ABC');
    cluster.elect('A');
    cluster.tick(4);
    cluster.isLost = ({ type }) => type === 'heartbeat';
    cluster.request('A', { kind: 'read' });
    expect(heartbeatsOf(cluster, 6)).toEqual([2, 4, 6]);
  });

  it('keeps the usual rate for a learner awaiting promotion, but not for a permanent learner', () => {
    const short = clusterOf('AB', 'C');
    const full = clusterOf('ABC', 'D');
    short.elect('A');
    full.elect('A');
    expect(uneventfulTicks(short.raft('A'))).toBe(0);
    full.tick(4);
    expect(uneventfulTicks(full.raft('A'))).toBeGreaterThan(0);
  });
});

describe('ticks that can be deferred', () => {
  it('last until the next heartbeat or election', () => {
    const cluster = clusterOf('ABC');
    cluster.elect('A');
    cluster.tick(4);
    const leader = cluster.raft('A');
    const follower = cluster.raft('B');
    expect(uneventfulTicks(leader)).toBe(3);
    expect(uneventfulTicks(follower)).toBe(
      follower.election.timeoutTicks - follower.election.elapsedTicks - 1,
    );
    cluster.tick(2);
    expect(uneventfulTicks(leader)).toBe(1);
  });

  it('are disabled while a client waits for a response or a node waits for a leader', () => {
    const cluster = clusterOf('ABC');
    expect(uneventfulTicks(cluster.raft('A'))).toBe(0);
    cluster.elect('A');
    cluster.tick(4);
    cluster.isolate('A', 'B', 'C');
    cluster.request('B', command(1));
    expect(uneventfulTicks(cluster.raft('B'))).toBe(0);
    expect(uneventfulTicks(cluster.raft('C'))).toBeGreaterThan(0);
  });
});
