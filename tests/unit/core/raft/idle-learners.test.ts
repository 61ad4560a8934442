import { beforeEach, expect, it } from 'vitest';
import { CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import type { RaftMessage } from '../../../../src/core/raft/message.ts';
import { command, configuration, CoreCluster, id, logOf, nameOf } from '../../../support/core-cluster.ts';

const VOTERS = 'ABC';
const HALF_A_SECOND = 10;

let cluster: CoreCluster;
let sent: RaftMessage[];

/** Opens a cluster whose learners have everything, and whose leader A has had nothing to do for a while. */
function open(learners: string): void {
  cluster = new CoreCluster();
  const entries = logOf(configuration(VOTERS, learners));
  for (const name of VOTERS + learners)
    cluster.add(
      name,
      { hardState: { term: 1, votedFor: null, commitIndex: 0 }, entries },
      { retainedEntries: 100 },
    );
  cluster.elect('A');
  cluster.tick(20);
  sent = [];
  cluster.isLost = (message) => sent.push(message) === 0;
}

/** Who was sent entries, in the order of the names, once for each message. */
function supplied(): string {
  const messages = sent.splice(0);
  const names = messages.flatMap((message) =>
    message.type === 'appendRequest' && message.entries.length > 0 ? [nameOf(message.to)] : [],
  );
  return names.sort().join('');
}

function write(name = 'A'): void {
  cluster.request(name, command(1));
  cluster.settle();
}

beforeEach(() => open('DEFGH'));

it('the first write after a pause reaches all learners at once; later ones are batched and staggered', () => {
  write();
  expect(supplied()).toBe('BCDEFGH');
  cluster.tick();
  expect(cluster.raft('H').commitIndex).toBe(cluster.raft('A').commitIndex);
  const learners: string[] = [];
  for (let tick = 0; tick < HALF_A_SECOND; tick += 1) {
    write();
    cluster.tick();
    const names = supplied();
    expect(names.slice(0, 2)).toBe('BC');
    // The next one's turn may come with the tick.
    expect(names.length).toBeLessThanOrEqual(4);
    for (const name of names.slice(2)) learners.push(name);
  }
  expect([...new Set(learners)].sort().join('')).toBe('DEFGH');
  expect(learners.length).toBeLessThanOrEqual(6);
  cluster.tick(HALF_A_SECOND);
  expect(supplied()).toMatch(/^D?E?F?G?H?$/);
  cluster.tick(2);
  expect(cluster.raft('H').commitIndex).toBe(cluster.raft('A').log.lastIndex);
});

it('learners in a large group get fewer heartbeats without losing their leader', () => {
  const { options } = cluster.raft('A');
  const called = (): string[] =>
    sent.splice(0).flatMap(({ type, to }) => (type === 'heartbeat' ? [nameOf(to)] : []));
  cluster.tick(60);
  const before = called();
  for (const name of 'DEFGH') cluster.input('A', { type: 'level', member: id(name), level: CLUSTER_VERSION });
  cluster.tick(60);
  const after = called();
  const count = (names: string[], name: string): number => names.filter((one) => one === name).length;
  expect(count(after, 'B')).toBe(count(before, 'B'));
  for (const name of 'DEFGH') {
    // Release 0.0.1 takes a silent leader for gone earlier, and so gets as many as a voter.
    expect(count(before, name)).toBe(count(before, 'B'));
    expect(count(after, name)).toBeLessThanOrEqual(Math.ceil(count(before, 'B') / 3));
    expect(cluster.raft(name).leader).toBe(id('A'));
  }
  // One heartbeat is lost.
  cluster.isLost = ({ type, to }) => type === 'heartbeat' && to === id('D');
  cluster.tick(options.electionTimeoutTicks[1]);
  expect(cluster.raft('D').leader).toBe(id('A'));
  cluster.tick(options.electionTimeoutTicks[1]);
  expect(cluster.raft('D').leader).toBeNull();
});

it('learners in a small group get every write immediately', () => {
  open('DE');
  write();
  write();
  expect(supplied()).toBe('BBCCDDEE');
});

it('a learner whose clients write or read gets every write at once', () => {
  write();
  supplied();
  write('D');
  expect(supplied()).toBe('BCD');
  cluster.input('E', { type: 'request', request: 1000, operation: { kind: 'read' } });
  cluster.settle();
  expect(cluster.node('E').replies.get(1000)).toMatchObject({ outcome: 'ok' });
  supplied();
  write();
  expect(supplied()).toBe('BCDE');
});

it('frequent reads cause no extra heartbeats to idle learners', () => {
  for (let reads = 0; reads < 10; reads += 1) {
    cluster.request('A', { kind: 'read' });
    cluster.settle();
  }
  const called = sent.filter(({ type }) => type === 'heartbeat').map(({ to }) => nameOf(to));
  expect(called.filter((name) => name === 'B')).toHaveLength(10);
  expect(called.filter((name) => name === 'D').length).toBeLessThanOrEqual(1);
});

it('only a few new members receive the log at a time', () => {
  open('');
  const newcomers = ['I', 'J', 'K', 'L', 'M'];
  const arrivals = new Set(newcomers.map(id));
  // The newcomers get nothing yet.
  cluster.isLost = ({ to, type }) => arrivals.has(to) && type !== 'joinRequest';
  for (const name of newcomers) {
    cluster.add(name);
    cluster.input(name, { type: 'links', linked: [id('A')] });
    cluster.settle();
  }
  const members = (): number => cluster.raft('A').configurations.at(-1)?.configuration.members.length ?? 0;
  cluster.tick(20);
  expect(members()).toBe(VOTERS.length + 3);
  cluster.heal();
  cluster.tick(20);
  expect(members()).toBe(VOTERS.length + newcomers.length);
});

it('unreachable members do not delay new members', () => {
  cluster = new CoreCluster();
  const entries = logOf(configuration('A', 'DEFGH'));
  cluster.add('A', { hardState: { term: 1, votedFor: null, commitIndex: 0 }, entries });
  cluster.add('I');
  cluster.elect('A');
  cluster.tick();
  cluster.input('I', { type: 'links', linked: [id('A')] });
  cluster.settle();
  expect(cluster.raft('I').configurations.at(-1)?.configuration.members).toHaveLength(7);
});
