import { describe, expect, it } from 'vitest';
import { hasWholeLog, isSettled, membersToQuiesce } from '../../../../src/core/raft/quiescence.ts';
import { command, id, nameOf, type CoreCluster } from '../../../support/core-cluster.ts';
import { idleCluster } from '../../../support/idle-cluster.ts';

const resting = (cluster: CoreCluster): string | undefined =>
  membersToQuiesce(cluster.raft('A'))?.map(nameOf).join('');

describe('the members that become quiescent', () => {
  it('include every responsive member, and only a leader selects them', () => {
    const cluster = idleCluster('ABC', 'D');
    expect(resting(cluster)).toBe('ABCD');
    expect(membersToQuiesce(cluster.raft('B'))).toBeNull();
  });

  it('exclude a member only after it has been unresponsive for ten seconds', () => {
    const cluster = idleCluster();
    cluster.isolate('C');
    cluster.tick(190, 'A', 'B');
    expect(resting(cluster)).toBeUndefined();
    cluster.tick(10, 'A', 'B');
    expect(resting(cluster)).toBe('AB');
  });

  it('must be a quorum', () => {
    const cluster = idleCluster();
    for (const progress of cluster.raft('A').leadership?.progress.values() ?? [])
      progress.heardAtTick = -1000;
    expect(resting(cluster)).toBeUndefined();
  });

  it('need the whole log and its commit index', () => {
    const cluster = idleCluster();
    const hasAll = (): boolean[] => ['A', 'B', 'C'].map((name) => hasWholeLog(cluster.raft('A'), id(name)));
    cluster.isLost = ({ to }) => to === id('C');
    cluster.request('A', command(2));
    cluster.settle();
    expect(hasAll()).toEqual([true, false, false]);
    cluster.tick(1);
    expect(hasAll()).toEqual([true, true, false]);
  });

  it('must have no pending requests', () => {
    const cluster = idleCluster();
    expect(isSettled(cluster.raft('B'))).toBe(true);
    cluster.isolate('B');
    cluster.request('B', command(2));
    expect(isSettled(cluster.raft('B'))).toBe(false);
  });
});

describe('a leader after quiescence', () => {
  it('resets log time to its newest entry after a full ping round, and adds elapsed time on waking', () => {
    const cluster = idleCluster();
    const { timeMs } = cluster.raft('A').delivered;
    expect(cluster.raft('A').logTimeMs).toBeGreaterThan(timeMs);
    cluster.input('A', { type: 'rested', ms: 2500, outcome: 'complete' });
    expect(cluster.raft('A').logTimeMs).toBe(timeMs);
    cluster.input('A', { type: 'rested', ms: 1234, outcome: 'woken' });
    expect(cluster.raft('A').logTimeMs).toBe(timeMs + 1234);
  });

  it('keeps its quorum, sends a heartbeat at its next tick, and still counts its followers as caught up', () => {
    const cluster = idleCluster();
    cluster.input('A', { type: 'rested', ms: 3100, outcome: 'unanswered' });
    const effects = cluster.input('A', { type: 'tick' });
    expect(effects.flatMap((each) => (each.type === 'send' ? each.message.type : []))).toEqual([
      'heartbeat',
      'heartbeat',
    ]);
    cluster.settle();
    expect(cluster.raft('A').leadership?.progress.get(id('B'))?.isCaughtUp).toBe(true);
  });

  it('repeats its heartbeats at the active rate until they are answered', () => {
    const cluster = idleCluster();
    cluster.input('A', { type: 'rested', ms: 3100, outcome: 'unanswered' });
    const effects = Array.from({ length: 5 }, () => cluster.input('A', { type: 'tick' })).flat();
    expect(effects.filter(({ type }) => type === 'send')).toHaveLength(3 * 2);
  });

  it('counts the quiescent time towards a learner’s absence', () => {
    const cluster = idleCluster('ABC', 'D');
    cluster.isolate('D');
    cluster.tick(200, 'A', 'B', 'C');
    cluster.input('A', { type: 'rested', ms: 39_000, outcome: 'complete' });
    expect(resting(cluster)).toBe('ABC');
    cluster.input('A', { type: 'rested', ms: 2500, outcome: 'complete' });
    expect(resting(cluster)).toBeUndefined();
  });
});

describe('a follower after quiescence', () => {
  it.each([
    ['unanswered', 12],
    ['woken', 0],
  ] as const)('with the outcome %s has used %i ticks of its election timeout', (outcome, ticks) => {
    const cluster = idleCluster();
    cluster.input('B', { type: 'rested', ms: 600, outcome });
    const raft = cluster.raft('B');
    expect([raft.election.elapsedTicks, raft.ticks - raft.election.leaderHeardAtTick]).toEqual([
      ticks,
      ticks,
    ]);
  });

  it.each([
    [4, 1700],
    [1000, 10_000],
  ])(
    'advances log time by the time since its last response if it is elected %i ticks later',
    (ticks, addedMs) => {
      const cluster = idleCluster();
      const { timeMs } = cluster.raft('B').delivered;
      cluster.input('B', { type: 'rested', ms: 1500, outcome: 'woken' });
      cluster.isolate('B');
      cluster.tick(ticks, 'B');
      cluster.heal();
      cluster.input('B', { type: 'campaign' });
      cluster.settle();
      expect(cluster.raft('B')).toMatchObject({ role: 'leader', logTimeMs: timeMs + addedMs });
    },
  );

  it('picks a new random election timeout each time it wakes', () => {
    const cluster = idleCluster();
    const timeouts = Array.from({ length: 10 }, () => {
      cluster.input('B', { type: 'rested', ms: 600, outcome: 'woken' });
      return cluster.raft('B').election.timeoutTicks;
    });
    expect(new Set(timeouts).size).toBeGreaterThan(1);
  });

  it('does not advance log time if its log has grown since it woke', () => {
    const cluster = idleCluster();
    cluster.input('B', { type: 'rested', ms: 1500, outcome: 'woken' });
    cluster.request('A', command(2));
    cluster.tick(1);
    cluster.input('B', { type: 'campaign' });
    cluster.settle();
    const raft = cluster.raft('B');
    expect(raft).toMatchObject({ role: 'leader', logTimeMs: raft.delivered.timeMs });
  });
});
