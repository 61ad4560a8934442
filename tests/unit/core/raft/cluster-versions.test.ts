import { describe, expect, it } from 'vitest';
import { Writer } from '../../../../src/core/common/bytes.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import {
  encodeVersionOnlySnapshot,
  FIRST_CLUSTER_VERSION,
  CLUSTER_VERSION,
  MIN_WRITE_VERSION,
  NewerVersionError,
} from '../../../../src/core/common/cluster-version.ts';
import { decodeMessage, encodeMessage } from '../../../../src/core/message-codec.ts';
import { encodeEntries } from '../../../../src/core/raft/entry-codec.ts';
import { raftImage, raftOf } from '../../../../src/core/raft/image.ts';
import { versionInForce, storedVersion } from '../../../../src/core/raft/cluster-versions.ts';
import { step } from '../../../../src/core/raft/raft.ts';
import { uneventfulTicks } from '../../../../src/core/raft/idle.ts';
import type { AppendRequest, RaftMessage } from '../../../../src/core/raft/message.ts';
import { encodeEnvelope } from '../../../../src/core/session/envelope.ts';
import { SessionMachine } from '../../../../src/core/session/machine.ts';
import { whyUnreadable } from '../../../../src/core/session/proposal.ts';
import { NetworkedReplica } from '../../../../src/node/network/networked-replica.ts';
import { MemoryStorage } from '../../../../src/node/storage/memory.ts';
import { decodeRun } from '../../../../src/node/storage/stored.ts';
import {
  bytes,
  command,
  configuration,
  CoreCluster,
  id,
  logOf,
  nameOf,
} from '../../../support/core-cluster.ts';
import { BROWSER_WORKER } from '../../../../src/node/platform/browser-platform.ts';

/** Capitals read cluster version 2, the others cluster version 1. All are voters, and A leads. */
function clusterOf(names: string, overrides = {}): CoreCluster {
  const cluster = new CoreCluster();
  const entries = logOf(configuration(names));
  const hardState = { term: 1, votedFor: null, commitIndex: 0 };
  for (const name of names)
    cluster.add(name, { hardState, entries }, { level: versionOf(name), ...overrides });
  cluster.elect('A');
  return cluster;
}

const versionOf = (name: string): number => (name === name.toUpperCase() ? 2 : 1);

/** A hears what the others read. */
function greet(cluster: CoreCluster, names: string): void {
  for (const name of names) cluster.input('A', { type: 'level', member: id(name), level: versionOf(name) });
}

const clusterVersions = (cluster: CoreCluster): string =>
  [...cluster.nodes].map(([name, { raft }]) => `${name}${versionInForce(raft)}`).join(' ');

/** The messages to one server from now on. They do not arrive. */
function intercept(cluster: CoreCluster, name: string): RaftMessage[] {
  const messages: RaftMessage[] = [];
  cluster.isLost = (message) => {
    const isMeant = nameOf(message.to) === name;
    if (isMeant) messages.push(message);
    return isMeant;
  };
  return messages;
}

describe('the leader upgrades the cluster version', () => {
  it('once every member has reported support for a newer version', () => {
    const cluster = clusterOf('ABC');
    greet(cluster, 'B');
    cluster.tick(5);
    expect(clusterVersions(cluster)).toBe('A1 B1 C1');
    greet(cluster, 'C');
    cluster.tick(5);
    expect(clusterVersions(cluster)).toBe('A2 B2 C2');
  });

  it('only if no member is limited to an older version', () => {
    const cluster = clusterOf('ABc');
    greet(cluster, 'Bc');
    cluster.tick(100);
    expect(clusterVersions(cluster)).toBe('A1 B1 c1');
  });

  it('without an unreachable member once the voter replacement timeout has passed', () => {
    const cluster = clusterOf('ABc', { replaceVoterTicks: 30 });
    greet(cluster, 'Bc');
    cluster.isolate('c');
    cluster.tick(25);
    expect(clusterVersions(cluster)).toBe('A1 B1 c1');
    cluster.tick(10);
    expect(clusterVersions(cluster)).toBe('A2 B2 c1');
  });

  it('without waiting for reports only as far as writes need it', () => {
    const cluster = clusterOf('ABC', { level: MIN_WRITE_VERSION + 1 });
    cluster.tick(5);
    expect(clusterVersions(cluster)).toBe('A6 B6 C6');
  });

  it('immediately if it is the only member', () => {
    const cluster = clusterOf('A');
    cluster.tick(2);
    expect(clusterVersions(cluster)).toBe('A2');
  });

  it('with a log entry that can still be overwritten', () => {
    const cluster = clusterOf('ABC');
    cluster.isolate('A');
    greet(cluster, 'BC');
    cluster.tick(2, 'A');
    expect(clusterVersions(cluster)).toBe('A2 B1 C1');
    cluster.elect('B');
    cluster.heal();
    cluster.tick(10);
    expect(clusterVersions(cluster)).toBe('A1 B1 C1');
  });
});

it('the driver never defers the tick that upgrades the cluster version', () => {
  const cluster = new CoreCluster();
  const entries = logOf(configuration('AB', 'c'));
  const hardState = { term: 1, votedFor: null, commitIndex: 0 };
  const overrides = { replaceVoterTicks: 45, targetVoters: 2, electionTimeoutTicks: [20, 40] as const };
  for (const name of 'ABc')
    cluster.add(name, { hardState, entries }, { level: versionOf(name), ...overrides });
  cluster.elect('A');
  greet(cluster, 'Bc');
  cluster.isolate('c');
  const raft = cluster.raft('A');
  for (let tick = 0; tick < 60; tick += 1) {
    const sleeping = raftOf(raftImage(raft), raft.rules);
    const ticks = Array.from({ length: uneventfulTicks(raft) }, () => ({ type: 'tick' as const }));
    expect(step(sleeping, ticks)).toEqual([]);
    cluster.tick(1);
  }
  expect(clusterVersions(cluster)).toBe('A2 B2 c1');
});

describe('a server that does not support the cluster version', () => {
  /** A and B have raised the cluster version while c was away. */
  function clusterWithout(): CoreCluster {
    const cluster = clusterOf('ABc', { replaceVoterTicks: 30 });
    greet(cluster, 'B');
    cluster.isolate('c');
    cluster.tick(35);
    cluster.request('A', command(7));
    cluster.settle();
    cluster.heal();
    return cluster;
  }

  it('stops before it stores or applies an entry of that cluster version', () => {
    const cluster = clusterWithout();
    const { disk, applied } = cluster.node('c');
    expect(() => cluster.tick(5)).toThrow(NewerVersionError);
    const { index } = cluster.raft('A').versions.history[0] ?? { index: 0 };
    expect(disk.entries.at(-1)?.index).toBe(index - 1);
    expect(applied.at(-1)?.index).toBe(index - 1);
  });

  it('gets only a version notice from a leader that knows its version, and then stops', () => {
    const cluster = clusterWithout();
    greet(cluster, 'c');
    const messages = intercept(cluster, 'c');
    cluster.tick(1);
    cluster.input('A', {
      type: 'message',
      message: {
        type: 'heartbeatResponse',
        from: id('c'),
        to: id('A'),
        term: cluster.raft('A').term,
        readRound: 0,
      },
    });
    cluster.settle();
    const told = messages.filter(({ type }) => type !== 'heartbeat');
    expect(told).not.toHaveLength(0);
    for (const message of told) expect(message).toMatchObject({ part: encodeVersionOnlySnapshot(2) });
    cluster.heal();
    for (const message of told)
      expect(() => cluster.input('c', { type: 'message', message })).toThrow(NewerVersionError);
  });

  it('resumes where it stopped once its page is upgraded', () => {
    const cluster = clusterWithout();
    greet(cluster, 'c');
    cluster.isolate('c');
    cluster.tick(5);
    const { disk } = cluster.node('c');
    cluster.add('c', disk, { level: 2 });
    cluster.heal();
    cluster.input('A', { type: 'level', member: id('c'), level: 2 });
    cluster.tick(10);
    expect(clusterVersions(cluster)).toBe('A2 B2 c2');
    expect(cluster.raft('c').appliedIndex).toBe(cluster.raft('A').appliedIndex);
  });

  it('is refused admission, with the reason', () => {
    const cluster = clusterOf('A');
    cluster.tick(2);
    cluster.add('x');
    cluster.input('A', { type: 'level', member: id('x'), level: 1 });
    cluster.input('x', { type: 'links', linked: [id('A')] });
    expect(() => cluster.settle()).toThrow(NewerVersionError);
    expect(cluster.raft('A').configurations).toHaveLength(1);
  });

  it('cannot join while its supported version is unknown', () => {
    const cluster = clusterOf('A');
    cluster.tick(2);
    cluster.add('X', {}, { level: 2 });
    cluster.input('X', { type: 'links', linked: [id('A')] });
    cluster.tick(10);
    expect(cluster.raft('A').configurations).toHaveLength(1);
    greet(cluster, 'X');
    cluster.tick(10);
    expect(clusterVersions(cluster)).toBe('A2 X2');
  });
});

describe('a cluster version notice', () => {
  it('does not disrupt a leader that mistakes a caught-up member for an older release', () => {
    const cluster = clusterOf('ABC');
    greet(cluster, 'BC');
    cluster.tick(5);
    cluster.input('A', { type: 'level', member: id('C'), level: 1 });
    cluster.tick(10);
    const request = cluster.request('A', command(7));
    cluster.tick(10);
    expect(cluster.node('A').replies.get(request)).toMatchObject({ outcome: 'ok' });
    expect(cluster.raft('A').role).toBe('leader');
  });

  it('has no effect on a server that supports the cluster version', () => {
    const cluster = clusterOf('ABC');
    greet(cluster, 'BC');
    cluster.tick(5);
    cluster.isolate('C');
    cluster.request('A', command(7));
    cluster.settle();
    cluster.heal();
    // A takes C for an older one.
    cluster.input('A', { type: 'level', member: id('C'), level: 1 });
    cluster.tick(10);
    const { disk, restored } = cluster.node('C');
    expect([restored, disk.snapshot]).toEqual([null, null]);
    greet(cluster, 'C');
    cluster.tick(10);
    expect(cluster.raft('C').appliedIndex).toBe(cluster.raft('A').appliedIndex);
  });
});

it('an entry of unknown kind stops a server before it stores anything', () => {
  const cluster = clusterOf('AB');
  const { log, term } = cluster.raft('B');
  const append: AppendRequest = {
    type: 'appendRequest',
    from: id('A'),
    to: id('B'),
    term,
    commitIndex: 0,
    prevIndex: log.lastIndex,
    prevTerm: log.lastTerm,
    entries: [2, 3].map((clusterVersion, at) => ({
      index: log.lastIndex + 1 + at,
      term,
      payload: { kind: 'level', level: clusterVersion },
    })),
  };
  // The kind of the first of the two entries becomes one that this release does not know.
  const encoded = encodeMessage(append);
  encoded[encoded.length - 5] = 99;
  const message = decodeMessage(encoded) as RaftMessage;
  expect(() => cluster.input('B', { type: 'message', message })).toThrow(NewerVersionError);
  expect(cluster.node('B').writes).toEqual([]);
});

describe('the state machine', () => {
  const plain = (inner: Uint8Array): Uint8Array => encodeEnvelope({ kind: 'plain', command: inner });
  const set = plain(encodeTransaction([{ op: 'SET', key: 'a', val: '1' }]));
  const UNKNOWN: [string, Uint8Array][] = [
    ['instruction', plain(bytes(1, 99, 1, 97, 0))],
    ['envelope', bytes(9, 0)],
  ];

  it.each(UNKNOWN)(
    'ignores an unknown %s on the first cluster version, as release 0.0.1 does',
    (_, unknown) => {
      const [machine, other] = [0, 1].map(() => new SessionMachine(new KeyValueMachine()));
      machine?.apply(unknown, 1, 0);
      expect(machine?.snapshot()).toEqual(other?.snapshot());
    },
  );

  it.each(UNKNOWN)('stops at an unknown %s on a later cluster version', (_, unknown) => {
    const machine = new SessionMachine(new KeyValueMachine());
    machine.upgrade(2, 1);
    expect(() => machine.apply(unknown, 1, 0)).toThrow(NewerVersionError);
  });

  it.each(UNKNOWN)('is protected from an unknown %s by the leader’s validation', (_, unknown) => {
    expect(whyUnreadable(unknown, FIRST_CLUSTER_VERSION)).toMatch(/kind/);
    expect(whyUnreadable(set, FIRST_CLUSTER_VERSION)).toBeNull();
  });

  it('keeps the cluster version in its snapshot', () => {
    const machine = new SessionMachine(new KeyValueMachine());
    machine.apply(set, 1, 0);
    const first = machine.snapshot();
    machine.upgrade(2, 1);
    const second = machine.snapshot();
    const { metadata } = { metadata: { index: 1 } } as never;
    expect(
      [first, second].map((data) => storedVersion({ snapshot: { metadata, data }, entries: [] })),
    ).toEqual([1, 2]);
    const values = new KeyValueMachine();
    const restored = new SessionMachine(values);
    restored.restore(second);
    expect(restored.snapshot()).toEqual(second);
    expect(values.get('a')).toBe('1');
  });

  it('never writes a snapshot timestamp that could be mistaken for a cluster version', () => {
    const writer = new Writer();
    writer.integer(Number.MAX_SAFE_INTEGER);
    expect(writer.finish()).not.toEqual(encodeVersionOnlySnapshot(2).subarray(0, 8));
  });
});

describe('a page that is older than its stored data', () => {
  const newer = { kind: 'newer-version', message: expect.stringMatching(/newer version.*Reload/) as string };
  const upgrade = { index: 1, term: 1, payload: { kind: 'level', level: CLUSTER_VERSION + 1 } } as const;

  it('does not start a node, and reports why', async () => {
    const storage = new MemoryStorage();
    const nothing = { hardState: null, snapshot: null, compactTo: null, truncateFrom: null };
    await storage.write({ ...nothing, entries: [upgrade] });
    const { port1: links } = new MessageChannel();
    const identity = { clusterId: 'cluster-of-tests', memberId: id('A') };
    const started = NetworkedReplica.start({
      platform: BROWSER_WORKER,
      ...identity,
      config: {} as never,
      storage,
      links,
      onChange: () => undefined,
    });
    await expect(started).rejects.toMatchObject(newer);
    links.close();
  });

  it('does not report an entry of unknown kind as corrupt', () => {
    const bytes = encodeEntries([upgrade]);
    bytes[bytes.length - 2] = 99;
    expect(() => decodeRun({ first: 1, last: 1, bytes })).toThrow(expect.objectContaining(newer));
  });
});
