import { describe, expect, it } from 'vitest';
import { PROFILES } from '../../../../src/core/raft/profiles.ts';
import { RULES } from '../../../../src/core/raft/rules.ts';
import { configurationInForce } from '../../../../src/core/raft/state.ts';
import { command, configuration, CoreCluster, id, logOf } from '../../../support/core-cluster.ts';

/** A leads an app's cluster, and all members have its log. */
function led(voters: string, learners: string, isApp = true): CoreCluster {
  const cluster = new CoreCluster();
  const stored = {
    hardState: { term: 1, votedFor: null, commitIndex: 1 },
    entries: logOf(configuration(voters, learners)),
  };
  for (const name of voters + learners)
    cluster.add(name, stored, { targetVoters: voters.length, ...(isApp ? PROFILES.room : PROFILES.lab) });
  cluster.elect('A');
  cluster.tick(4);
  return cluster;
}

function handOver(cluster: CoreCluster, to: string): void {
  const changes = [
    { kind: 'demote', id: id('A') },
    { kind: 'promote', id: id(to) },
  ] as const;
  cluster.request('A', { kind: 'change', changes });
}

const isJoint = (cluster: CoreCluster) =>
  configurationInForce(cluster.raft('A')).configuration.outgoing !== null;
const leadersOf = (cluster: CoreCluster) =>
  [...cluster.nodes].flatMap(([name, { raft }]) => (raft.role === 'leader' ? name : [])).join('');

describe('the only voter of an app', () => {
  it('sends nothing before its disk has the configuration that takes its vote', () => {
    const cluster = led('A', 'B');
    cluster.autoPersist = false;
    handOver(cluster, 'B');
    cluster.input('A', { type: 'tick' }, { type: 'tick' });
    expect([isJoint(cluster), cluster.network]).toEqual([false, []]);
    cluster.restart('A');
    cluster.autoPersist = true;
    cluster.isolate('A');
    cluster.tick(100);
    expect(leadersOf(cluster)).toBe('A');
  });

  it('acknowledges no write before its disk has that configuration', () => {
    const cluster = led('A', 'B');
    cluster.autoPersist = false;
    const write = cluster.request('A', command(1));
    cluster.settle();
    cluster.persistOne('B');
    cluster.settle();
    handOver(cluster, 'B');
    expect(cluster.node('A').replies.get(write)).toBeUndefined();
    cluster.persistOne('A');
    cluster.persistOne('A');
    expect(cluster.node('A').replies.get(write)).toMatchObject({ outcome: 'ok' });
  });

  it('hands over with one message, and does not lead alone after a restart', () => {
    const cluster = led('A', 'B');
    handOver(cluster, 'B');
    cluster.persistOne('A');
    cluster.deliverOne();
    cluster.isolate('A');
    cluster.restart('A');
    cluster.tick(100);
    expect(leadersOf(cluster)).toBe('B');
  });

  it('finishes the hand-over after a restart, if its message was lost', () => {
    const cluster = led('A', 'B');
    cluster.isolate('A');
    handOver(cluster, 'B');
    cluster.settle();
    cluster.restart('A');
    cluster.tick(100);
    expect(leadersOf(cluster)).toBe('');
    cluster.heal();
    cluster.tick(100);
    expect(leadersOf(cluster)).toBe('B');
  });

  it('of the lab uses a joint configuration', () => {
    const cluster = led('A', 'B', false);
    handOver(cluster, 'B');
    expect(isJoint(cluster)).toBe(true);
  });
});

it('a removed voter of an app asks any linked member, because all voters that it knows may be gone', () => {
  const cluster = led('ABC', 'D');
  cluster.restart('B');
  cluster.network = [];
  cluster.input('B', { type: 'links', linked: [id('D')] });
  expect(cluster.network).toMatchObject([{ type: 'joinRequest', to: id('D'), joiner: id('B') }]);
});

it('a leader of several voters hands over by a joint configuration, and starts the election of the longest log', () => {
  const cluster = led('ABC', 'D');
  cluster.isLost = ({ to }) => to === id('B');
  cluster.request('A', command(1));
  handOver(cluster, 'D');
  expect(isJoint(cluster)).toBe(true);
  cluster.settle();
  expect(leadersOf(cluster)).toBe('C');
});

function demoteCandidate(cluster: CoreCluster): void {
  cluster.autoPersist = false;
  cluster.request('A', { kind: 'change', changes: [{ kind: 'demote', id: id('B') }] });
  cluster.request('B', command(1));
  cluster.settle();
  // B is a candidate by the time that the response to its write tells it that its demotion is committed.
  cluster.input('B', { type: 'campaign' });
  cluster.autoPersist = true;
  cluster.settle();
}

it('a candidate gives up once it knows that its demotion is committed', () => {
  const cluster = led('AB', 'C');
  demoteCandidate(cluster);
  expect(cluster.raft('B').role).toBe('follower');
  cluster.tick(100);
  expect(leadersOf(cluster)).toBe('A');
});

it('a leader without a vote could not move the vote without the sole voter', () => {
  const cluster = led('AB', 'C');
  Object.assign(cluster.raft('B'), { rules: { ...RULES, staysCandidate: () => true } });
  demoteCandidate(cluster);
  expect(leadersOf(cluster)).toBe('B');

  cluster.isolate('A');
  const changes = [
    { kind: 'demote', id: id('A') },
    { kind: 'promote', id: id('C') },
  ] as const;
  cluster.request('B', { kind: 'change', changes });
  cluster.tick(100);
  expect(leadersOf(cluster)).toBe('A');
});

it('a joiner of an app forgets its leader after the longest election timeout', () => {
  const cluster = new CoreCluster();
  cluster.add('B', {}, PROFILES.room);
  const message = {
    type: 'heartbeat',
    from: id('A'),
    to: id('B'),
    term: 1,
    commitIndex: 0,
    readRound: 0,
  } as const;
  cluster.tick(5);
  cluster.input('B', { type: 'message', message });
  cluster.tick(20);
  expect(cluster.raft('B').leader).toBe(id('A'));
  cluster.tick(1);
  expect(cluster.raft('B').leader).toBeNull();
});
