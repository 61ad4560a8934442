import { describe, expect, it } from 'vitest';
import { DecodeError } from '../../../../src/core/common/bytes.ts';
import { OFFER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { decodeMessage, encodeMessage } from '../../../../src/core/message-codec.ts';
import { joinReplies, splitReplies } from '../../../../src/core/raft/batch.ts';
import type { RaftOptions } from '../../../../src/core/raft/interface.ts';
import type { LogEntry } from '../../../../src/core/raft/log-entry.ts';
import type { CommandOperation } from '../../../../src/core/raft/message.ts';
import { takesBatches } from '../../../../src/core/raft/requests.ts';
import { RULES } from '../../../../src/core/raft/rules.ts';
import { bytes, configuration, CoreCluster, id, logOf } from '../../../support/core-cluster.ts';

const BATCH: CommandOperation = {
  kind: 'command',
  command: bytes(1),
  repeatable: true,
  more: [bytes(2), bytes(3)],
};
const REQUEST = 100;

/** A leads, and its log ends with entry 3. The reply to a command is the index of its entry. */
function led(overrides: Partial<RaftOptions> = {}, greeters = 'ABC'): CoreCluster {
  const clusterVersion = OFFER_VERSION;
  const cluster = new CoreCluster({
    ...RULES,
    whyUnreadable: ([first]) => (first === 99 ? 'it is 99' : null),
  });
  const entries: LogEntry[] = [
    ...logOf(configuration('ABC')),
    { index: 2, term: 1, payload: { kind: 'level', level: clusterVersion } },
  ];
  const hardState = { term: 1, votedFor: null, commitIndex: 2 };
  for (const name of 'ABC') {
    cluster.add(name, { hardState, entries }, { level: clusterVersion, ...overrides });
    for (const other of greeters)
      cluster.input(name, { type: 'level', member: id(other), level: clusterVersion });
  }
  cluster.elect('A');
  return cluster;
}

function send(cluster: CoreCluster, at: string, operation = BATCH, request = REQUEST): void {
  cluster.input(at, { type: 'request', request, operation, reportsLoss: true });
}

function repliesAt(cluster: CoreCluster, at: string): unknown {
  const result = cluster.node(at).replies.get(REQUEST);
  return result?.outcome === 'ok'
    ? [result.index, splitReplies(result.value, 3).flatMap((each) => [...each])]
    : result;
}

const commandsAt = (cluster: CoreCluster, at: string): number[] =>
  cluster.node(at).applied.flatMap(({ payload }) => (payload.kind === 'command' ? [...payload.command] : []));

const sentBy = (cluster: CoreCluster, name: string, type: string): number =>
  cluster.node(name).effects.filter((effect) => effect.type === 'send' && effect.message.type === type)
    .length;

describe('a batch', () => {
  it.each(['A', 'B'])('submitted at %s gets an entry and a reply for each command', (at) => {
    const cluster = led();
    send(cluster, at);
    cluster.settle();
    expect([commandsAt(cluster, 'A'), repliesAt(cluster, at)]).toEqual([
      [1, 2, 3],
      [6, [4, 5, 6]],
    ]);
    expect([sentBy(cluster, 'B', 'forwardRequest'), sentBy(cluster, 'A', 'forwardResponse')]).toEqual(
      at === 'A' ? [0, 0] : [1, 1],
    );
  });

  it('returns its result only after its last entry is committed', () => {
    const cluster = led({ maxAppendBytes: 1 });
    cluster.isLost = (message) => message.type === 'appendRequest' && message.prevIndex === 5;
    send(cluster, 'A');
    cluster.settle();
    expect([commandsAt(cluster, 'A'), repliesAt(cluster, 'A')]).toEqual([[1, 2], undefined]);
    cluster.heal();
    cluster.tick(4);
    expect([repliesAt(cluster, 'A'), cluster.raft('A').waiters.size]).toEqual([[6, [4, 5, 6]], 0]);
  });

  it('is committed by the forwarding follower after a commit offer', () => {
    const cluster = led();
    cluster.isLost = ({ type }) => type === 'appendResponse';
    send(cluster, 'B');
    cluster.settle();
    expect([commandsAt(cluster, 'A'), repliesAt(cluster, 'B')]).toEqual([[], [6, [4, 5, 6]]]);
  });

  it('is reported as unknown, not failed, if a new leader overwrites its last entries', () => {
    const cluster = led({ maxAppendBytes: 1 });
    cluster.isLost = (message) =>
      message.type === 'appendResponse' || (message.type === 'appendRequest' && message.prevIndex > 3);
    send(cluster, 'A');
    cluster.settle();
    cluster.isolate('A');
    cluster.elect('B');
    cluster.heal();
    cluster.tick(4);
    expect([commandsAt(cluster, 'A'), cluster.node('A').lost, cluster.raft('A').waiters.size]).toEqual([
      [1],
      [REQUEST],
      0,
    ]);
    cluster.input('A', { type: 'expire', request: REQUEST });
    expect(repliesAt(cluster, 'A')).toMatchObject({ outcome: 'unknown' });
  });

  it('is reported as lost, without another command’s reply, if a new leader overwrites its first entry', () => {
    const cluster = led();
    cluster.isolate('A');
    cluster.request('A', { kind: 'command', command: bytes(7), repeatable: false });
    send(cluster, 'A');
    cluster.settle();
    cluster.elect('B');
    send(cluster, 'B');
    cluster.settle();
    cluster.heal();
    cluster.tick(4);
    expect([commandsAt(cluster, 'A'), cluster.node('A').lost, repliesAt(cluster, 'A')]).toEqual([
      [1, 2, 3],
      [REQUEST],
      undefined,
    ]);
    expect(cluster.node('A').replies.get(1)).toMatchObject({ outcome: 'failed', code: 'lost-leadership' });
  });

  it('is not forwarded to a leader that has not greeted', () => {
    const cluster = led({}, 'BC');
    expect(['A', 'B'].map((name) => takesBatches(cluster.raft(name)))).toEqual([true, false]);
    send(cluster, 'B');
    expect([repliesAt(cluster, 'B'), cluster.network]).toMatchObject([
      { outcome: 'failed', code: 'too-large' },
      [],
    ]);
    cluster.input('B', { type: 'level', member: id('A'), level: OFFER_VERSION });
    expect(takesBatches(cluster.raft('B'))).toBe(true);
  });

  it('is not formed at an observer', () => {
    const raft = led().raft('B');
    expect(takesBatches(raft)).toBe(true);
    const route = { leader: id('A'), ancestors: [] };
    raft.observers.parent = {
      id: id('C'),
      route,
      heardAtTick: 0,
      askedAtTick: 0,
      neededIndex: 0,
      askedIndex: 0,
    };
    expect(takesBatches(raft)).toBe(false);
  });

  it('is not formed without a leader or while disk space is low', () => {
    const cluster = led();
    cluster.restart('C');
    cluster.input('B', { type: 'disk', isShort: true });
    expect(['B', 'C'].map((name) => takesBatches(cluster.raft(name)))).toEqual([false, false]);
  });

  it('is rejected as a whole if the leader cannot read its last command', () => {
    const cluster = led();
    send(cluster, 'B', { ...BATCH, more: [bytes(2), bytes(99)] });
    cluster.settle();
    expect([cluster.raft('A').log.lastIndex, repliesAt(cluster, 'B')]).toMatchObject([
      3,
      { outcome: 'unknown', code: 'unreadable' },
    ]);
  });

  it('of one unreadable command gets the same error code if its sender has not greeted', () => {
    const cluster = led({}, 'AC');
    send(cluster, 'B', { kind: 'command', command: bytes(99), repeatable: true });
    cluster.settle();
    expect(repliesAt(cluster, 'B')).toMatchObject({ outcome: 'unknown', code: 'unreadable' });
  });

  it('is rejected as a whole if its commands together exceed the size limit', () => {
    const cluster = led({ maxStateBytes: 100 });
    send(cluster, 'A', { ...BATCH, more: [new Uint8Array(50), new Uint8Array(50)] });
    expect(repliesAt(cluster, 'A')).toMatchObject({ outcome: 'failed', code: 'too-large' });
  });

  it('survives encoding and decoding', () => {
    const ends = { from: id('B'), to: id('A'), term: 1 };
    const message = { type: 'forwardRequest', ...ends, request: 1, attempt: 1, operation: BATCH } as const;
    expect(decodeMessage(encodeMessage(message))).toEqual(message);
  });
});

describe('a request that its client retries', () => {
  it('is reported as lost once, is not sent again, and still gets a late reply', () => {
    const cluster = led();
    send(cluster, 'B');
    const [late] = cluster.network.splice(0);
    cluster.tick(9);
    expect(cluster.node('B').lost).toEqual([]);
    cluster.tick(30);
    expect([cluster.node('B').lost, sentBy(cluster, 'B', 'forwardRequest')]).toEqual([[REQUEST], 1]);
    cluster.network.push(late ?? expect.fail());
    cluster.settle();
    expect(repliesAt(cluster, 'B')).toEqual([6, [4, 5, 6]]);
  });

  it('is not rejected as overloaded while earlier attempts are still pending', () => {
    const cluster = led({ maxPendingRequests: 1 });
    send(cluster, 'B', BATCH, 1);
    send(cluster, 'B');
    cluster.settle();
    expect(repliesAt(cluster, 'B')).toEqual([9, [7, 8, 9]]);
  });
});

describe('batch replies', () => {
  const same = bytes(7);

  it('are encoded once for each run of identical replies', () => {
    const replies = [same, bytes(7), bytes(7, 2), same];
    expect([...joinReplies(replies)]).toEqual([2, 1, 7, 1, 2, 7, 2, 1, 1, 7]);
    expect(splitReplies(joinReplies(replies), 4)).toEqual(replies);
  });

  it.each([2, 3, 5])('for four commands fail to decode as %i replies', (count) => {
    expect(() => splitReplies(joinReplies([same, same, bytes(1), bytes(2)]), count)).toThrow(DecodeError);
    expect(() => splitReplies(joinReplies([same, same, same, same]), count)).toThrow(DecodeError);
  });
});
