import { beforeEach, describe, expect, it } from 'vitest';
import type { RaftOptions } from '../../../../src/core/raft/interface.ts';
import { joinRejection } from '../../../../src/core/raft/membership.ts';
import type { RaftMessage } from '../../../../src/core/raft/message.ts';
import { becomeFollower, configurationInForce } from '../../../../src/core/raft/state.ts';
import { command, configuration, CoreCluster, id, logOf, nameOf } from '../../../support/core-cluster.ts';

const LIMITS: Partial<RaftOptions> = { maxMembers: 3, maxChildren: 1, electionTimeoutTicks: [10, 20] };

let cluster: CoreCluster;

/** A cluster that is full with A, B and C. A leads. */
beforeEach(() => {
  cluster = new CoreCluster();
  const stored = {
    hardState: { term: 1, votedFor: null, commitIndex: 0 },
    entries: logOf(configuration('ABC')),
  };
  for (const name of 'ABC') cluster.add(name, stored, LIMITS);
  cluster.elect('A');
});

/** The nodes are linked, and the others have greeted. */
function link(name: string, others: string): void {
  const told = Array.from(others, (other) => {
    return { type: 'level' as const, member: id(other), level: 2 };
  });
  cluster.input(name, ...told, { type: 'links', linked: Array.from(others, id) });
  cluster.settle();
}

function join(name: string, others: string): void {
  cluster.add(name, {}, LIMITS);
  link(name, others);
}

const parentOf = (name: string): string | null => {
  const { parent } = cluster.raft(name).observers;
  return parent === null ? null : nameOf(parent.id);
};

describe('a server beyond the member limit (an observer)', () => {
  it('gets committed entries from the first server with spare capacity', () => {
    join('X', 'B');
    expect(parentOf('X')).toBe('B');
    cluster.request('A', command(7));
    cluster.tick(12);
    const { log, commitIndex } = cluster.raft('X');
    expect([log.lastIndex, commitIndex]).toEqual([3, 3]);
    expect(cluster.node('X').applied).toEqual(cluster.node('A').applied);
    expect(configurationInForce(cluster.raft('A')).configuration.members).toHaveLength(3);
  });

  it('never receives an uncommitted entry', () => {
    join('X', 'A');
    cluster.isolate('B', 'C');
    cluster.request('A', command(7));
    cluster.tick(8);
    expect(cluster.raft('A').log.lastIndex).toBe(3);
    expect(cluster.raft('X').log.lastIndex).toBe(2);
  });

  it('does not adopt its parent’s term if that term has no leader', () => {
    join('X', 'B');
    const { term } = cluster.raft('X');
    cluster.isolate('A', 'C');
    becomeFollower(cluster.raft('B'), term + 1, null);
    cluster.tick(40);
    expect([parentOf('X'), cluster.raft('X').term]).toEqual(['B', term]);
  });

  it('gets a snapshot in place of compacted entries, in chunks', () => {
    for (let value = 1; value <= 9; value += 1) cluster.request('A', command(value));
    cluster.tick(4);
    for (const name of 'ABC') cluster.input(name, { type: 'compact' });
    cluster.settle();
    cluster.add('X', {}, { ...LIMITS, maxAppendBytes: 4 });
    for (const name of 'ABC') Object.assign(cluster.raft(name).options, { maxAppendBytes: 4 });
    link('X', 'C');
    cluster.tick(30);
    expect(cluster.node('X').restored).toEqual(cluster.raft('C').snapshot);
    expect(cluster.raft('X').commitIndex).toBe(cluster.raft('A').commitIndex);
  });

  it('follows another observer if no member has spare capacity', () => {
    for (const [name, parent] of ['XA', 'YB', 'ZC']) join(name ?? '', parent ?? '');
    join('V', 'ABCX');
    expect(parentOf('V')).toBe('X');
    cluster.request('A', command(7));
    cluster.tick(24);
    expect(cluster.raft('V').commitIndex).toBe(3);
    expect(cluster.raft('V').observers.parent?.route).toEqual({ leader: id('A'), ancestors: [id('X')] });
  });

  it('looks for another parent if its parent stops responding', () => {
    join('X', 'BC');
    expect(parentOf('X')).toBe('B');
    cluster.isolate('B');
    cluster.tick(30);
    expect(parentOf('X')).toBe('C');
  });

  it('never follows a server that follows it', () => {
    join('X', 'A');
    join('Y', 'X');
    expect(parentOf('Y')).toBe('X');
    cluster.isolate('A', 'B', 'C');
    link('X', 'Y');
    cluster.tick(100);
    expect([parentOf('X'), parentOf('Y')]).toEqual([null, null]);
  });

  it('becomes a member once a slot is free', () => {
    join('X', 'AB');
    const change = { kind: 'change', changes: [{ kind: 'remove', id: id('C') }] } as const;
    cluster.request('A', change);
    cluster.tick(30);
    const { members } = configurationInForce(cluster.raft('A')).configuration;
    expect(members.map((member) => nameOf(member.id))).toEqual(['A', 'B', 'X']);
    expect([parentOf('X'), cluster.raft('X').leader]).toEqual([null, id('A')]);
    cluster.tick(20);
    join('Y', 'AB'); // where X was, there is room for another one
    expect(parentOf('Y')).toBe('A');
    join('Z', 'AB');
    expect(parentOf('Z')).toBe('B');
  });

  it('replaces a learner that leaves', () => {
    cluster = new CoreCluster();
    const clusterVersion = { index: 2, term: 1, payload: { kind: 'level', level: 2 } } as const;
    const entries = [...logOf(configuration('AB', 'C')), clusterVersion];
    for (const name of 'ABC') cluster.add(name, { entries }, { ...LIMITS, targetVoters: 2, level: 2 });
    cluster.elect('A');
    link('B', 'A');
    cluster.add('X', {}, { ...LIMITS, level: 2 });
    link('X', 'B'); // it has not told the leader what it reads
    cluster.tick(30);
    expect(parentOf('X')).toBe('B');
    cluster.isolate('C');
    cluster.tick(100);
    const { members } = configurationInForce(cluster.raft('X')).configuration;
    expect(members.map((member) => nameOf(member.id))).toEqual(['A', 'B', 'X']);
  });

  it('does not ask a server for entries until that has greeted', () => {
    const seen: RaftMessage[] = [];
    cluster.isLost = (message) => seen.push(message) < 0;
    cluster.add('X', {}, LIMITS);
    cluster.input('X', { type: 'links', linked: [id('A'), id('B')] });
    cluster.tick(12);
    expect(seen.some((message) => message.type === 'joinRequest' && message.from === id('X'))).toBe(true);
    for (const message of seen) expect(message).not.toHaveProperty('after');
    expect(parentOf('X')).toBeNull();
    expect(joinRejection(cluster.raft('X'))).toContain('3 members, which is the most');
  });

  it('does not keep requesting the same entries if responses are duplicated', () => {
    join('X', 'A');
    let count = 0;
    cluster.isLost = (message) => {
      if (message.from !== id('X')) return false;
      count += 1;
      if (count < 1000) cluster.network.push({ ...message });
      return false;
    };
    cluster.request('A', command(7));
    cluster.tick(12);
    expect(cluster.raft('X').commitIndex).toBe(3);
  });
});
