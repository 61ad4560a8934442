import { describe, expect, it } from 'vitest';
import { command, configuration, CoreCluster, id, logOf, nameOf } from '../../../support/core-cluster.ts';
import { firstConfiguration } from '../../../../src/core/raft/configuration.ts';
import { configurationInForce } from '../../../../src/core/raft/state.ts';

const leaders = (cluster: CoreCluster): string[] =>
  [...cluster.nodes].filter(([, node]) => node.raft.role === 'leader').map(([name]) => name);

const members = (cluster: CoreCluster, name: string): string =>
  configurationInForce(cluster.raft(name))
    .configuration.members.map((member) => `${member.name}:${member.kind}`)
    .join(' ');

const memberNames = (cluster: CoreCluster, name: string): string =>
  configurationInForce(cluster.raft(name))
    .configuration.members.map((member) => member.name)
    .join('');

describe('elections', () => {
  it('an election timeout is enough to elect one leader', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.tick(60);
    expect(leaders(cluster)).toHaveLength(1);
    const [leader] = leaders(cluster);
    for (const { raft } of cluster.nodes.values()) expect(nameOf(raft.leader ?? id('?'))).toBe(leader);
  });

  it('keeps the leader as long as its heartbeats arrive', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('B');
    const { term } = cluster.raft('B');
    cluster.tick(500);
    expect(leaders(cluster)).toEqual(['B']);
    expect(cluster.raft('B').term).toBe(term);
  });

  it('an isolated follower does not increase its term, and rejoins without an election', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    const { term } = cluster.raft('A');
    cluster.isolate('C');
    cluster.tick(300);
    expect(cluster.raft('C').term).toBe(term);
    cluster.heal();
    cluster.tick(30);
    expect(leaders(cluster)).toEqual(['A']);
    expect(cluster.raft('C').term).toBe(term);
  });

  it('a sole voter becomes leader within one tick of starting', () => {
    const cluster = CoreCluster.of('A');
    cluster.tick();
    expect(leaders(cluster)).toEqual(['A']);
    expect(cluster.raft('A').commitIndex).toBe(2);
  });

  it('a candidate does not count its own vote before it is durable', () => {
    const cluster = CoreCluster.of('A');
    cluster.autoPersist = false;
    cluster.tick();
    expect(cluster.raft('A').role).toBe('candidate');
    cluster.persistOne('A');
    expect(cluster.raft('A').role).toBe('leader');
  });
});

describe('replication', () => {
  it('commits and applies a command on all three servers', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    const request = cluster.request('A', command(7));
    cluster.settle();
    expect(cluster.node('A').replies.get(request)).toMatchObject({ outcome: 'ok', index: 3, term: 2 });
    cluster.tick(1, 'A');
    for (const { applied } of cluster.nodes.values()) {
      expect(applied.map((entry) => entry.index)).toEqual([1, 2, 3]);
    }
  });

  it('commits nothing while the leader is cut off; the new leader’s entries then replace the old leader’s', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    cluster.isolate('A');
    const lost = cluster.request('A', command(1));
    cluster.settle();
    expect(cluster.raft('A').commitIndex).toBe(2);
    cluster.tick(40);
    const [leader] = leaders(cluster).filter((name) => name !== 'A');
    if (leader === undefined) throw new Error('nobody leads the majority');
    const kept = cluster.request(leader, command(2));
    cluster.settle();
    expect(cluster.node(leader).replies.get(kept)?.outcome).toBe('ok');
    expect(cluster.node('A').replies.has(lost)).toBe(false);
    cluster.heal();
    cluster.tick(10);
    expect(leaders(cluster)).toEqual([leader]);
    expect(cluster.node('A').replies.get(lost)).toMatchObject({ outcome: 'failed', code: 'lost-leadership' });
    const logs = [...cluster.nodes.values()].map(({ disk }) => disk.entries);
    expect(logs[1]).toEqual(logs[0]);
    expect(logs[2]).toEqual(logs[0]);
  });

  it('Figure 7: a new leader repairs every kind of divergent log', () => {
    const terms = {
      L: [1, 1, 4, 4, 5, 5, 6, 6, 6],
      a: [1, 1, 4, 4, 5, 5, 6, 6],
      b: [1, 1],
      c: [1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
      d: [1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
      e: [1, 1, 4, 4, 4, 4],
      f: [1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
    };
    const cluster = new CoreCluster();
    const all = configuration('Labcdef');
    for (const [name, log] of Object.entries(terms)) {
      const entries = logOf(all, ...log);
      cluster.add(name, { hardState: { term: 7, votedFor: null, commitIndex: 0 }, entries });
    }
    cluster.elect('L');
    cluster.tick(10);
    const expected = cluster.node('L').disk.entries;
    expect(expected.map((entry) => entry.term)).toEqual([1, ...terms.L, 8]);
    for (const [name, { disk }] of cluster.nodes) expect(disk.entries, name).toEqual(expected);
  });

  it('recovers from lost appends without waiting for new entries', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    cluster.isLost = (message) => message.type === 'appendRequest' && message.to === id('C');
    for (let value = 0; value < 5; value += 1) cluster.request('A', command(value));
    cluster.settle();
    expect(cluster.raft('C').log.lastIndex).toBe(2);
    cluster.heal();
    cluster.tick(6);
    expect(cluster.raft('C').log.lastIndex).toBe(7);
    expect(cluster.raft('C').commitIndex).toBe(7);
  });

  it('acknowledges entries only when they are durable', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    cluster.autoPersist = false;
    const request = cluster.request('A', command(1));
    cluster.settle();
    expect(cluster.raft('B').log.lastIndex).toBe(3);
    expect(cluster.raft('A').commitIndex).toBe(2);
    cluster.persistOne('B');
    cluster.settle();
    expect(cluster.raft('A').commitIndex).toBe(2);
    cluster.persistOne('C');
    cluster.settle();
    expect(cluster.raft('A').commitIndex).toBe(3);
    expect(cluster.raft('A').disk.durableIndex).toBe(2);
    expect(cluster.node('A').replies.get(request)?.outcome).toBe('ok');
  });

  it('a late disk write does not mark truncated and rewritten entries as durable', () => {
    const cluster = CoreCluster.of('AB');
    cluster.autoPersist = false;
    const raft = cluster.raft('A');
    const from = id('B');
    const append = (term: number, entryTerm: number, prevIndex = 1, prevTerm = 1): void => {
      const payload = { kind: 'noop' as const };
      const entries = [{ index: prevIndex + 1, term: entryTerm, payload }];
      const envelope = { from, to: id('A'), term, prevIndex, prevTerm, commitIndex: 0 };
      cluster.input('A', { type: 'message', message: { type: 'appendRequest', ...envelope, entries } });
    };
    append(2, 2);
    append(3, 3);
    append(4, 2);
    expect(cluster.node('A').writes).toHaveLength(3);
    cluster.persistOne('A');
    expect(raft.disk.durableIndex).toBe(1);
    cluster.persistOne('A');
    expect(raft.disk.durableIndex).toBe(1);
    cluster.persistOne('A');
    expect(raft.disk.durableIndex).toBe(2);
    expect(cluster.node('A').disk.entries.at(-1)?.term).toBe(2);
  });

  it('a restarted server has its durable entries, and learns the rest', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    cluster.request('A', command(1));
    cluster.settle();
    cluster.restart('B');
    cluster.request('A', command(2));
    cluster.tick(5);
    expect(cluster.node('B').applied.map((entry) => entry.index)).toEqual([1, 2, 3, 4]);
  });
});

describe('client operations', () => {
  it('a follower forwards an operation to the leader, and passes on the response', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    const request = cluster.request('C', command(9));
    cluster.settle();
    expect(cluster.node('C').replies.get(request)).toMatchObject({ outcome: 'ok', index: 3 });
  });

  it('an operation waits for a leader, and fails definitively if none is elected', () => {
    const cluster = CoreCluster.of('ABC');
    const request = cluster.request('C', command(9));
    cluster.settle();
    cluster.input('C', { type: 'expire', request });
    expect(cluster.node('C').replies.get(request)).toMatchObject({ outcome: 'failed', code: 'no-leader' });
    const second = cluster.request('C', command(9));
    cluster.elect('A');
    cluster.tick(2);
    expect(cluster.node('C').replies.get(second)?.outcome).toBe('ok');
  });

  it('operations that time out without a leader leave nothing behind', () => {
    const cluster = CoreCluster.of('ABC');
    for (let round = 1; round <= 3; round += 1) {
      const requests = Array.from({ length: 100 }, (_, number) =>
        cluster.request('C', number % 2 === 0 ? command(number) : { kind: 'read' }),
      );
      cluster.settle();
      for (const request of requests.slice(0, 90)) cluster.input('C', { type: 'expire', request });
      const { requests: left } = cluster.raft('C');
      expect(cluster.raft('C').queued.length).toBeLessThanOrEqual(2 * left.size);
      expect(cluster.raft('C').reads.waiting.length).toBeLessThanOrEqual(2 * left.size);
      for (const request of requests.slice(90)) cluster.input('C', { type: 'expire', request });
      expect([cluster.raft('C').queued, cluster.raft('C').reads.waiting]).toEqual([[], []]);
    }
  });

  it('an operation forwarded to a leader that never responds has an unknown outcome', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    cluster.isolate('C');
    const request = cluster.request('C', command(9));
    cluster.settle();
    cluster.input('C', { type: 'expire', request });
    expect(cluster.node('C').replies.get(request)).toMatchObject({ outcome: 'unknown', code: 'timed-out' });
  });

  it('a locally truncated entry is not reported as failed until its index is committed', () => {
    const cluster = CoreCluster.of('ABCDE');
    cluster.elect('A');
    cluster.isLost = ({ from, to }) => from === id('A') && to !== id('B');
    const request = cluster.request('A', command(1));
    cluster.settle();
    // C leads term 3 and reaches A alone, with an entry of its own at the same index.
    cluster.isolate('A', 'B');
    cluster.input('C', { type: 'campaign' });
    cluster.settle();
    expect(leaders(cluster)).toContain('C');
    const envelope = { from: id('C'), to: id('A'), term: 3, commitIndex: 2, prevIndex: 2, prevTerm: 2 };
    const noop = { index: 3, term: 3, payload: { kind: 'noop' as const } };
    cluster.input('A', { type: 'message', message: { type: 'appendRequest', ...envelope, entries: [noop] } });
    expect(cluster.raft('A').log.termAt(3)).toBe(3);
    // B still holds the old entry and could yet be elected by D and E.
    expect(cluster.raft('B').log.termAt(3)).toBe(2);
    expect(cluster.node('A').replies.has(request)).toBe(false);
  });

  it('operations beyond the pending limit are rejected', () => {
    const cluster = CoreCluster.of('ABC');
    for (let count = 0; count < 16; count += 1) cluster.request('A', command(count));
    const request = cluster.request('A', command(16));
    expect(cluster.node('A').replies.get(request)).toMatchObject({ outcome: 'failed', code: 'overloaded' });
  });
});

describe('linearizable reads', () => {
  it('the leader answers after a round of heartbeats', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    const request = cluster.request('A', { kind: 'read' });
    expect(cluster.node('A').replies.has(request)).toBe(false);
    cluster.settle();
    expect(cluster.node('A').replies.get(request)).toMatchObject({ outcome: 'ok', index: 2 });
  });

  it('a follower answers once it has applied everything that was committed when it asked', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    cluster.isLost = (message) => message.type === 'appendRequest' && message.to === id('C');
    cluster.request('A', command(1));
    cluster.settle();
    const request = cluster.request('C', { kind: 'read' });
    cluster.settle();
    expect(cluster.node('C').replies.has(request)).toBe(false);
    cluster.heal();
    cluster.tick(6);
    expect(cluster.node('C').replies.get(request)).toMatchObject({ outcome: 'ok', index: 3 });
  });

  it('a deposed leader that does not know of its successor answers no read', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    cluster.isolate('A');
    cluster.tick(40);
    const request = cluster.request('A', { kind: 'read' });
    cluster.tick(5);
    expect(cluster.node('A').replies.has(request)).toBe(false);
    cluster.heal();
    cluster.tick(10);
    expect(cluster.node('A').replies.get(request)?.outcome).toBe('ok');
  });

  it('a new leader waits for an entry of its own term before it serves reads', () => {
    const cluster = CoreCluster.of('ABC', [2]);
    cluster.isLost = (message) => message.type === 'appendRequest';
    cluster.elect('A');
    const request = cluster.request('A', { kind: 'read' });
    cluster.tick(5);
    expect(cluster.node('A').replies.has(request)).toBe(false);
    cluster.heal();
    cluster.tick(5);
    expect(cluster.node('A').replies.get(request)?.outcome).toBe('ok');
  });

  it('a read that gets lost on its way to the leader is sent again', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    cluster.isLost = (message) => message.type === 'forwardRequest';
    const request = cluster.request('C', { kind: 'read' });
    cluster.settle();
    cluster.heal();
    cluster.tick(12);
    expect(cluster.node('C').replies.get(request)?.outcome).toBe('ok');
  });
});

describe('membership', () => {
  const growing = (): CoreCluster => {
    const cluster = new CoreCluster();
    const first = firstConfiguration(id('A'), ['A', 'B', 'C']);
    cluster.add('A', { hardState: { term: 1, votedFor: null, commitIndex: 0 }, entries: logOf(first) });
    cluster.tick();
    return cluster;
  };
  const join = (cluster: CoreCluster, ...names: string[]): void => {
    for (const name of names) {
      cluster.add(name);
      const linked = [...cluster.nodes.keys()].filter((other) => other !== name).map(id);
      cluster.input(name, { type: 'links', linked });
    }
    cluster.tick(40);
  };

  it('new members become learners, then voters up to the target; the others stay learners', () => {
    const cluster = growing();
    join(cluster, 'X', 'Y');
    expect(members(cluster, 'A')).toBe('A:voter B:voter C:voter');
    join(cluster, 'Z');
    expect(members(cluster, 'A')).toBe('A:voter B:voter C:voter D:learner');
    for (const name of ['X', 'Y', 'Z']) expect(members(cluster, name)).toBe(members(cluster, 'A'));
  });

  it('a new node sends join requests as soon as links open, and only to the linked nodes', () => {
    const cluster = growing();
    cluster.add('B', {}, { joinTicks: 1000 });
    const asked = (...linked: string[]): string[] =>
      cluster
        .input('B', { type: 'links', linked: linked.map(id) })
        .flatMap((effect) => (effect.type === 'send' ? [`${effect.message.type} ${effect.message.to}`] : []));
    expect(asked('X')).toEqual([`joinRequest ${id('X')}`]);
    expect(asked('X', 'A')).toEqual([`joinRequest ${id('A')}`]);
    expect(asked('A')).toEqual([]);
    cluster.settle();
    expect(members(cluster, 'B')).toBe('A:voter B:learner');
    expect(asked('A', 'X')).toEqual([]);
  });

  it('the leader immediately sends a heartbeat to a newly linked member, but not to a non-member', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    cluster.restart('B');
    expect(cluster.raft('B').leader).toBeNull();
    cluster.input('A', { type: 'links', linked: [id('B'), id('X')] });
    expect(cluster.network.map(({ type, to }) => `${type} ${to}`)).toEqual([
      `heartbeat ${id('B')}`,
      `heartbeat ${id('C')}`,
    ]);
    cluster.settle();
    expect(cluster.raft('B').leader).toBe(id('A'));
  });

  it('a follower forwards a new node’s join request to the leader', () => {
    const cluster = growing();
    join(cluster, 'X');
    cluster.add('Y');
    cluster.input('Y', { type: 'links', linked: [id('X')] });
    cluster.tick(20);
    expect(members(cluster, 'Y')).toBe('A:voter B:voter C:voter');
  });

  it('makes no change before the leader has committed an entry of its own term (2015 erratum)', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.isLost = (message) => message.type === 'appendRequest';
    cluster.elect('A');
    const change = { kind: 'remove' as const, id: id('C') };
    const request = cluster.request('A', { kind: 'change', changes: [change] });
    expect(cluster.node('A').replies.get(request)).toMatchObject({ code: 'change-refused' });
  });

  it('makes one configuration change at a time', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    const first = cluster.request('A', { kind: 'change', changes: [{ kind: 'remove', id: id('C') }] });
    const second = cluster.request('A', { kind: 'change', changes: [{ kind: 'remove', id: id('B') }] });
    expect(cluster.node('A').replies.get(second)).toMatchObject({
      outcome: 'failed',
      code: 'change-refused',
    });
    cluster.settle();
    expect(cluster.node('A').replies.get(first)?.outcome).toBe('ok');
  });

  it('a removed leader commits its removal, and then no longer leads', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    const request = cluster.request('B', { kind: 'change', changes: [{ kind: 'remove', id: id('A') }] });
    cluster.settle();
    expect(cluster.node('B').replies.get(request)?.outcome).toBe('ok');
    expect(cluster.raft('A')).toMatchObject({ role: 'follower', membership: { isRemoved: true } });
    cluster.tick(100);
    expect(leaders(cluster)).toHaveLength(1);
    expect(memberNames(cluster, 'B')).toBe('BC');
  });

  it('a removed follower learns of its removal and does not disrupt the cluster', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    cluster.request('A', { kind: 'change', changes: [{ kind: 'remove', id: id('C') }] });
    const { term } = cluster.raft('A');
    cluster.tick(100);
    expect(cluster.raft('C').membership.isRemoved).toBe(true);
    expect(cluster.raft('A')).toMatchObject({ role: 'leader', term });
  });

  it('never promotes an unresponsive learner', () => {
    const cluster = growing();
    join(cluster, 'X', 'Y', 'Z');
    cluster.nodes.delete('Z');
    cluster.tick(30);
    cluster.request('A', { kind: 'change', changes: [{ kind: 'remove', id: id('Y') }] });
    cluster.tick(60);
    expect(members(cluster, 'A')).toBe('A:voter B:learner D:learner');
  });

  it('does not remove the last voter', () => {
    const cluster = growing();
    const request = cluster.request('A', { kind: 'change', changes: [{ kind: 'remove', id: id('A') }] });
    expect(cluster.node('A').replies.get(request)).toMatchObject({
      outcome: 'failed',
      code: 'change-refused',
    });
  });
});

describe('non-members', () => {
  it('answers from a server outside the configuration do not count', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    cluster.isolate('A');
    cluster.request('A', command(1));
    const result = { kind: 'accepted' as const, matchIndex: 3 };
    for (const stranger of ['X', 'Y']) {
      const message = { type: 'appendResponse' as const, from: id(stranger), to: id('A'), term: 2, result };
      const effects = cluster.input('A', { type: 'message', message });
      expect(effects).toEqual([
        {
          type: 'trace',
          event: {
            kind: 'refused',
            what: 'appendResponse',
            from: id(stranger),
            reason: 'it is not a member',
          },
        },
      ]);
    }
    expect(cluster.raft('A').commitIndex).toBe(2);
  });

  it('operations of a server outside the configuration are rejected', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    const operation = { kind: 'command' as const, command: Uint8Array.of(1), repeatable: false };
    const envelope = { from: id('X'), to: id('A'), term: 2 };
    const message = { type: 'forwardRequest' as const, ...envelope, request: 1, attempt: 1, operation };
    cluster.input('A', { type: 'message', message });
    expect(cluster.raft('A').log.lastIndex).toBe(2);
    expect(cluster.network.at(-1)).toMatchObject({
      type: 'forwardResponse',
      to: id('X'),
      result: { outcome: 'failed', code: 'not-a-member' },
    });
  });
});

describe('cases that random schedules have found', () => {
  it('the only voter is elected, however slow its disk is', () => {
    const cluster = CoreCluster.of('A');
    cluster.autoPersist = false;
    for (let ticks = 0; ticks < 100; ticks += 1) cluster.input('A', { type: 'tick' });
    expect(cluster.raft('A')).toMatchObject({ role: 'candidate', term: 2 });
    cluster.persistOne('A');
    expect(cluster.raft('A').role).toBe('leader');
  });

  it('a late response to an earlier attempt does not count as the response to the current one', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('B');
    cluster.isLost = ({ type }) => type === 'forwardResponse' || type === 'appendRequest';
    const request = cluster.request('A', command(1));
    cluster.settle();
    const rejection = { outcome: 'failed' as const, code: 'no-leader' as const, reason: 'not the leader' };
    const late = { type: 'forwardResponse' as const, from: id('B'), to: id('A'), term: 2, request };
    cluster.input('A', { type: 'message', message: { ...late, attempt: 0, result: rejection } });
    cluster.tick(3, 'A');
    cluster.input('A', { type: 'expire', request });
    expect(cluster.node('A').replies.get(request)).toMatchObject({ outcome: 'unknown' });
  });

  it('an operation once forwarded to a leader keeps its unknown outcome, even if it is queued again', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('B');
    cluster.isLost = ({ type }) => type === 'forwardResponse' || type === 'appendRequest';
    const request = cluster.request('A', command(1));
    cluster.settle();
    const rejection = { outcome: 'failed' as const, code: 'no-leader' as const, reason: 'not the leader' };
    const response = { type: 'forwardResponse' as const, from: id('B'), to: id('A'), term: 2, request };
    cluster.input('A', { type: 'message', message: { ...response, attempt: 1, result: rejection } });
    cluster.input('A', { type: 'expire', request });
    expect(cluster.node('A').replies.get(request)).toMatchObject({ outcome: 'unknown' });
  });

  it('a server excluded by an uncommitted configuration can still be elected with its longer log', () => {
    const cluster = CoreCluster.of('AB');
    cluster.elect('B');
    cluster.isLost = () => true;
    cluster.request('B', { kind: 'change', changes: [{ kind: 'remove', id: id('B') }] });
    cluster.settle();
    expect(members(cluster, 'B')).toBe('A:voter');
    cluster.restart('B');
    cluster.heal();
    cluster.tick(100);
    expect(members(cluster, 'A')).toBe('A:voter');
    expect(leaders(cluster)).toEqual(['A']);
    expect(cluster.raft('B').membership.isRemoved).toBe(true);
  });

  it('a new node whose admission was never committed asks again', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    cluster.add('X', {}, { targetVoters: 3 });
    cluster.input('X', { type: 'links', linked: [id('A'), id('B'), id('C')] });
    cluster.isolate('A', 'X');
    cluster.tick(60);
    expect(cluster.raft('X').log.lastIndex).toBe(3);
    expect(cluster.raft('A').commitIndex).toBe(2);
    const [successor = ''] = leaders(cluster).filter((name) => name !== 'A');
    cluster.request(successor, command(1));
    cluster.settle();
    cluster.heal();
    cluster.tick(60);
    expect(members(cluster, 'X')).toBe('A:voter B:voter C:voter D:learner');
    expect(members(cluster, successor)).toBe(members(cluster, 'X'));
  });

  it('a removed learner learns of its removal', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    cluster.add('X');
    cluster.input('X', { type: 'links', linked: [id('A')] });
    cluster.tick(20);
    expect(members(cluster, 'X')).toContain('D:learner');
    cluster.request('A', { kind: 'change', changes: [{ kind: 'remove', id: id('X') }] });
    cluster.tick(60);
    expect(cluster.raft('X').membership.isRemoved).toBe(true);
    expect(members(cluster, 'A')).toBe('A:voter B:voter C:voter');
  });

  it('a removed leader does not return after a restart', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    cluster.request('A', { kind: 'change', changes: [{ kind: 'remove', id: id('A') }] });
    cluster.settle();
    expect(cluster.raft('A').membership.isRemoved).toBe(true);
    cluster.restart('A');
    cluster.input('A', { type: 'links', linked: [id('B'), id('C')] });
    cluster.tick(60);
    expect(cluster.raft('A').membership.isRemoved).toBe(true);
    expect(memberNames(cluster, 'B')).toBe('BC');
  });

  it('messages implying a second leader or conflicting commits are rejected without stopping a server', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    const envelope = { from: id('C'), term: 2, commitIndex: 0 };
    const forged = { ...envelope, type: 'appendRequest' as const, prevIndex: 0, prevTerm: 0 };
    const entry = { index: 1, term: 2, payload: { kind: 'noop' as const } };
    for (const to of ['A', 'B']) {
      const heartbeat = { ...envelope, type: 'heartbeat' as const, to: id(to), readRound: 0 };
      cluster.input(to, { type: 'message', message: heartbeat });
      cluster.input(to, { type: 'message', message: { ...forged, to: id(to), entries: [entry] } });
      const fromLeader = { ...forged, from: id('A'), to: id(to), entries: [entry] };
      cluster.input(to, { type: 'message', message: fromLeader });
    }
    expect(leaders(cluster)).toEqual(['A']);
    const request = cluster.request('B', command(1));
    cluster.settle();
    expect(cluster.node('B').replies.get(request)?.outcome).toBe('ok');
  });

  it('rejects joins beyond the member limit and joins forwarded by a non-member', () => {
    const cluster = CoreCluster.of('ABC');
    cluster.elect('A');
    const ask = (from: string, joiner: string): void => {
      const message = {
        type: 'joinRequest' as const,
        from: id(from),
        to: id('A'),
        term: 0,
        joiner: id(joiner),
        memberAt: 0,
      };
      cluster.input('A', { type: 'message', message });
      cluster.settle();
    };
    ask('X', 'Y');
    expect(members(cluster, 'A')).toBe('A:voter B:voter C:voter');
    for (let count = 0; count < 120; count += 1) {
      ask(`N${count}x`, `N${count}x`);
      if (count % 3 === 2) cluster.tick(100); // only a few newcomers at a time get the log
    }
    expect(configurationInForce(cluster.raft('A')).configuration.members).toHaveLength(100);
  });
});
