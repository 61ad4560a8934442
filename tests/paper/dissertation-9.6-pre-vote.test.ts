import { describe, expect, it } from 'vitest';
import type { PreVoteRequest, PreVoteResponse } from '../../src/core/raft/message.ts';
import { RULES, type Rules } from '../../src/core/raft/rules.ts';
import { command, type CoreCluster, id } from '../support/core-cluster.ts';
import {
  answersTo,
  clusterOf,
  cutOff,
  heartbeat,
  jointCluster,
  leaders,
  led,
  losing,
  ofType,
  onlyAmong,
  preVoteRequest,
  receive,
  record,
  taken,
  voteRequest,
  withLogs,
} from './support/claims.ts';

/** Ongaro's dissertation, §9.6: pre-vote. */

const WITHOUT_PRE_VOTE: Rules = { ...RULES, asksBeforeCampaign: () => false };
const granted = (cluster: CoreCluster, request: PreVoteRequest): boolean[] =>
  ofType(answersTo(cluster, request), 'preVoteResponse').map((response) => response.granted);
const preVoteResponse = (from: string, term: number, isGranted = true): PreVoteResponse => ({
  type: 'preVoteResponse',
  from: id(from),
  to: id('A'),
  term,
  granted: isGranted,
});

/** Only A's election timeout has passed, and no message is delivered. */
function asking(voters = 'ABC', rules?: Rules): CoreCluster {
  const cluster = clusterOf(voters, { rules, overrides: { electionTimeoutTicks: [10, 10] } });
  cluster.isLost = () => true;
  cluster.tick(10, 'A');
  return cluster;
}

describe('§9.6 the candidate', () => {
  it('§9.6: a server that times out requests pre-votes first, and keeps its term and vote', () => {
    const cluster = clusterOf('ABC', { overrides: { electionTimeoutTicks: [10, 10] } });
    for (let ticks = 0; ticks < 10; ticks += 1) cluster.input('A', { type: 'tick' });
    expect(taken(cluster)).toEqual([preVoteRequest('AB', 2, [1, 1]), preVoteRequest('AC', 2, [1, 1])]);
    expect(cluster.raft('A')).toMatchObject({ role: 'preCandidate', term: 1, votedFor: null });
    expect(asking('ABC', WITHOUT_PRE_VOTE).raft('A')).toMatchObject({ role: 'candidate', term: 2 });
  });

  it('§9.6: the server campaigns once a majority would vote for it', () => {
    const cluster = asking('ABCDE');
    receive(cluster, preVoteResponse('B', 2));
    expect(cluster.raft('A')).toMatchObject({ role: 'preCandidate', term: 1 });
    receive(cluster, preVoteResponse('C', 2));
    expect(cluster.raft('A')).toMatchObject({ role: 'candidate', term: 2, votedFor: id('A') });
  });

  it('§9.6: a response that arrives twice counts once', () => {
    const cluster = asking('ABCDE');
    for (let times = 0; times < 4; times += 1) receive(cluster, preVoteResponse('B', 2));
    expect(cluster.raft('A').role).toBe('preCandidate');
  });

  it('§9.6: a pre-vote for another term does not count', () => {
    const role = (rules?: Rules): string => {
      const cluster = asking('ABC', rules);
      receive(cluster, preVoteResponse('B', 1));
      return cluster.raft('A').role;
    };
    expect(role()).toBe('preCandidate');
    expect(role({ ...RULES, countsVote: () => true })).toBe('candidate');
  });

  it('§9.6: pre-votes are not votes: the server still has to win the election', () => {
    const cluster = asking();
    receive(cluster, preVoteResponse('B', 2));
    receive(cluster, preVoteResponse('C', 2));
    while (cluster.node('A').writes.length > 0) cluster.persistOne('A');
    expect(cluster.raft('A')).toMatchObject({ role: 'candidate', election: { votes: [{ voter: id('A') }] } });
  });

  it('§9.6: a rejection with a later term makes the server adopt that term', () => {
    const cluster = asking();
    receive(cluster, preVoteResponse('B', 7, false));
    expect(cluster.raft('A')).toMatchObject({ role: 'follower', term: 7 });
  });

  it('§9.6: a message from a leader ends the pre-vote', () => {
    const cluster = asking();
    receive(cluster, heartbeat('BA', 1));
    expect(cluster.raft('A')).toMatchObject({ role: 'follower', term: 1, leader: id('B') });
    receive(cluster, preVoteResponse('B', 2));
    receive(cluster, preVoteResponse('C', 2));
    expect(cluster.raft('A')).toMatchObject({ role: 'follower', term: 1 });
  });

  it('§9.6: without an answer the server asks again after a timeout, in the same term', () => {
    const cluster = asking();
    const seen = record(cluster);
    cluster.tick(10, 'A');
    expect(ofType(seen, 'preVoteRequest').map(({ term }) => term)).toEqual([2, 2]);
    expect(cluster.raft('A').term).toBe(1);
  });

  it('§9.6: in a joint configuration, the server needs a majority of both old and new voters', () => {
    const roleWith = (voters: string, rules?: Rules): string => {
      const cluster = jointCluster('ABC', 'DEF', { overrides: { electionTimeoutTicks: [10, 10] }, rules });
      cluster.isLost = () => true;
      cluster.tick(10, 'A');
      for (const voter of voters) receive(cluster, preVoteResponse(voter, 2));
      return cluster.raft('A').role;
    };
    expect([roleWith('BC'), roleWith('BCD'), roleWith('DEF'), roleWith('BDE')]).toEqual([
      'preCandidate',
      'preCandidate',
      'preCandidate',
      'candidate',
    ]);
    expect(roleWith('BC', { ...RULES, electorates: (known) => RULES.electorates(known).slice(-1) })).toBe(
      'candidate',
    );
  });
});

describe('§9.6 the voter', () => {
  it('§9.6: a voter agrees if the candidate’s log is at least as up-to-date as its own', () => {
    const responses = (rules?: Rules): boolean[] =>
      (
        [
          [3, 2],
          [9, 1],
          [2, 2],
          [2, 3],
        ] as const
      ).flatMap((end) =>
        granted(withLogs({ A: [2, 2], B: [], C: [] }, 3, { rules }), preVoteRequest('BA', 4, end)),
      );
    expect(responses()).toEqual([true, false, false, true]);
    expect(responses({ ...RULES, isUpToDate: () => true })).toEqual([true, true, true, true]);
  });

  it('§9.6: a voter agrees only if it has heard from no leader for an election timeout', () => {
    const respond = (ticks: number, rules?: Rules): boolean[] => {
      const cluster = led(clusterOf('ABC', { rules }));
      cluster.isLost = cutOff('A');
      cluster.tick(ticks, 'B');
      return granted(cluster, preVoteRequest('CB', 3, [2, 2]));
    };
    expect([...respond(0), ...respond(9), ...respond(10)]).toEqual([false, false, true]);
    expect(respond(0, { ...RULES, hasRecentLeader: () => false })).toEqual([true]);
  });

  it('§9.6: a leader rejects a pre-vote', () => {
    const cluster = led(clusterOf('ABC'));
    expect(granted(cluster, preVoteRequest('CA', 9, [9, 9]))).toEqual([false]);
    expect(leaders(cluster)).toEqual(['A']);
  });

  it('§9.6: a voter rejects a pre-vote for a term that is not later than its own', () => {
    const cluster = withLogs({ A: [], B: [], C: [] }, 4);
    const responses = [3, 4, 5].flatMap((term) => granted(cluster, preVoteRequest('BA', term, [9, 9])));
    expect(responses).toEqual([false, false, true]);
  });

  it('§9.6: a pre-vote changes neither the voter’s term nor its vote, and writes nothing', () => {
    const cluster = clusterOf('ABC');
    receive(cluster, preVoteRequest('CB', 7, [9, 9]));
    expect(cluster.node('B').writes).toEqual([]);
    expect(cluster.raft('B')).toMatchObject({ term: 1, votedFor: null, role: 'follower' });
  });

  it('§9.6: granting a pre-vote does not reset the voter’s election timer', () => {
    const cluster = clusterOf('ABC', { overrides: { electionTimeoutTicks: [10, 10] } });
    cluster.isLost = () => true;
    cluster.tick(9, 'B');
    expect(granted(cluster, preVoteRequest('CB', 2, [1, 1]))).toEqual([true]);
    expect(cluster.raft('B').role).toBe('follower');
    cluster.tick(1, 'B');
    expect(cluster.raft('B').role).toBe('preCandidate');
  });

  it('§9.6: a voter may agree to several pre-votes, but votes for one candidate', () => {
    const cluster = clusterOf('ABC');
    expect([
      ...granted(cluster, preVoteRequest('AB', 2, [1, 1])),
      ...granted(cluster, preVoteRequest('CB', 2, [1, 1])),
    ]).toEqual([true, true]);
    const votes = ['AB', 'CB'].flatMap((letters) =>
      ofType(answersTo(cluster, voteRequest(letters, 2, [1, 1])), 'voteResponse'),
    );
    expect(votes.map((vote) => vote.granted)).toEqual([true, false]);
  });

  it('§9.6: a server that voted in this term may still agree to a pre-vote for the next', () => {
    const cluster = clusterOf('ABC');
    answersTo(cluster, voteRequest('AB', 2, [1, 1]));
    expect(granted(cluster, preVoteRequest('CB', 3, [1, 1]))).toEqual([true]);
  });
});

describe('§9.6 the cluster', () => {
  it('§9.6: an isolated server rejoins in its old term, and does not depose the leader', () => {
    const termAfter = (rules?: Rules): number => {
      const cluster = led(clusterOf('ABC', { rules }));
      cluster.isLost = cutOff('C');
      cluster.tick(200);
      cluster.heal();
      cluster.tick(60);
      expect(leaders(cluster)).toHaveLength(1);
      return cluster.raft('A').term;
    };
    expect(termAfter()).toBe(2);
    expect(termAfter(WITHOUT_PRE_VOTE)).toBeGreaterThan(2);
  });

  it('§9.6: a server behind a one-way partition does not depose the leader', () => {
    for (const side of ['from', 'to'] as const) {
      const cluster = led(clusterOf('ABC'));
      cluster.isLost = (message) => message[side] === id('C');
      cluster.tick(200);
      expect(leaders(cluster)).toEqual(['A']);
      expect(cluster.raft('A').term).toBe(2);
    }
  });

  it('§9.6: a server with an older log raises no server’s term, even without a leader', () => {
    const termAfter = (rules?: Rules): number => {
      const cluster = led(clusterOf('ABC', { rules, overrides: { electionTimeoutTicks: [10, 10] } }));
      cluster.isLost = losing('appendRequest', 'C');
      cluster.request('A', command(1));
      cluster.settle();
      cluster.isLost = cutOff('A');
      // B gets no ticks, and C's log is not as up-to-date as B's.
      cluster.tick(10, 'B');
      cluster.raft('B').election.elapsedTicks = 0;
      cluster.tick(9, 'C');
      const { term } = cluster.raft('B');
      cluster.tick(60, 'C');
      return cluster.raft('B').term - term;
    };
    expect(termAfter()).toBe(0);
    expect(termAfter(WITHOUT_PRE_VOTE)).toBeGreaterThan(0);
  });

  it('§9.6: a majority without a leader still elects one', () => {
    const cluster = led(clusterOf('ABCDE'));
    cluster.isLost = cutOff('AB');
    cluster.tick(80, 'C', 'D', 'E');
    const elected = leaders(cluster).filter((name) => 'CDE'.includes(name));
    expect(elected).toHaveLength(1);
    expect(cluster.raft(elected[0] ?? '').term).toBe(3);
  });

  it('§9.6: a minority never increases its term, however long it is isolated', () => {
    const cluster = led(clusterOf('ABCDE'));
    cluster.isLost = (message) => onlyAmong('ABC')(message) && onlyAmong('DE')(message);
    cluster.tick(300);
    expect([cluster.raft('D').term, cluster.raft('E').term]).toEqual([2, 2]);
    expect(leaders(cluster)).toEqual(['A']);
  });
});
