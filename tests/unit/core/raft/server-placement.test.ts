import { describe, expect, it } from 'vitest';
import type { RaftOptions } from '../../../../src/core/raft/interface.ts';
import { joinRejection } from '../../../../src/core/raft/membership.ts';
import type { ConfigurationChange } from '../../../../src/core/raft/message.ts';
import { uneventfulTicks } from '../../../../src/core/raft/idle.ts';
import { configurationInForce } from '../../../../src/core/raft/state.ts';
import { command, configuration, CoreCluster, id, logOf } from '../../../support/core-cluster.ts';

/** The members of the configuration that `name` knows: voters, then learners in parentheses. */
function membersAt(cluster: CoreCluster, name: string): string {
  const { members } = configurationInForce(cluster.raft(name)).configuration;
  const names = (wanted: string): string =>
    members.flatMap((member) => (member.kind === wanted ? [member.name] : [])).join('');
  return `${names('voter')}(${names('learner')})`;
}

function clusterOf(
  voters: string,
  learners = '',
  overrides: Partial<RaftOptions> = {},
  leader = 'A',
): CoreCluster {
  const cluster = new CoreCluster();
  const entries = logOf(configuration(voters, learners));
  const hardState = { term: 1, votedFor: null, commitIndex: 0 };
  for (const name of voters + learners) cluster.add(name, { hardState, entries }, overrides);
  cluster.elect(leader);
  return cluster;
}

/** A tab that is closed for good: nothing it has stored comes back. */
function lose(cluster: CoreCluster, ...names: string[]): void {
  for (const name of names) cluster.nodes.delete(name);
}

function joinAs(cluster: CoreCluster, name: string, overrides: Partial<RaftOptions> = {}): void {
  const linked = [...cluster.nodes.keys()].map(id);
  cluster.add(name, {}, overrides);
  cluster.input(name, { type: 'links', linked });
  cluster.tick(20);
}

function writes(cluster: CoreCluster, name: string): boolean {
  const request = cluster.request(name, command(1));
  cluster.tick(20);
  return cluster.node(name).replies.get(request)?.outcome === 'ok';
}

function change(cluster: CoreCluster, kind: ConfigurationChange['kind'], name: string): unknown {
  const request = cluster.request('A', { kind: 'change', changes: [{ kind, id: id(name) }] });
  cluster.settle();
  return cluster.node('A').replies.get(request);
}

describe('an odd number of voters', () => {
  it('a second member that leaves permanently does not cost the cluster its majority', () => {
    const cluster = clusterOf('A');
    joinAs(cluster, 'X');
    expect(membersAt(cluster, 'A')).toBe('A(B)');
    lose(cluster, 'X');
    cluster.tick(100);
    expect(writes(cluster, 'A')).toBe(true);
  });

  it('a second and a third member become voters together', () => {
    const cluster = clusterOf('A');
    joinAs(cluster, 'X');
    const before = configurationInForce(cluster.raft('A')).index;
    joinAs(cluster, 'Y');
    expect(membersAt(cluster, 'A')).toBe('ABC()');
    const seen = cluster.raft('A').configurations.filter(({ index }) => index > before);
    const voters = seen.map(({ configuration: { members, outgoing } }) => [
      members.filter(({ kind }) => kind === 'voter').length,
      outgoing !== null,
    ]);
    expect(voters).toEqual([
      [1, false],
      [3, true],
      [3, false],
    ]);
  });

  it('the cluster grows to three voters before it grows to five', () => {
    const cluster = clusterOf('A', 'BCD', { targetVoters: 5 });
    cluster.tick(30);
    expect(membersAt(cluster, 'A')).toBe('ABC(D)');
    joinAs(cluster, 'X', { targetVoters: 5 });
    expect(membersAt(cluster, 'A')).toBe('ABCDE()');
  });

  it('an explicitly configured even number of voters is respected', () => {
    expect(membersAt(ticked(clusterOf('A', 'B', { targetVoters: 2 }), 30), 'A')).toBe('AB()');
    expect(membersAt(ticked(clusterOf('A', 'BCD', { targetVoters: 4 }), 30), 'A')).toBe('ABCD()');
  });

  it.each(['A', 'B'])('with two voters from an earlier release, the leader %s keeps its vote', (leader) => {
    const cluster = clusterOf('AB', '', {}, leader);
    const other = leader === 'A' ? 'B' : 'A';
    cluster.tick(30);
    expect(membersAt(cluster, leader)).toBe(`${leader}(${other})`);
    lose(cluster, other);
    expect(writes(cluster, leader)).toBe(true);
  });

  it('an available learner is promoted if the number of voters is even', () => {
    expect(membersAt(ticked(clusterOf('AB', 'C'), 30), 'A')).toBe('ABC()');
  });

  it('a removal that leaves two voters makes one of them a learner', () => {
    const cluster = clusterOf('ABC');
    expect(change(cluster, 'remove', 'B')).toMatchObject({ outcome: 'ok' });
    cluster.tick(30);
    expect(membersAt(cluster, 'A')).toBe('A(C)');
  });

  it('with an even number of voters, an unreachable voter is demoted first', () => {
    const cluster = clusterOf('ABCD', '', { targetVoters: 5 });
    lose(cluster, 'B');
    cluster.tick(30);
    expect(membersAt(cluster, 'A')).toBe('ACD(B)');
  });

  it('a new leader changes the configuration no more than once', () => {
    const cluster = clusterOf('AB');
    cluster.tick(30);
    const { lastIndex } = cluster.raft('A').log;
    cluster.tick(500);
    expect(cluster.raft('A').log.lastIndex).toBe(lastIndex);
  });

  it('a leader keeps a manually promoted second voter, but the next leader does not', () => {
    const cluster = clusterOf('A', 'B');
    cluster.tick(10);
    expect(change(cluster, 'promote', 'B')).toMatchObject({ outcome: 'ok' });
    cluster.tick(100);
    expect(membersAt(cluster, 'A')).toBe('AB()');
    cluster.elect('B');
    cluster.tick(30);
    expect(membersAt(cluster, 'B')).toBe('B(A)');
  });

  it('transferring leadership to a second member makes it the only voter', () => {
    const cluster = clusterOf('A', 'B');
    cluster.tick(10);
    const request = cluster.request('A', { kind: 'transfer', to: id('B') });
    cluster.tick(5);
    expect(cluster.node('A').replies.get(request)).toMatchObject({ outcome: 'ok' });
    expect(cluster.raft('B').role).toBe('leader');
    cluster.tick(30);
    expect(membersAt(cluster, 'B')).toBe('B(A)');
  });

  it('a second member that fails to take over leadership is demoted again', () => {
    const cluster = clusterOf('A', 'B');
    cluster.tick(30);
    cluster.isLost = ({ type }) => type === 'timeoutNow';
    const request = cluster.request('A', { kind: 'transfer', to: id('B') });
    cluster.tick(30);
    expect(cluster.node('A').replies.get(request)).toMatchObject({ code: 'transfer-failed' });
    expect(membersAt(cluster, 'A')).toBe('A(B)');
  });

  it('the only voter can be removed, and a learner is promoted to replace it', () => {
    const cluster = clusterOf('A', 'B');
    cluster.tick(10);
    expect(change(cluster, 'remove', 'A')).toMatchObject({ outcome: 'ok' });
    cluster.tick(50);
    expect(membersAt(cluster, 'B')).toBe('B()');
    expect(cluster.raft('A').membership.isRemoved).toBe(true);
    expect(writes(cluster, 'B')).toBe(true);
  });

  it('a learner discards an entry that the only voter lost in a restart', () => {
    const cluster = clusterOf('A', 'B');
    cluster.tick(10);
    cluster.autoPersist = false;
    const request = cluster.request('A', command(1));
    cluster.settle();
    cluster.persistOne('B');
    const lost = cluster.raft('A').log.lastIndex;
    expect(cluster.node('B').disk.entries.at(-1)?.index).toBe(lost);
    expect(cluster.node('A').replies.has(request)).toBe(false);
    cluster.restart('A');
    cluster.autoPersist = true;
    cluster.tick(10);
    expect(writes(cluster, 'A')).toBe(true);
    expect(cluster.node('B').disk.entries).toEqual(cluster.node('A').disk.entries);
  });

  it('a learner can be promoted on request even at the target number of voters', () => {
    const cluster = clusterOf('ABC', 'D');
    cluster.tick(10);
    expect(change(cluster, 'promote', 'D')).toMatchObject({ outcome: 'ok' });
    cluster.tick(100);
    expect(membersAt(cluster, 'A')).toBe('ABCD()');
  });
});

describe('an unreachable learner', () => {
  const AWAY: Partial<RaftOptions> = { removeLearnerTicks: 100 };

  it('is removed after the configured timeout, and not before', () => {
    const cluster = clusterOf('ABC', 'DE', AWAY);
    lose(cluster, 'D');
    cluster.tick(95);
    expect(membersAt(cluster, 'A')).toBe('ABC(DE)');
    cluster.tick(15);
    expect(membersAt(cluster, 'A')).toBe('ABC(E)');
  });

  it('learns of its removal when it returns', () => {
    const cluster = clusterOf('ABC', 'D', AWAY);
    cluster.input('D', { type: 'links', linked: [id('A')] });
    cluster.isolate('D');
    cluster.tick(150);
    expect(cluster.raft('D').membership.isRemoved).toBe(false);
    cluster.heal();
    cluster.tick(10);
    expect(cluster.raft('D')).toMatchObject({ membership: { isRemoved: true } });
  });

  it('gets few heartbeats, lets the leader stay idle, and catches up when it reconnects', () => {
    const cluster = clusterOf('ABC', 'D', { electionTimeoutTicks: [20, 40] });
    cluster.isolate('D');
    cluster.tick(60);
    const { effects } = cluster.node('A');
    effects.length = 0;
    cluster.tick(100);
    const beats = effects.flatMap((effect) =>
      effect.type === 'send' && effect.message.type === 'heartbeat' ? [effect.message.to] : [],
    );
    expect(beats.filter((to) => to === id('D'))).toHaveLength(5);
    expect(beats.filter((to) => to === id('B'))).toHaveLength(25);
    cluster.tick(1 + uneventfulTicks(cluster.raft('A')));
    expect(uneventfulTicks(cluster.raft('A'))).toBe(3);
    cluster.request('A', command(1));
    cluster.settle();
    cluster.heal();
    cluster.tick(25);
    expect(cluster.raft('D').commitIndex).toBe(cluster.raft('A').commitIndex);
  });
});

describe('a configuration at the member limit', () => {
  const full = (): CoreCluster => {
    const cluster = clusterOf('A');
    for (let count = 1; count < 100; count += 1) {
      change(cluster, 'add-learner', `x${count}x`);
    }
    return cluster;
  };

  it('replaces the longest-absent learner with a joining node', () => {
    const cluster = full();
    cluster.tick(60);
    joinAs(cluster, 'Y');
    expect(cluster.raft('Y').leader).toBe(id('A'));
    const { members } = configurationInForce(cluster.raft('A')).configuration;
    expect(members).toHaveLength(100);
    expect(members.some((member) => member.id === id('x1x'))).toBe(false);
  });

  it('rejects a joining node with a reason while all members are present, and admits it later', () => {
    const cluster = full();
    cluster.add('Y');
    cluster.input('Y', { type: 'links', linked: [id('A')] });
    cluster.settle();
    expect(joinRejection(cluster.raft('Y'))).toBe(
      'The cluster has 100 members, which is the most that it can have, and none is away.',
    );
    cluster.tick(60);
    expect(cluster.raft('Y').leader).toBe(id('A'));
    expect(joinRejection(cluster.raft('Y'))).toBeNull();
  });
});

function ticked(cluster: CoreCluster, ticks: number): CoreCluster {
  cluster.tick(ticks);
  return cluster;
}
