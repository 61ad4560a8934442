import { describe, expect, it } from 'vitest';
import { RULES, type Rules } from '../../src/core/raft/rules.ts';
import { command, type CoreCluster, id, nameOf } from '../support/core-cluster.ts';
import {
  answersTo,
  appendRequest,
  appliedAt,
  campaign,
  campaignUntilLeader,
  clusterOf,
  cutOff,
  entryOf,
  leaders,
  led,
  logIn,
  ofType,
  onlyAmong,
  outcome,
  receive,
  taken,
  terms,
  voteRequest,
  withLogs,
} from './support/claims.ts';

/** The extended Raft paper, §5.4: why no committed entry is ever lost. Also §5.5 and §5.6. */

describe('§5.4.1 the election restriction', () => {
  const OWN = [1, 2, 2];

  it.each([
    ['an older last term and a shorter log', [2, 1], false],
    ['an older last term and a longer log', [99, 1], false],
    ['the same last term and a shorter log', [3, 2], false],
    ['the same last term and the same length', [4, 2], true],
    ['the same last term and a longer log', [5, 2], true],
    ['a later last term and a shorter log', [2, 3], true],
    ['a later last term and a longer log', [9, 3], true],
  ] as const)('§5.4.1: logs are compared by last term first, then by length: %s', (_, end, granted) => {
    const cluster = withLogs({ A: OWN, B: OWN, C: OWN }, 3);
    const responses = ofType(answersTo(cluster, voteRequest('BA', 7, end)), 'voteResponse');
    expect(responses).toMatchObject([{ granted }]);
    // The voter adopts the candidate's term even if it rejects the vote.
    expect(cluster.raft('A')).toMatchObject({ term: 7, votedFor: granted ? id('B') : null });
  });

  it('§5.4.1: a candidate that lacks a committed entry gets no majority', () => {
    const result = (rules?: Rules): string[] => {
      const cluster = led(clusterOf('ABC', { rules }));
      cluster.isLost = cutOff('C');
      const request = cluster.request('A', command(1));
      cluster.settle();
      expect(outcome(cluster, 'A', request)).toBe('ok');
      cluster.isLost = onlyAmong('BC');
      campaignUntilLeader(cluster, 'C');
      return leaders(cluster).filter((name) => name !== 'A');
    };
    expect(result()).toEqual([]);
    expect(result({ ...RULES, isUpToDate: () => true })).toEqual(['C']);
  });

  it('§5.4.1: entries flow only from leader to followers, so a new leader needs none from the others', () => {
    const cluster = withLogs({ A: [2, 2], B: [2, 2, 2], C: [2] }, 2);
    cluster.isLost = onlyAmong('BC');
    campaign(cluster, 'B');
    expect(terms(cluster, 'B')).toEqual([2, 2, 2, 3]);
    expect(terms(cluster, 'C')).toEqual([2, 2, 2, 3]);
  });
});

/**
 * Figure 8, step by step. Servers S1 to S5 of the figure are A to E. The entry at index 1 is the configuration. The
 * first entry of a new leader's term is the figure's entry of that term.
 */
class Figure8 {
  readonly cluster: CoreCluster;

  constructor(rules?: Rules) {
    this.cluster = clusterOf('ABCDE', { rules });
  }

  /** A leads term 2 and replicates its entry on B. */
  a(): this {
    const { cluster } = this;
    cluster.isLost = ({ type, to }) => type === 'appendRequest' && to !== id('B');
    campaign(cluster, 'A');
    return this;
  }

  /** A fails. C, D and E elect E for term 3, which has a different entry at index 2. */
  b(): this {
    const { cluster } = this.a();
    cluster.isLost = (message) => onlyAmong('CDE')(message) || message.type === 'appendRequest';
    campaign(cluster, 'E');
    return this;
  }

  /** E fails. A is elected for term 4 and replicates its entry of term 2 on a majority. */
  c(): this {
    const { cluster } = this.b();
    for (const name of ['A', 'E']) cluster.restart(name);
    cluster.isLost = (message) => {
      if (cutOff('E')(message)) return true;
      if (message.type !== 'appendRequest') return false;
      if (message.to === id('D')) return true;
      const older = message.entries.filter(({ term }) => term < 4);
      const fits = cluster.raft(nameOf(message.to)).log.termAt(message.prevIndex) === message.prevTerm;
      if (!fits || older.length === message.entries.length) return false;
      // The same append, without the entry of term 4.
      cluster.network.unshift({ ...message, entries: older });
      return true;
    };
    campaignUntilLeader(cluster, 'A');
    return this;
  }

  /** A fails. E is elected for term 5 and replicates its entry of term 3 on all other servers. */
  d(): this {
    const { cluster } = this.c();
    cluster.isLost = cutOff('A');
    campaignUntilLeader(cluster, 'E');
    return this;
  }

  /** Instead, A replicates its entry of term 4 on a majority before it fails. */
  e(): this {
    const { cluster } = this.c();
    cluster.isLost = onlyAmong('ABC');
    cluster.tick(3, 'A');
    return this;
  }

  get logs(): Record<string, number[]> {
    return Object.fromEntries(Array.from('ABCDE', (name) => [name, terms(this.cluster, name)]));
  }
}

describe('§5.4.2, Figure 8', () => {
  const COUNTS_REPLICAS: Rules = { ...RULES, mayCommit: (reached, _, commitIndex) => reached > commitIndex };

  it('§5.4.2, Figure 8 (a): the leader of term 2 stores an entry on two of five servers', () => {
    const { cluster, logs } = new Figure8().a();
    expect(cluster.raft('A')).toMatchObject({ role: 'leader', term: 2, commitIndex: 0 });
    expect(logs).toEqual({ A: [2], B: [2], C: [], D: [], E: [] });
  });

  it('§5.4.2, Figure 8 (b): the leader of term 3 has a different entry at the same index', () => {
    const { cluster, logs } = new Figure8().b();
    expect(cluster.raft('E')).toMatchObject({ role: 'leader', term: 3, commitIndex: 0 });
    expect(['C', 'D', 'E'].map((name) => cluster.raft(name).votedFor)).toEqual(Array(3).fill(id('E')));
    expect(logs).toEqual({ A: [2], B: [2], C: [], D: [], E: [3] });
  });

  it('§5.4.2, Figure 8 (c): an entry of an older term is not committed, even though a majority stores it', () => {
    const { cluster, logs } = new Figure8().c();
    expect(cluster.raft('A')).toMatchObject({ role: 'leader', term: 4 });
    expect(logs).toEqual({ A: [2, 4], B: [2], C: [2], D: [], E: [3] });
    const progress = cluster.raft('A').leadership?.progress;
    expect(['B', 'C'].map((name) => progress?.get(id(name))?.matchIndex)).toEqual([2, 2]);
    expect([cluster.raft('A').commitIndex, cluster.node('A').applied]).toEqual([0, []]);
    expect(new Figure8(COUNTS_REPLICAS).c().cluster.raft('A').commitIndex).toBe(2);
  });

  it('§5.4.2, Figure 8 (d): a leader that never had the entry of the older term may still replace it', () => {
    const { cluster, logs } = new Figure8().d();
    expect(cluster.raft('E')).toMatchObject({ role: 'leader', term: 5 });
    expect(logs).toEqual({ A: [2, 4], B: [3, 5], C: [3, 5], D: [3, 5], E: [3, 5] });
    expect(appliedAt(cluster, 2)).toEqual([3]);
    // If replicas are counted, A has applied one entry there, and the others another one.
    const unsafe = new Figure8(COUNTS_REPLICAS).d();
    expect(appliedAt(unsafe.cluster, 2)).toEqual([2, 3]);
    expect(unsafe.cluster.raft('E').role).toBe('leader');
    expect(unsafe.logs['E']).toEqual([3, 5]);
  });

  it('§5.4.2, Figure 8 (e): an entry of the leader’s own term on a majority commits both, and E can no longer win', () => {
    const { cluster, logs } = new Figure8().e();
    expect(logs).toEqual({ A: [2, 4], B: [2, 4], C: [2, 4], D: [], E: [3] });
    expect(cluster.raft('A').commitIndex).toBe(3);
    cluster.isLost = cutOff('A');
    campaignUntilLeader(cluster, 'E');
    expect(cluster.raft('E').role).toBe('candidate');
    campaignUntilLeader(cluster, 'C');
    expect(cluster.raft('C').role).toBe('leader');
    expect([appliedAt(cluster, 2), appliedAt(cluster, 3)]).toEqual([[2], [4]]);
  });
});

describe('§5.4.3 the safety argument', () => {
  it('§5.4.3: Leader Completeness: every later leader has every committed entry', () => {
    const cluster = clusterOf('ABCDE');
    const majorities = ['ABC', 'CDE', 'EAB', 'BCD', 'DEA', 'ACE', 'BDE'];
    const committed: string[] = [];
    for (const [round, majority] of majorities.entries()) {
      cluster.isLost = onlyAmong(majority);
      // Leaders of older terms learn the newer one. Any server that can win wins, and one of a majority always can.
      cluster.tick(3, ...Array.from(majority));
      for (const name of majority) {
        campaignUntilLeader(cluster, name);
        if (cluster.raft(name).role === 'leader') break;
      }
      const [leader] = leaders(cluster).filter((name) => majority.includes(name));
      if (leader === undefined) throw new Error(`nobody leads ${majority}`);
      const log = logIn(cluster, leader).map((entry) => JSON.stringify(entry));
      expect(log).toEqual(expect.arrayContaining(committed));
      const request = cluster.request(leader, command(round));
      cluster.settle();
      const result = cluster.node(leader).replies.get(request);
      if (result?.outcome !== 'ok') throw new Error('it is committed');
      committed.push(JSON.stringify(cluster.raft(leader).log.at(result.index)));
    }
    expect(committed).toHaveLength(7);
  });

  it('§5.4.3: State Machine Safety: no two servers apply different entries at one index', () => {
    const appliedThere = (rules?: Rules): number[] => {
      const cluster = led(clusterOf('ABC', { rules }));
      // A and B store the entry, but only A learns that it is committed.
      cluster.isLost = (message) =>
        cutOff('C')(message) || (message.type === 'appendRequest' && message.commitIndex === 3);
      cluster.request('A', command(1));
      cluster.settle();
      expect(appliedAt(cluster, 3)).toEqual([2]);
      cluster.isLost = cutOff('A');
      campaignUntilLeader(cluster, 'C');
      if (cluster.raft('C').role !== 'leader') campaignUntilLeader(cluster, 'B');
      return appliedAt(cluster, 3);
    };
    expect(appliedThere()).toEqual([2]);
    expect(appliedThere({ ...RULES, isUpToDate: () => true })).toEqual([2, 3]);
  });

  it('§5.4.3: a follower removes no committed entry, whatever a message demands', () => {
    const cluster = led(clusterOf('ABC'));
    cluster.request('A', command(1));
    cluster.settle();
    cluster.tick(2, 'A');
    const before = logIn(cluster, 'B');
    receive(cluster, appendRequest('CB', 9, [2, 2], [entryOf(3, 9)], 3));
    expect(logIn(cluster, 'B')).toEqual(before);
    expect(ofType(taken(cluster), 'appendResponse')).toEqual([]);
  });

  it('§5.4.3: a candidate that lacked a committed entry may win once it has caught up', () => {
    const cluster = led(clusterOf('ABC'));
    cluster.isLost = cutOff('C');
    cluster.request('A', command(1));
    cluster.settle();
    cluster.heal();
    cluster.tick(4, 'A');
    cluster.isLost = cutOff('A');
    campaignUntilLeader(cluster, 'C');
    expect(cluster.raft('C').role).toBe('leader');
    expect(cluster.raft('C').log.at(3).term).toBe(2);
  });
});

describe('§5.5 followers and candidates that crash', () => {
  it('§5.5: requests to a crashed server are repeated until it is back', () => {
    const cluster = led(clusterOf('ABC'));
    cluster.isLost = cutOff('C');
    for (let value = 0; value < 9; value += 1) cluster.request('A', command(value));
    cluster.settle();
    cluster.tick(40, 'A', 'B');
    cluster.restart('C');
    cluster.heal();
    cluster.tick(5, 'A', 'B');
    expect(cluster.node('C').applied).toEqual(cluster.node('A').applied);
  });

  it('§5.5: a server that crashed between its write and its response gets the same append again', () => {
    const cluster = led(clusterOf('ABC'));
    cluster.isLost = ({ type, from }) => type === 'appendResponse' && from === id('C');
    cluster.request('A', command(1));
    cluster.settle();
    cluster.restart('C');
    cluster.heal();
    cluster.tick(4, 'A');
    expect(logIn(cluster, 'C')).toEqual(logIn(cluster, 'A'));
    expect(cluster.raft('A').leadership?.progress.get(id('C'))?.matchIndex).toBe(3);
  });

  it('§5.5: a server that crashed before its write loses only what it never acknowledged', () => {
    const cluster = led(clusterOf('ABC'));
    cluster.autoPersist = false;
    cluster.request('A', command(1));
    cluster.settle();
    expect(cluster.raft('C').log.lastIndex).toBe(3);
    cluster.restart('C');
    expect(cluster.raft('C').log.lastIndex).toBe(2);
    cluster.autoPersist = true;
    cluster.tick(4, 'A');
    expect(logIn(cluster, 'C')).toEqual(logIn(cluster, 'A'));
  });

  it('§5.5: a message that arrives twice does no harm', () => {
    const cluster = clusterOf('ABC');
    cluster.isLost = (message) => {
      // Each message is delivered twice.
      receive(cluster, message);
      return false;
    };
    cluster.elect('A');
    const request = cluster.request('A', command(1));
    cluster.tick(10, 'A');
    expect(outcome(cluster, 'A', request)).toBe('ok');
    for (const name of 'ABC') {
      expect(terms(cluster, name)).toEqual([2, 2]);
      expect(cluster.node(name).applied.map(({ index }) => index)).toEqual([1, 2, 3]);
    }
  });
});

describe('§5.6 timing and availability', () => {
  it('§5.6: safety does not depend on time: late messages only delay progress', () => {
    const cluster = led(clusterOf('ABC'));
    const request = cluster.request('A', command(1));
    const late = taken(cluster);
    // A server that is silent for that long is deposed meanwhile. Its messages arrive after that.
    for (let ticks = 0; ticks < 30; ticks += 1) cluster.input('A', { type: 'tick' });
    cluster.network = [];
    cluster.isLost = cutOff('A');
    campaignUntilLeader(cluster, 'B');
    cluster.heal();
    for (const message of late) receive(cluster, message);
    cluster.tick(10, 'B');
    expect(leaders(cluster)).toEqual(['B']);
    expect(appliedAt(cluster, 3)).toEqual([3]);
    expect(cluster.node('A').replies.get(request)).toMatchObject({
      outcome: 'failed',
      code: 'lost-leadership',
    });
  });

  it('§5.6: if messages are slower than the election timeout, the cluster has no lasting leader', () => {
    const cluster = clusterOf('ABC', { rules: { ...RULES, asksBeforeCampaign: () => false } });
    let delayed = cluster.network;
    const led = new Set<string>();
    for (let round = 0; round < 30; round += 1) {
      for (let ticks = 0; ticks < 25; ticks += 1) {
        for (const name of 'ABC') {
          cluster.input(name, { type: 'tick' });
          while (cluster.node(name).writes.length > 0) cluster.persistOne(name);
        }
      }
      for (const message of delayed) receive(cluster, message);
      delayed = taken(cluster);
      for (const name of leaders(cluster)) led.add(name);
    }
    expect([...led]).toEqual([]);
  });
});
