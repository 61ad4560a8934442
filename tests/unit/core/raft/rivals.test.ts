import { describe, expect, it } from 'vitest';
import { configuration, CoreCluster, logOf, nameOf } from '../../../support/core-cluster.ts';

/** A is gone. B and C have timed out, and their requests are in flight. */
function rivals({ yielding = 'BC', longer = '' } = {}): CoreCluster {
  const cluster = new CoreCluster();
  const hardState = { term: 1, votedFor: null, commitIndex: 1 };
  for (const name of 'BC') {
    const entries = name === longer ? logOf(configuration('ABC'), 1) : logOf(configuration('ABC'));
    cluster.add(name, { hardState, entries }, yielding.includes(name) ? { yieldsToRival: true } : {});
    while (cluster.raft(name).role === 'follower') cluster.input(name, { type: 'tick' });
  }
  return cluster;
}

const roles = (cluster: CoreCluster): string[] => ['B', 'C'].map((name) => cluster.raft(name).role);

describe('two voters that request pre-votes at the same time', () => {
  it.each([
    ['elect the one with the lower id', {}, ['leader', 'follower']],
    ['elect the one with the longer log', { longer: 'C' }, ['follower', 'leader']],
    [
      'elect the one with the lower id, even if it runs an earlier release',
      { yielding: 'C' },
      ['leader', 'follower'],
    ],
    ['split the vote if neither yields, as in the lab', { yielding: '' }, ['candidate', 'candidate']],
  ])('%s', (_, setup, expected) => {
    const cluster = rivals(setup);
    cluster.settle();
    expect([roles(cluster), cluster.raft('B').term]).toEqual([expected, 2]);
  });

  it('let the one with the longer log continue, without waiting for a response', () => {
    const cluster = rivals({ longer: 'C' });
    cluster.isLost = ({ type }) => type === 'preVoteResponse';
    cluster.settle();
    expect(roles(cluster)).toEqual(['follower', 'preCandidate']);
    expect(cluster.raft('B').election.votes).toEqual([]);
  });

  it('elect the voter that withdrew, at its next timeout, if the other cannot win', () => {
    const cluster = rivals();
    cluster.isLost = ({ type, to }) => type === 'preVoteResponse' && nameOf(to) === 'B';
    cluster.input('C', { type: 'tick' });
    const { timeoutTicks, elapsedTicks } = cluster.raft('C').election;
    cluster.settle();
    cluster.tick(timeoutTicks - elapsedTicks, 'C');
    expect(roles(cluster)).toEqual(['follower', 'leader']);
  });
});
