import { describe, expect, it } from 'vitest';
import { OFFER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import type { Input, RaftOptions } from '../../../../src/core/raft/interface.ts';
import type { Configuration, LogEntry } from '../../../../src/core/raft/log-entry.ts';
import type { RaftMessage } from '../../../../src/core/raft/message.ts';
import { command, configuration, CoreCluster, id, logOf, nameOf } from '../../../support/core-cluster.ts';

/** A leads, and has committed its first entry. From then on, the test makes each write durable. */
function led(
  members: Configuration = configuration('ABC'),
  clusterVersion = OFFER_VERSION,
  more: Partial<RaftOptions> = {},
): CoreCluster {
  const cluster = new CoreCluster();
  const entries: LogEntry[] = [
    ...logOf(members),
    { index: 2, term: 1, payload: { kind: 'level', level: clusterVersion } },
  ];
  const hardState = { term: 1, votedFor: null, commitIndex: 2 };
  const targetVoters = members.members.filter(({ kind }) => kind === 'voter').length;
  for (const { name } of members.members)
    cluster.add(name, { hardState, entries }, { level: clusterVersion, targetVoters, ...more });
  for (const member of members.members)
    cluster.input('A', { type: 'level', member: member.id, level: clusterVersion });
  cluster.elect('A');
  cluster.autoPersist = false;
  return cluster;
}

function ledInApp(members = configuration('ABC'), clusterVersion = OFFER_VERSION): CoreCluster {
  const cluster = led(members, clusterVersion, { offersToAll: true });
  cluster.tick(1, 'A');
  cluster.node('A').effects = [];
  return cluster;
}

const WRITTEN = 4;
const offersOf = (cluster: CoreCluster): RaftMessage[] =>
  cluster
    .node('A')
    .effects.flatMap((effect) =>
      effect.type === 'send' && effect.message.type === 'commitOffer' ? [effect.message] : [],
    );

function persist(cluster: CoreCluster, ...names: string[]): void {
  for (const name of names) {
    cluster.persistOne(name);
    cluster.settle();
  }
}

/** The leader gets no acknowledgement, so it cannot commit. */
function write(cluster: CoreCluster, at = 'B'): number {
  cluster.isLost = ({ type }) => type === 'appendResponse';
  const request = cluster.request(at, command(7));
  cluster.settle();
  return request;
}

describe('a follower in a three-voter cluster', () => {
  it.each([
    ['A', 'B'],
    ['B', 'A'],
  ])(
    'acknowledges its client’s write once %s and then %s store it, before the leader commits',
    (first, second) => {
      const cluster = led();
      const request = write(cluster);
      persist(cluster, first);
      expect(cluster.node('B').replies.get(request)).toBeUndefined();
      persist(cluster, second);
      expect(cluster.node('B').replies.get(request)).toMatchObject({
        outcome: 'ok',
        index: WRITTEN,
        term: 2,
      });
      expect(['A', 'B', 'C'].map((name) => cluster.raft(name).commitIndex >= WRITTEN)).toEqual([
        false,
        true,
        false,
      ]);
    },
  );

  it('gets the leader’s response if the commit offer is lost', () => {
    const cluster = led();
    const request = write(cluster);
    cluster.isLost = ({ type }) => type === 'commitOffer';
    persist(cluster, 'A', 'B');
    expect(cluster.node('B').replies.get(request)).toMatchObject({ outcome: 'ok', index: WRITTEN });
  });

  it('ignores a commit offer from an earlier term', () => {
    const cluster = led();
    write(cluster);
    persist(cluster, 'A');
    cluster.isolate('A', 'C');
    cluster.input('B', { type: 'campaign' });
    persist(cluster, 'B', 'B');
    expect(cluster.raft('B').disk.durableIndex).toBe(WRITTEN);
    expect(cluster.raft('B').commitIndex).toBeLessThan(WRITTEN);
  });

  it('does not commit local entries that differ from the offered entries', () => {
    const cluster = new CoreCluster();
    cluster.add('B', {
      hardState: { term: 2, votedFor: null, commitIndex: 1 },
      entries: logOf(configuration('ABC'), 1, 1),
    });
    const envelope = { from: id('A'), to: id('B'), term: 2 };
    cluster.input(
      'B',
      { type: 'message', message: { type: 'heartbeat', ...envelope, commitIndex: 0, readRound: 0 } },
      { type: 'message', message: { type: 'commitOffer', ...envelope, storedIndex: 3, placements: [] } },
    );
    expect(cluster.raft('B').commitIndex).toBe(1);
  });
});

it.each(['A', 'C'])('a read at %s waits for a write that the follower has already acknowledged', (reader) => {
  const cluster = led();
  write(cluster);
  persist(cluster, 'A', 'B');
  const read = cluster.request(reader, { kind: 'read' });
  cluster.settle();
  expect(cluster.node(reader).replies.get(read)).toBeUndefined();
  expect(cluster.raft(reader).reads.confirmed).toEqual([]);
  cluster.heal();
  persist(cluster, 'C');
  expect(cluster.node(reader).replies.get(read)).toMatchObject({ outcome: 'ok', index: WRITTEN });
});

describe('a leader sends no commit offer', () => {
  it.each([
    ['in a cluster of five voters', ledInApp(configuration('ABCDE')), 'B'],
    ['to a learner', led(configuration('ABC', 'D')), 'D'],
    ['in a cluster with an earlier release', ledInApp(configuration('ABC'), OFFER_VERSION - 1), 'B'],
  ])('%s', (_, cluster, writer) => {
    write(cluster, writer);
    persist(cluster, 'A');
    expect([cluster.raft('A').disk.durableIndex, offersOf(cluster)]).toEqual([WRITTEN, []]);
  });

  it('while a configuration is not committed', () => {
    const cluster = ledInApp();
    cluster.isLost = ({ type }) => type === 'appendResponse';
    cluster.request('A', { kind: 'change', changes: [{ kind: 'demote', id: id('C') }] });
    write(cluster);
    persist(cluster, 'A', 'A');
    expect([cluster.raft('A').disk.durableIndex, offersOf(cluster)]).toEqual([WRITTEN + 1, []]);
  });

  it('in the lab to a follower that has submitted no write', () => {
    const cluster = led();
    write(cluster);
    persist(cluster, 'A');
    expect(offersOf(cluster).map(({ to }) => nameOf(to))).toEqual(['B']);
  });
});

describe('a leader’s commit offers', () => {
  const placed = (cluster: CoreCluster): unknown[] =>
    offersOf(cluster).map((offer) =>
      offer.type === 'commitOffer' ? [offer.storedIndex, offer.placements.map(({ index }) => index)] : null,
    );

  it('list each command once, as soon as it is stored', () => {
    const cluster = led();
    write(cluster);
    write(cluster);
    expect(placed(cluster)).toEqual([]);
    persist(cluster, 'A');
    expect(placed(cluster)).toEqual([[WRITTEN, [WRITTEN]]]);
    persist(cluster, 'A');
    cluster.tick(1, 'A');
    expect(placed(cluster)).toEqual([
      [WRITTEN, [WRITTEN]],
      [WRITTEN + 1, [WRITTEN + 1]],
    ]);
    expect(cluster.raft('A').leadership?.unoffered.size).toBe(0);
  });

  it('list all commands in a batch, so the follower can answer each one', () => {
    const cluster = led();
    cluster.isLost = ({ type }) => type === 'appendResponse';
    const requests = [7, 8].map((byte) => cluster.request('B', command(byte)));
    cluster.input(
      'A',
      ...cluster.network.splice(0).map((message) => ({ type: 'message', message }) as const),
    );
    cluster.settle();
    persist(cluster, 'A', 'B');
    expect(placed(cluster)).toEqual([[WRITTEN + 1, [WRITTEN, WRITTEN + 1]]]);
    expect(requests.map((request) => cluster.node('B').replies.get(request))).toMatchObject([
      { outcome: 'ok', index: WRITTEN },
      { outcome: 'ok', index: WRITTEN + 1 },
    ]);
  });

  it('leave out a command that two followers have committed already', () => {
    const cluster = led();
    cluster.request('B', command(7));
    cluster.settle();
    persist(cluster, 'B', 'C', 'A');
    expect([cluster.raft('A').commitIndex, placed(cluster)]).toEqual([WRITTEN, []]);
  });

  it('make reads wait for the highest offered index, even if a lower one is sent last', () => {
    const cluster = led();
    cluster.isLost = ({ type }) => type === 'appendResponse';
    for (const name of 'BCB') cluster.request(name, command(7));
    cluster.input(
      'A',
      ...cluster.network.splice(0).map((message) => ({ type: 'message', message }) as const),
    );
    persist(cluster, 'A');
    expect(placed(cluster)).toEqual([
      [WRITTEN + 2, [WRITTEN, WRITTEN + 2]],
      [WRITTEN + 1, [WRITTEN + 1]],
    ]);
    expect(cluster.raft('A').leadership?.offeredIndex).toBe(WRITTEN + 2);
  });
});

describe('a follower that stores two entries', () => {
  /** Returns its commit index after these offers, which all arrive in one turn. */
  function commitAfter(...offers: { from?: string; term?: number; storedIndex: number }[]): number {
    const cluster = led();
    write(cluster, 'A');
    write(cluster, 'A');
    persist(cluster, 'B', 'B');
    const inputs = offers.map(({ from = 'A', term = 2, storedIndex }): Input => {
      const envelope = { from: id(from), to: id('B'), term };
      return { type: 'message', message: { type: 'commitOffer', ...envelope, storedIndex, placements: [] } };
    });
    cluster.input('B', ...inputs);
    return cluster.raft('B').commitIndex;
  }

  it('commits up to the last entry that both it and the leader have stored', () => {
    expect([WRITTEN, WRITTEN + 5].map((storedIndex) => commitAfter({ storedIndex }))).toEqual([
      WRITTEN,
      WRITTEN + 1,
    ]);
  });

  it('keeps the higher offer if a lower one arrives late', () => {
    expect(commitAfter({ storedIndex: WRITTEN + 1 }, { storedIndex: WRITTEN })).toBe(WRITTEN + 1);
  });

  it.each([{ from: 'C' }, { term: 1 }])('ignores an offer with %j', (sender) => {
    expect(commitAfter({ ...sender, storedIndex: WRITTEN })).toBe(WRITTEN - 1);
  });
});

const offered = (cluster: CoreCluster): string[] =>
  offersOf(cluster).map((offer) => `${nameOf(offer.to)}${'storedIndex' in offer ? offer.storedIndex : ''}`);

describe('the only voter in an app’s room', () => {
  function alone(more: Partial<RaftOptions> = {}): CoreCluster {
    const cluster = led(configuration('A', 'B'), OFFER_VERSION, { offersCommitted: true, ...more });
    cluster.tick(1, 'A');
    cluster.node('A').effects = [];
    return cluster;
  }

  function writeAndStore(cluster: CoreCluster, count: number): void {
    for (let left = count; left > 0; left -= 1) {
      write(cluster, 'A');
      persist(cluster, 'A');
    }
  }

  it('lets its learner commit a write without a response or a tick', () => {
    const cluster = alone();
    write(cluster, 'A');
    persist(cluster, 'B');
    expect([cluster.raft('B').commitIndex, offered(cluster)]).toEqual([3, []]);
    persist(cluster, 'A');
    expect([cluster.raft('B').commitIndex, offered(cluster)]).toEqual([WRITTEN, ['B4']]);
  });

  it('sends no offer to a learner until it has acknowledged the entries in its link’s queue', () => {
    const cluster = alone();
    write(cluster, 'A');
    cluster.input('A', { type: 'delivering', member: id('B') });
    write(cluster, 'A');
    persist(cluster, 'A', 'A');
    expect(offered(cluster)).toEqual([]);
    cluster.isLost = () => false;
    persist(cluster, 'B');
    expect(offered(cluster)).toEqual(['B5']);
  });

  it('sends at most three commit offers per tick', () => {
    const cluster = alone();
    writeAndStore(cluster, 5);
    expect(offered(cluster)).toEqual(['B4', 'B5', 'B6']);
  });

  it('offers no entry that it has not sent', () => {
    const cluster = alone({ maxInflightAppends: 1 });
    writeAndStore(cluster, 2);
    expect(offered(cluster)).toEqual(['B4']);
  });
});

describe('the leader in an app’s room', () => {
  function writeAndStore(cluster: CoreCluster, writers: string): void {
    for (const writer of writers) {
      write(cluster, writer);
      persist(cluster, 'A');
    }
  }

  function read(cluster: CoreCluster, at: string): () => unknown {
    const request = cluster.request(at, { kind: 'read' });
    cluster.settle();
    return () => cluster.node(at).replies.get(request);
  }

  it.each(['A', 'B'])(
    'sends one commit offer for a write from %s to each voter, and none to learners',
    (writer) => {
      const cluster = ledInApp(configuration('ABC', 'D'));
      write(cluster, writer);
      persist(cluster, 'B', 'C', 'D');
      expect(offered(cluster)).toEqual([]);
      persist(cluster, 'A');
      cluster.tick(1, 'A');
      expect(offered(cluster)).toEqual(['B4', 'C4']);
      expect(['A', 'B', 'C', 'D'].map((name) => cluster.raft(name).commitIndex)).toEqual([3, 4, 4, 3]);
    },
  );

  it('broadcasts three commit offers per tick and defers the rest to the next tick', () => {
    const cluster = ledInApp();
    writeAndStore(cluster, 'AAAAA');
    expect(offered(cluster)).toEqual(['B4', 'C4', 'B5', 'C5', 'B6', 'C6']);
    cluster.tick(1, 'A');
    expect(offered(cluster).slice(6)).toEqual(['B8', 'C8']);
  });

  it('offers no entry that it has not sent', () => {
    const cluster = led(configuration('ABC'), OFFER_VERSION, { offersToAll: true, maxInflightAppends: 1 });
    cluster.tick(1, 'A');
    writeAndStore(cluster, 'AA');
    expect(offered(cluster).slice(-2)).toEqual(['B4', 'C4']);
  });

  it('leaves out a voter whose link has a queue, unless that voter reads', () => {
    const cluster = ledInApp();
    write(cluster, 'A');
    cluster.input('A', { type: 'delivering', member: id('C') });
    persist(cluster, 'A');
    expect(offered(cluster)).toEqual(['B4']);
    read(cluster, 'C');
    expect(offered(cluster)).toEqual(['B4', 'C4']);
  });

  it.each([
    ['that a follower reports', 'B', 'A'],
    ['to a tab that is not a member', 'A', 'Z'],
  ])('ignores a queue %s', (_, self, member) => {
    const cluster = ledInApp();
    write(cluster, 'A');
    cluster.input(self, { type: 'delivering', member: id(member) });
    persist(cluster, 'A');
    expect(offered(cluster)).toEqual(['B4', 'C4']);
  });

  it('offers no entry that it has committed', () => {
    const cluster = ledInApp();
    cluster.request('A', command(7));
    cluster.settle();
    persist(cluster, 'B', 'A');
    expect([cluster.raft('A').commitIndex, offered(cluster)]).toEqual([WRITTEN, []]);
  });

  it('lets a voter finish a read from its own disk, and delays other members’ reads', () => {
    const cluster = ledInApp(configuration('ABC', 'D'));
    writeAndStore(cluster, 'A');
    const replies = ['A', 'B', 'C', 'D'].map((name) => read(cluster, name));
    persist(cluster, 'C', 'D');
    expect(replies.map((reply) => reply())).toMatchObject([
      undefined,
      undefined,
      { index: WRITTEN },
      undefined,
    ]);
    expect(offered(cluster)).toEqual(['B4', 'C4']);
    expect(cluster.raft('D').reads.confirmed).toEqual([]);
  });

  it('sends a reader the commit offer that only a writer had received', () => {
    const cluster = ledInApp();
    writeAndStore(cluster, 'BBBB');
    persist(cluster, 'C', 'C', 'C', 'C');
    expect(cluster.raft('C').commitIndex).toBe(6);
    expect(read(cluster, 'C')()).toMatchObject({ outcome: 'ok', index: 7 });
  });

  it('completes a read for a voter with a stalled disk once the entry is committed', () => {
    const cluster = ledInApp();
    writeAndStore(cluster, 'A');
    const reply = read(cluster, 'C');
    cluster.heal();
    persist(cluster, 'B');
    expect(reply()).toMatchObject({ outcome: 'ok', index: WRITTEN });
  });

  it('can fail with its offered entries, in which case the reader retries at the next leader', () => {
    const cluster = ledInApp();
    cluster.isLost = ({ type }) => type === 'appendRequest';
    for (const byte of [7, 8]) cluster.request('A', command(byte));
    persist(cluster, 'A', 'A');
    const granted = read(cluster, 'C');
    expect(cluster.raft('C').reads.confirmed).toMatchObject([{ readIndex: WRITTEN + 1 }]);
    cluster.isolate('A');
    const replies = [granted, read(cluster, 'C'), read(cluster, 'C')];
    cluster.input('C', { type: 'campaign' });
    // A late response to an older read must not confirm a newer one.
    expect(cluster.raft('C').reads).toMatchObject({ waiting: [3, 4, 5], inFlight: null, confirmed: [] });
    cluster.autoPersist = true;
    cluster.settle();
    for (const reply of replies) expect(reply()).toMatchObject({ outcome: 'ok', index: WRITTEN });
  });
});
