import { describe, expect, it } from 'vitest';
import type { MemberId } from '../../src/core/common/ids.ts';
import { findMember, firstConfiguration } from '../../src/core/raft/configuration.ts';
import type { RaftOptions } from '../../src/core/raft/interface.ts';
import type { Configuration } from '../../src/core/raft/log-entry.ts';
import type { Progress } from '../../src/core/raft/progress.ts';
import { RULES, type Rules } from '../../src/core/raft/rules.ts';
import { configurationInForce } from '../../src/core/raft/state.ts';
import { command, configuration, CoreCluster, id, logOf } from '../support/core-cluster.ts';
import {
  answersTo,
  appendRequest,
  appliedAt,
  campaign,
  campaignUntilLeader,
  change,
  clusterOf,
  cutOff,
  entryOf,
  jointCluster,
  leaders,
  led,
  logIn,
  losing,
  ofType,
  onlyAmong,
  outcome,
  preVoteRequest,
  receive,
  record,
  voteRequest,
  votersAt,
} from './support/claims.ts';

/** Ongaro's dissertation, chapter 4: configuration changes. */

const CHANGES_FREELY: Rules = { ...RULES, mayChangeConfiguration: () => true };
const WITHOUT_PRE_VOTE: Rules = { ...RULES, asksBeforeCampaign: () => false };

/** The leader promotes no learner, because there are already as many voters as the cluster wants. */
const STILL: Partial<RaftOptions> = { targetVoters: 1 };

function withLearner(setup: { rules?: Rules; overrides?: Partial<RaftOptions> } = {}): CoreCluster {
  const cluster = led(clusterOf('ABC', { learners: 'D', overrides: STILL, ...setup }));
  cluster.request('A', command(1));
  cluster.settle();
  return cluster;
}

const isCaughtUp = (cluster: CoreCluster, name: string): Progress['isCaughtUp'] | undefined =>
  cluster.raft('A').leadership?.progress.get(id(name))?.isCaughtUp;

describe('§4.1 one change at a time', () => {
  it.each([
    ['adding a voter', change(['promote', 'D']), 'ABCD'],
    ['removing a voter', change(['remove', 'C']), 'AB'],
    ['removing a learner', change(['remove', 'D']), 'ABC'],
    ['adding a learner', change(['add-learner', 'E']), 'ABC'],
    ['demoting a voter', change(['demote', 'C']), 'AB'],
  ])(
    '§4.1: majorities before and after %s overlap, so it needs no joint configuration',
    (_, changes, voters) => {
      const cluster = withLearner();
      const request = cluster.request('A', changes);
      expect(configurationInForce(cluster.raft('A')).configuration.outgoing).toBeNull();
      cluster.settle();
      expect(outcome(cluster, 'A', request)).toBe('ok');
      expect(votersAt(cluster, 'B')).toBe(voters);
    },
  );

  it('§4.1: a new configuration takes effect on each server as soon as it is in that server’s log', () => {
    const cluster = withLearner();
    cluster.isLost = losing('appendResponse');
    cluster.request('A', change(['promote', 'D']));
    expect(votersAt(cluster, 'A')).toBe('ABCD');
    expect(votersAt(cluster, 'B')).toBe('ABC');
    cluster.settle();
    expect(votersAt(cluster, 'B')).toBe('ABCD');
    expect(cluster.raft('A').commitIndex).toBe(3);
  });

  it('§4.1: committing a configuration entry requires a majority of the new configuration', () => {
    const isCommitted = (present: string): boolean => {
      const cluster = withLearner();
      cluster.isLost = onlyAmong(present);
      cluster.request('A', change(['promote', 'D']));
      cluster.settle();
      return cluster.raft('A').commitIndex === 4;
    };
    // Two of four are not a majority, although they were one of three.
    expect([isCommitted('AB'), isCommitted('ABC'), isCommitted('ABD')]).toEqual([false, true, true]);
  });

  it('§4.1: the next change waits until the previous one is committed', () => {
    const second = (rules?: Rules): string => {
      const cluster = withLearner(rules === undefined ? {} : { rules });
      cluster.isLost = () => true;
      cluster.request('A', change(['remove', 'C']));
      return outcome(cluster, 'A', cluster.request('A', change(['remove', 'D'])));
    };
    expect(second()).toBe('failed');
    expect(second(CHANGES_FREELY)).toBe('none');
  });

  it('§4.1: the next change may follow once the previous one is committed', () => {
    const cluster = withLearner();
    cluster.request('A', change(['remove', 'C']));
    cluster.settle();
    const second = cluster.request('A', change(['remove', 'D']));
    cluster.settle();
    expect(outcome(cluster, 'A', second)).toBe('ok');
    expect(votersAt(cluster, 'B')).toBe('AB');
  });

  it('§4.1: if concurrent changes are allowed, two of them can create disjoint majorities', () => {
    // A removes C, then B and D. Then A alone is a majority of the remaining voters, but B, C and D do not know that.
    const decides = (rules: Rules): string[] => {
      const cluster = withLearner({ rules });
      cluster.isLost = cutOff('A');
      cluster.request('A', change(['remove', 'C']));
      cluster.request('A', change(['remove', 'B']));
      cluster.settle();
      campaignUntilLeader(cluster, 'B');
      return leaders(cluster).filter((name) => cluster.raft(name).commitIndex >= 4);
    };
    expect(decides(RULES)).toEqual(['B']);
    expect(decides(CHANGES_FREELY)).toEqual(['A', 'B']);
  });

  it('§4.1: if a configuration is removed from the log, the previous one takes effect again', () => {
    const cluster = withLearner();
    cluster.isLost = onlyAmong('AC');
    cluster.request('A', change(['promote', 'D']));
    cluster.settle();
    expect(votersAt(cluster, 'C')).toBe('ABCD');
    answersTo(cluster, appendRequest('BC', 9, [3, 2], [entryOf(4, 9)], 3));
    expect(votersAt(cluster, 'C')).toBe('ABC');
    cluster.restart('C');
    expect(votersAt(cluster, 'C')).toBe('ABC');
  });

  it('§4.1: a server accepts entries from a leader that is not in its configuration', () => {
    const cluster = new CoreCluster();
    cluster.add('X');
    const [first] = logOf(configuration('ABC', 'X'));
    if (first === undefined) throw new Error('a first entry');
    expect(answersTo(cluster, appendRequest('AX', 3, [0, 0], [first], 1))).toMatchObject([
      { type: 'appendResponse', result: { kind: 'accepted', matchIndex: 1 } },
    ]);
    expect(cluster.raft('X')).toMatchObject({ leader: id('A'), commitIndex: 1 });
  });

  it('§4.1: a server votes for a candidate that is not in its configuration', () => {
    const cluster = clusterOf('ABC');
    const responses = answersTo(cluster, voteRequest('XB', 5, [9, 4]));
    expect(ofType(responses, 'voteResponse')).toMatchObject([{ granted: true }]);
  });
});

describe('§4.1, the erratum of 2015', () => {
  it('§4.1 erratum: a leader changes no configuration before an entry of its own term is committed', () => {
    const accepted = (rules?: Rules): string => {
      const cluster = clusterOf('ABC', { rules });
      cluster.isLost = losing('appendRequest');
      cluster.elect('A');
      return outcome(cluster, 'A', cluster.request('A', change(['remove', 'C'])));
    };
    expect(accepted()).toBe('failed');
    expect(accepted(CHANGES_FREELY)).toBe('none');
  });

  it('§4.1 erratum: the leader accepts a change once an entry of its own term is committed', () => {
    const cluster = clusterOf('ABC');
    cluster.isLost = losing('appendRequest');
    cluster.elect('A');
    cluster.heal();
    cluster.tick(3, 'A');
    const request = cluster.request('A', change(['remove', 'C']));
    cluster.settle();
    expect(outcome(cluster, 'A', request)).toBe('ok');
  });

  /**
   * The erratum's example: two leaders each change a configuration that the other does not know. A adds E to A, B, C
   * and D, but reaches only E. B is elected meanwhile, removes A and reaches C. Then D and E elect A, which replaces
   * what B has committed.
   */
  function twoLeaders(rules?: Rules): CoreCluster {
    const cluster = led(clusterOf('ABCD', { learners: 'E', overrides: STILL, rules }));
    cluster.isLost = onlyAmong('AE');
    cluster.request('A', change(['promote', 'E']));
    cluster.settle();
    cluster.isLost = (message) => onlyAmong('BCD')(message) || message.type === 'appendRequest';
    campaign(cluster, 'B');
    cluster.request('B', change(['remove', 'A']));
    cluster.isLost = onlyAmong('BC');
    cluster.tick(3, 'B');
    cluster.restart('A');
    cluster.isLost = onlyAmong('ADE');
    campaignUntilLeader(cluster, 'A');
    cluster.tick(3, 'A');
    return cluster;
  }

  it('§4.1 erratum: without the new rule, two servers in the erratum’s example apply different entries', () => {
    expect(appliedAt(twoLeaders(), 3)).toHaveLength(1);
    expect(appliedAt(twoLeaders(CHANGES_FREELY), 3)).toHaveLength(2);
  });

  it('§4.1 erratum: with the new rule, B cannot remove A before D has an entry of B’s term, and then A cannot win', () => {
    const cluster = led(clusterOf('ABCD', { learners: 'E', overrides: STILL }));
    cluster.isLost = onlyAmong('AE');
    cluster.request('A', change(['promote', 'E']));
    cluster.settle();
    cluster.isLost = onlyAmong('BCD');
    campaign(cluster, 'B');
    const request = cluster.request('B', change(['remove', 'A']));
    cluster.settle();
    expect(outcome(cluster, 'B', request)).toBe('ok');
    cluster.restart('A');
    cluster.isLost = onlyAmong('ADE');
    campaignUntilLeader(cluster, 'A');
    expect(leaders(cluster)).toEqual(['B']);
    expect(appliedAt(cluster, 3)).toEqual([3]);
  });
});

describe('§4.2.1 catching new servers up', () => {
  it('§4.2.1: a server that joins is a learner at first', () => {
    const cluster = new CoreCluster();
    const first = firstConfiguration(id('A'), ['A', 'B', 'C']);
    const stored = { hardState: { term: 1, votedFor: null, commitIndex: 0 }, entries: logOf(first) };
    cluster.add('A', stored, STILL);
    cluster.tick();
    cluster.add('X', {}, STILL);
    cluster.input('X', { type: 'links', linked: [id('A')] });
    cluster.tick(10);
    const { members } = configurationInForce(cluster.raft('X')).configuration;
    expect(members.map(({ kind }) => kind)).toEqual(['voter', 'learner']);
    expect(logIn(cluster, 'X')).toEqual(logIn(cluster, 'A'));
  });

  it('§4.2.1: while a new server catches up, commands are committed without it', () => {
    const withNew = (kind: 'learner' | 'voter'): string => {
      const cluster =
        kind === 'voter' ? clusterOf('AX') : clusterOf('A', { learners: 'X', overrides: STILL });
      cluster.elect('A');
      cluster.isLost = cutOff('X');
      const request = cluster.request('A', command(1));
      cluster.settle();
      return outcome(cluster, 'A', request);
    };
    // As a voter, D would delay every commit.
    expect([withNew('learner'), withNew('voter')]).toEqual(['ok', 'none']);
  });

  it('§4.2.1: a learner that has not caught up does not become a voter', () => {
    const cluster = withLearner();
    cluster.isLost = cutOff('D');
    cluster.request('A', command(2));
    cluster.tick(11, 'A', 'B', 'C');
    const request = cluster.request('A', change(['promote', 'D']));
    cluster.settle();
    expect(outcome(cluster, 'A', request)).toBe('failed');
    expect(votersAt(cluster, 'A')).toBe('ABC');
  });

  it('§4.2.1: a learner has caught up after a quick round, but not after one longer than an election timeout', () => {
    const after = (ticks: number): boolean | undefined => {
      const cluster = withLearner();
      cluster.isLost = cutOff('D');
      cluster.request('A', command(2));
      cluster.settle();
      cluster.tick(ticks, 'A', 'B', 'C');
      cluster.heal();
      cluster.tick(2, 'A');
      return isCaughtUp(cluster, 'D');
    };
    expect([after(2), after(30)]).toEqual([true, false]);
  });

  it('§4.2.1: a round ends once the entries that existed at its start are replicated, despite newer ones', () => {
    const cluster = withLearner({ overrides: { ...STILL, maxAppendBytes: 1, maxInflightAppends: 1 } });
    cluster.isLost = cutOff('D');
    for (let value = 0; value < 6; value += 1) cluster.request('A', command(value));
    cluster.tick(30, 'A', 'B', 'C');
    cluster.heal();
    cluster.tick(4, 'A');
    // The long round has ended. The next one is short, so the learner has caught up.
    cluster.request('A', command(9));
    cluster.settle();
    cluster.request('A', command(10));
    cluster.settle();
    expect(isCaughtUp(cluster, 'D')).toBe(true);
  });

  it('§4.2.1: a caught-up learner is promoted if the cluster needs more voters', () => {
    const cluster = clusterOf('AB', { learners: 'D', overrides: { targetVoters: 3 } });
    cluster.isLost = cutOff('D');
    led(cluster);
    cluster.tick(20, 'A', 'B');
    expect(votersAt(cluster, 'A')).toBe('AB');
    cluster.heal();
    cluster.tick(3);
    cluster.request('A', command(1));
    cluster.tick(3);
    expect(votersAt(cluster, 'D')).toBe('ABD');
  });

  it('§4.2.1: a caught-up learner becomes a voter even if nothing is written', () => {
    const cluster = clusterOf('AB', { learners: 'D', overrides: { targetVoters: 3 } });
    cluster.isLost = cutOff('D');
    led(cluster);
    cluster.tick(20, 'A', 'B');
    cluster.heal();
    // The first round was long. The next ones have nothing to replicate, and end at once.
    cluster.tick(20);
    expect(votersAt(cluster, 'D')).toBe('ABD');
  });

  it('§4.2.1: a caught-up learner that has stopped responding is not promoted', () => {
    const cluster = led(clusterOf('AB', { learners: 'D', overrides: { targetVoters: 2 } }));
    cluster.request('A', command(2));
    cluster.settle();
    expect(isCaughtUp(cluster, 'D')).toBe(true);
    cluster.isLost = cutOff('D');
    cluster.tick(11, 'A', 'B');
    const request = cluster.request('A', change(['promote', 'D']));
    expect(outcome(cluster, 'A', request)).toBe('failed');
  });

  it('§4.2.1: one rejection is enough for the leader to find that a new server’s log is empty', () => {
    const cluster = led(clusterOf('ABC', { overrides: STILL }));
    for (let value = 0; value < 12; value += 1) cluster.request('A', command(value));
    cluster.settle();
    cluster.add('X', {}, STILL);
    const seen = record(cluster);
    cluster.request('A', change(['add-learner', 'X']));
    cluster.settle();
    const rejected = ofType(seen, 'appendResponse').filter(({ result }) => result.kind === 'rejected');
    expect(rejected).toHaveLength(1);
    expect(logIn(cluster, 'X')).toEqual(logIn(cluster, 'A'));
  });
});

describe('§4.2.2 removing the leader', () => {
  it('§4.2.2: a leader that removes itself steps down once that is committed, not before', () => {
    const cluster = withLearner();
    cluster.isLost = losing('appendResponse');
    const request = cluster.request('A', change(['remove', 'A']));
    cluster.settle();
    expect([leaders(cluster), outcome(cluster, 'A', request)]).toEqual([['A'], 'none']);
    cluster.heal();
    cluster.tick(3, 'A');
    expect([leaders(cluster), outcome(cluster, 'A', request)]).toEqual([[], 'ok']);
    expect(cluster.raft('A').membership.isRemoved).toBe(true);
  });

  it('§4.2.2: a leader that removes itself does not count itself for a majority', () => {
    const committed = (rules: Rules): boolean => {
      const cluster = withLearner({ rules });
      cluster.isLost = onlyAmong('AB');
      cluster.request('A', change(['remove', 'A']));
      cluster.settle();
      return cluster.raft('A').commitIndex === 4;
    };
    expect(committed(RULES)).toBe(false);
    // With this bug, A counts itself for the majority of two.
    const countsItself: Rules = {
      ...RULES,
      quorumIndex: (known: Configuration, matchIndexOf: (member: MemberId) => number) =>
        RULES.quorumIndex(known, (member) => Math.max(matchIndexOf(member), matchIndexOf(id('A')))),
    };
    expect(committed(countsItself)).toBe(true);
  });

  it('§4.2.2: a server whose removal is not yet committed may still be needed as leader', () => {
    // A's log has the removal of A, but B's does not. B needs A's vote, and A's log is longer.
    const cluster = led(clusterOf('AB', { overrides: STILL }));
    cluster.isLost = () => true;
    cluster.request('A', change(['remove', 'A']));
    cluster.settle();
    cluster.restart('A');
    cluster.heal();
    campaignUntilLeader(cluster, 'B');
    expect(cluster.raft('B').role).not.toBe('leader');
    cluster.tick(100);
    expect(leaders(cluster)).toEqual(['B']);
    expect(votersAt(cluster, 'B')).toBe('B');
    expect(cluster.raft('A').membership.isRemoved).toBe(true);
  });

  it('§4.2.2: a removed server no longer campaigns once its removal is committed', () => {
    const cluster = withLearner({ rules: WITHOUT_PRE_VOTE });
    cluster.request('A', change(['remove', 'A']));
    cluster.settle();
    cluster.isLost = cutOff('A');
    const { term } = cluster.raft('A');
    cluster.tick(100, 'A');
    expect(cluster.raft('A')).toMatchObject({ term, role: 'follower' });
  });

  it('§4.2.2: after an election timeout the others elect a leader among themselves', () => {
    const cluster = withLearner();
    cluster.request('A', change(['remove', 'A']));
    cluster.tick(60);
    expect(leaders(cluster)).toHaveLength(1);
    expect(leaders(cluster)).not.toContain('A');
  });

  it('§4.2.2: a leader that becomes a learner steps down too', () => {
    const cluster = withLearner();
    cluster.request('A', change(['demote', 'A']));
    cluster.settle();
    expect(cluster.raft('A')).toMatchObject({ role: 'follower', membership: { isRemoved: false } });
    cluster.tick(60);
    expect(leaders(cluster)).not.toContain('A');
    expect(leaders(cluster)).toHaveLength(1);
  });
});

describe('§4.2.3 disruptive servers', () => {
  /** C was removed and does not know it. C can send, but receives nothing. */
  const deaf = (rules: Rules): CoreCluster => {
    const cluster = withLearner({ rules });
    cluster.isLost = ({ to }) => to === id('C');
    cluster.request('A', change(['remove', 'C']));
    cluster.settle();
    cluster.tick(200);
    return cluster;
  };

  it('§4.2.3: a removed server times out repeatedly, but does not depose the leader', () => {
    for (const rules of [RULES, WITHOUT_PRE_VOTE]) {
      const cluster = deaf(rules);
      expect(leaders(cluster)).toEqual(['A']);
      expect(cluster.raft('A').term).toBe(2);
    }
    const disturbed = deaf({ ...WITHOUT_PRE_VOTE, hasRecentLeader: () => false });
    expect(disturbed.raft('A').term).toBeGreaterThan(2);
  });

  it('§4.2.3: pre-votes alone are not enough, because a removed server’s log may be up to date', () => {
    const disturbed = (rules: Rules): number => {
      const cluster = led(clusterOf('ABC', { overrides: STILL, rules }));
      // Only A's log has the removal, so C's log is as up-to-date as B's.
      cluster.isLost = (message) =>
        (message.to === id('C') && !['preVoteResponse', 'voteResponse'].includes(message.type)) ||
        (message.type === 'appendRequest' && message.from === id('A'));
      cluster.request('A', change(['remove', 'C']));
      cluster.tick(60, 'A', 'C');
      return Math.max(cluster.raft('A').term, cluster.raft('B').term);
    };
    expect(disturbed(RULES)).toBe(2);
    expect(disturbed({ ...RULES, hasRecentLeader: () => false })).toBeGreaterThan(2);
  });

  it('§4.2.3: a server that hears from a leader neither votes nor adopts the candidate’s term', () => {
    const cluster = led(clusterOf('ABC'));
    expect(answersTo(cluster, voteRequest('CB', 9, [9, 9]))).toEqual([]);
    expect(cluster.raft('B')).toMatchObject({ term: 2, leader: id('A') });
  });

  it('§4.2.3: a leader ignores all candidates', () => {
    const cluster = led(clusterOf('ABC'));
    cluster.tick(50, 'A', 'B');
    expect(answersTo(cluster, voteRequest('CA', 9, [9, 9]))).toEqual([]);
    expect(leaders(cluster)).toEqual(['A']);
  });

  it('§4.2.3: leader stickiness does not delay an election once the leader has failed', () => {
    const cluster = led(clusterOf('ABC', { rules: WITHOUT_PRE_VOTE }));
    cluster.isLost = cutOff('A');
    cluster.tick(60);
    expect(leaders(cluster).filter((name) => name !== 'A')).toHaveLength(1);
  });

  it('§4.2.3: leader stickiness does not prevent a leadership transfer', () => {
    const cluster = led(clusterOf('ABC'));
    cluster.request('A', { kind: 'transfer', to: id('B') });
    cluster.settle();
    expect(leaders(cluster)).toEqual(['B']);
  });

  it('§4.2.3: a removed server that asks for votes learns of its removal', () => {
    const cluster = withLearner();
    cluster.request('A', change(['remove', 'C']));
    cluster.settle();
    cluster.tick(2, 'A');
    expect(answersTo(cluster, preVoteRequest('CB', 3, [3, 2]))).toMatchObject([
      { type: 'removedNotice', to: id('C') },
      { type: 'preVoteResponse', granted: false },
    ]);
  });

  it('§4.2.3: only a committed configuration proves a removal', () => {
    const cluster = withLearner();
    cluster.isLost = onlyAmong('AB');
    cluster.request('A', change(['remove', 'C']));
    cluster.isLost = losing('appendResponse');
    cluster.settle();
    const responses = answersTo(cluster, preVoteRequest('CB', 3, [3, 2]));
    expect(ofType(responses, 'removedNotice')).toEqual([]);
  });

  it('§4.2.3: a removed server accepts its removal notice, whatever a deposed leader left in its log', () => {
    const cluster = led(clusterOf('ABC'));
    cluster.isLost = cutOff('BC');
    for (let value = 0; value < 5; value += 1) cluster.request('A', command(value));
    cluster.request('A', change(['remove', 'C']));
    cluster.settle();
    const uncommitted = configurationInForce(cluster.raft('A')).index;
    const notice = { type: 'removedNotice', from: id('B'), to: id('A'), term: 3 } as const;
    receive(cluster, { ...notice, configurationIndex: uncommitted - 2 });
    expect(cluster.raft('A').membership.isRemoved).toBe(true);
  });

  /** Links `name` to all other members, as its worker reports it to its core. */
  const link = (cluster: CoreCluster, name: string): void => {
    const others = [...cluster.nodes.keys()].filter((other) => other !== name);
    cluster.input(name, { type: 'links', linked: others.map(id) });
  };

  const kindAt = (cluster: CoreCluster, name: string, of: string): string | undefined =>
    findMember(configurationInForce(cluster.raft(name)).configuration, id(of))?.kind;

  it.each([
    ['', false],
    [', even after a restart that made it forget its membership', true],
  ])(
    '§4.2.3: a learner that was removed while isolated learns of its removal when it asks to join%s',
    (_, restarts) => {
      const cluster = led(clusterOf('ABC', { overrides: STILL }));
      cluster.request('A', change(['add-learner', 'D']));
      cluster.add('D', {}, STILL);
      cluster.isLost = ({ type, from }) => type === 'appendResponse' && from !== id('D');
      cluster.settle();
      cluster.heal();
      cluster.tick(20);
      // The entry that names the learner is on its disk, but the learner does not know that it is committed.
      expect(kindAt(cluster, 'D', 'D')).toBe('learner');
      expect(cluster.node('D').disk.hardState?.commitIndex ?? 0).toBeLessThan(cluster.raft('D').commitIndex);
      cluster.isolate('D');
      cluster.request('A', change(['remove', 'D']));
      cluster.settle();
      if (restarts) cluster.restart('D');
      cluster.tick(40);
      cluster.heal();
      link(cluster, 'D');
      cluster.settle();
      expect(cluster.raft('D').membership.isRemoved).toBe(true);
      cluster.tick(40);
      expect(kindAt(cluster, 'A', 'D')).toBeUndefined();
    },
  );

  it('§4.2.3: a server that was added by an entry that was never committed may still join', () => {
    const cluster = led(clusterOf('ABC', { overrides: STILL }));
    cluster.add('D', {}, STILL);
    cluster.isLost = onlyAmong('AD');
    link(cluster, 'D');
    cluster.settle();
    expect(kindAt(cluster, 'D', 'D')).toBe('learner');
    // Another leader commits a configuration after that entry.
    cluster.isLost = onlyAmong('BC');
    cluster.elect('B');
    cluster.request('B', command(1));
    cluster.request('B', change(['add-learner', 'E']));
    cluster.settle();
    expect(configurationInForce(cluster.raft('B')).index).toBeGreaterThan(
      configurationInForce(cluster.raft('D')).index,
    );
    cluster.isLost = onlyAmong('BCD');
    cluster.tick(40);
    expect(cluster.raft('D')).toMatchObject({ leader: id('B'), membership: { isRemoved: false } });
    expect(kindAt(cluster, 'B', 'D')).toBe('learner');
  });

  it('§4.2.3: a leader sends no removal notice based on an uncommitted configuration', () => {
    const cluster = withLearner();
    cluster.isLost = onlyAmong('A');
    cluster.request('A', change(['remove', 'D']));
    cluster.settle();
    expect(kindAt(cluster, 'A', 'D')).toBeUndefined();
    const ask = { type: 'joinRequest', from: id('D'), to: id('A'), term: 2, joiner: id('D') } as const;
    expect(ofType(answersTo(cluster, { ...ask, memberAt: 1 }), 'removedNotice')).toEqual([]);
  });

  it('§4.2.3: a former member that is not in the log is recognised from its join request', () => {
    const cluster = withLearner();
    cluster.request('A', change(['remove', 'D']));
    cluster.settle();
    const ask = { type: 'joinRequest', from: id('X'), to: id('A'), term: 2, joiner: id('X') } as const;
    const told = (memberAt: number): number =>
      ofType(answersTo(cluster, { ...ask, memberAt }), 'removedNotice').length;
    expect([told(1), kindAt(cluster, 'A', 'X')]).toEqual([1, undefined]);
    expect([told(0), kindAt(cluster, 'A', 'X')]).toEqual([0, 'learner']);
  });

  it('§4.2.3: a late request to join does not bring back a removed server', () => {
    const cluster = led(clusterOf('ABC', { overrides: STILL }));
    cluster.add('D', {}, STILL);
    link(cluster, 'D');
    const late = ofType(cluster.network, 'joinRequest');
    cluster.settle();
    expect(kindAt(cluster, 'A', 'D')).toBe('learner');
    cluster.request('A', change(['remove', 'D']));
    cluster.settle();
    cluster.network.push(...late);
    cluster.settle();
    expect(kindAt(cluster, 'A', 'D')).toBeUndefined();
  });

  it('§4.2.3: a server that is being re-added ignores an older removal notice', () => {
    const cluster = withLearner();
    cluster.request('A', change(['remove', 'D']));
    cluster.settle();
    const configurationIndex = configurationInForce(cluster.raft('A')).index;
    cluster.raft('D').membership.isRemoved = false; // as if it had not heard of its removal
    cluster.isLost = onlyAmong('AD');
    cluster.request('A', change(['add-learner', 'D']));
    cluster.settle();
    expect(configurationInForce(cluster.raft('D')).index).toBeGreaterThan(configurationIndex);
    expect(cluster.raft('D').commitIndex).toBeLessThan(configurationInForce(cluster.raft('D')).index);
    const notice = { type: 'removedNotice', from: id('A'), to: id('D'), configurationIndex } as const;
    receive(cluster, { ...notice, term: 2 });
    expect(cluster.raft('D').membership.isRemoved).toBe(false);
    // A server of a later term knows what happened to that entry.
    receive(cluster, { ...notice, term: 3 });
    expect(cluster.raft('D').membership.isRemoved).toBe(true);
  });

  it('§4.2.3: a server that was re-added ignores an older removal notice', () => {
    const cluster = withLearner();
    const configurationIndex = configurationInForce(cluster.raft('C')).index;
    cluster.request('A', change(['remove', 'C']));
    cluster.settle();
    cluster.request('A', change(['add-learner', 'C']));
    cluster.settle();
    cluster.tick(3, 'A');
    expect(configurationInForce(cluster.raft('C')).index).toBeGreaterThan(configurationIndex);
    const notice = { from: id('B'), to: id('C'), term: 2, configurationIndex: configurationIndex + 1 };
    receive(cluster, { type: 'removedNotice', ...notice });
    expect(cluster.raft('C').membership.isRemoved).toBe(false);
  });
});

describe('§4.3 arbitrary changes', () => {
  it('§4.3: any number of voters may change in one step, through a joint configuration', () => {
    const cluster = led(clusterOf('ABC', { learners: 'DEF', overrides: STILL }));
    cluster.request('A', command(1));
    cluster.settle();
    const all = change(
      ['remove', 'B'],
      ['remove', 'C'],
      ['promote', 'D'],
      ['promote', 'E'],
      ['demote', 'A'],
      ['promote', 'F'],
    );
    const request = cluster.request('A', all);
    expect(votersAt(cluster, 'A')).toBe('DEF|ABC');
    cluster.settle();
    expect(outcome(cluster, 'A', request)).toBe('ok');
    cluster.tick(80);
    expect(votersAt(cluster, 'D')).toBe('DEF');
    expect(leaders(cluster)).toHaveLength(1);
    expect('DEF').toContain(leaders(cluster)[0]);
  });

  it('§4.3: the leader rejects another change while the configuration is joint', () => {
    const cluster = led(jointCluster('ABC', 'BCD', { overrides: STILL }));
    const request = cluster.request('A', change(['remove', 'B']));
    expect(outcome(cluster, 'A', request)).toBe('failed');
    expect(votersAt(cluster, 'A')).toBe('BCD|ABC');
  });

  it('§4.3: a leader that finds a joint configuration in its log completes the change as soon as allowed', () => {
    const left = (rules?: Rules): string => {
      const cluster = jointCluster('ABC', 'BCD', {
        overrides: STILL,
        ...(rules === undefined ? {} : { rules }),
      });
      cluster.isLost = losing('appendResponse');
      cluster.elect('A');
      cluster.tick(2, 'A');
      return votersAt(cluster, 'A');
    };
    // The leader must wait until the configuration is committed, and an entry of its own term too.
    expect(left()).toBe('BCD|ABC');
    expect(left(CHANGES_FREELY)).toBe('BCD');
    const cluster = led(jointCluster('ABC', 'BCD', { overrides: STILL }));
    cluster.tick(2, 'A');
    expect(votersAt(cluster, 'B')).toBe('BCD');
  });

  it('§4.3: an invalid change is rejected as a whole', () => {
    const cluster = withLearner();
    const outcomes = [
      change(['promote', 'D'], ['remove', 'X']),
      change(['promote', 'B']),
      change(['demote', 'D']),
      change(['add-learner', 'B']),
      change(['remove', 'A'], ['remove', 'B'], ['remove', 'C']),
      change(),
    ].map((operation) => outcome(cluster, 'A', cluster.request('A', operation)));
    expect(outcomes).toEqual(Array(6).fill('failed'));
    expect(votersAt(cluster, 'A')).toBe('ABC');
    expect(cluster.raft('A').log.lastIndex).toBe(3);
  });

  it('§4.3: replacing one voter by another is a joint change, so there are never fewer voters', () => {
    const cluster = withLearner();
    const seen = new Set<string>();
    cluster.request('A', change(['demote', 'C'], ['promote', 'D']));
    for (let ticks = 0; ticks < 5; ticks += 1) {
      for (const name of 'ABCD') seen.add(votersAt(cluster, name));
      cluster.tick(1, 'A');
    }
    for (const name of 'ABCD') seen.add(votersAt(cluster, name));
    expect([...seen].sort()).toEqual(['ABC', 'ABD', 'ABD|ABC']);
  });

  it('§4.3: a caught-up learner replaces a voter that has been unreachable for a long time', () => {
    const cluster = withLearner({ overrides: { ...STILL, targetVoters: 3, replaceVoterTicks: 50 } });
    cluster.isLost = cutOff('C');
    cluster.tick(45);
    expect(votersAt(cluster, 'A')).toBe('ABC');
    cluster.tick(20);
    expect(votersAt(cluster, 'A')).toBe('ABD');
    cluster.heal();
    cluster.tick(20);
    // The voter is demoted, not removed, so it may come back.
    expect(votersAt(cluster, 'C')).toBe('ABD');
    expect(cluster.raft('C')).toMatchObject({ role: 'follower', membership: { isRemoved: false } });
  });
});
