import { describe, expect, it } from 'vitest';
import { crc32 } from '../../src/core/raft/checksum.ts';
import type { RaftOptions } from '../../src/core/raft/interface.ts';
import type { RaftSnapshot } from '../../src/core/raft/log-entry.ts';
import type { SnapshotRequest } from '../../src/core/raft/message.ts';
import { configurationInForce } from '../../src/core/raft/state.ts';
import { bytes, command, configuration, type CoreCluster, id } from '../support/core-cluster.ts';
import {
  answersTo,
  appendRequest,
  campaignUntilLeader,
  change,
  clusterOf,
  cutOff,
  entryOf,
  leaders,
  led,
  logIn,
  losing,
  ofType,
  outcome,
  receive,
  record,
  taken,
  terms,
  voteRequest,
  votersAt,
  withLogs,
} from './support/claims.ts';

/** The extended Raft paper, §7: log compaction, and how snapshots reach the followers. */

/** Servers take a snapshot after five entries, and send it in chunks of three bytes. */
const SMALL: Partial<RaftOptions> = { snapshotEntries: 5, maxAppendBytes: 3, maxPendingRequests: 99 };

const wanting = (overrides: Partial<RaftOptions> = SMALL): CoreCluster =>
  led(clusterOf('ABC', { overrides }));

function write(cluster: CoreCluster, count: number, name = 'A'): void {
  for (let value = 0; value < count; value += 1) {
    cluster.request(name, command(value));
    cluster.settle();
  }
  // The next tick tells the others that all of the entries are committed.
  cluster.tick(1, name);
}

/** C was cut off, and all other servers have compacted the entries that it lacks. */
function behind(overrides: Partial<RaftOptions> = SMALL): CoreCluster {
  const cluster = wanting(overrides);
  cluster.isLost = cutOff('C');
  write(cluster, 12);
  return cluster;
}

function snapshotOf(cluster: CoreCluster, name: string): RaftSnapshot {
  const { metadata, data = null } = cluster.raft(name).snapshot ?? {};
  if (metadata === undefined || data === null) throw new Error(`${name} has no snapshot`);
  return { metadata, data };
}

const madeUp = (index: number, term: number, data: Uint8Array, voters = 'ABC'): RaftSnapshot => ({
  metadata: {
    index,
    term,
    timeMs: 0,
    configuration: configuration(voters),
    configurationIndex: 1,
    bytes: data.length,
    checksum: crc32(data),
  },
  data,
});

function partOf({ metadata, data }: RaftSnapshot, offset = 0, end = data.length, term = 2): SnapshotRequest {
  const part = data.subarray(offset, end);
  return { type: 'snapshotRequest', from: id('A'), to: id('C'), term, metadata, offset, part };
}

describe('§7 taking snapshots', () => {
  it('§7: every server takes its own snapshots, without asking the leader', () => {
    const cluster = wanting();
    const seen = record(cluster);
    write(cluster, 4);
    for (const name of 'ABC') expect(snapshotOf(cluster, name).metadata.index).toBeGreaterThanOrEqual(5);
    expect(ofType(seen, 'snapshotRequest')).toEqual([]);
  });

  it('§7: a snapshot covers only committed and applied entries', () => {
    const cluster = wanting();
    cluster.isLost = () => true;
    for (let value = 0; value < 20; value += 1) cluster.request('A', command(value));
    cluster.settle();
    expect(cluster.raft('A').log.lastIndex).toBe(22);
    expect(cluster.raft('A').snapshot).toBeNull();
    cluster.input('A', { type: 'compact' });
    expect(snapshotOf(cluster, 'A').metadata.index).toBe(2);
    expect(cluster.raft('A').log.lastIndex).toBe(22);
  });

  it('§7: a snapshot holds the state after its last entry', () => {
    const cluster = wanting();
    write(cluster, 9);
    const { metadata, data } = snapshotOf(cluster, 'A');
    const applied = cluster.node('A').applied.filter(({ index }) => index <= metadata.index);
    expect(data).toEqual(bytes(...applied.map(({ index }) => index)));
    expect([metadata.bytes, metadata.checksum]).toEqual([data.length, crc32(data)]);
  });

  it('§7: a snapshot names its last entry, so that the next append can be checked against it', () => {
    const cluster = wanting();
    write(cluster, 3);
    const { metadata } = snapshotOf(cluster, 'C');
    expect([metadata.index, metadata.term]).toEqual([5, 2]);
    expect([cluster.raft('C').log.firstIndex, cluster.raft('C').log.termAt(5)]).toEqual([6, 2]);
    expect(answersTo(cluster, appendRequest('AC', 2, [5, 2], [entryOf(6, 2)]))).toMatchObject([
      { result: { kind: 'accepted', matchIndex: 6 } },
    ]);
    expect(answersTo(cluster, appendRequest('AC', 2, [7, 2], []))).toMatchObject([
      { result: { kind: 'rejected' } },
    ]);
  });

  it('§7: a snapshot holds the newest configuration at its last entry', () => {
    const cluster = led(clusterOf('ABC', { learners: 'D', overrides: { ...SMALL, targetVoters: 4 } }));
    cluster.request('A', change(['promote', 'D']));
    cluster.settle();
    cluster.tick(3, 'A');
    write(cluster, 6);
    const promoted = configurationInForce(cluster.raft('A')).index;
    expect(snapshotOf(cluster, 'D').metadata).toMatchObject({ configurationIndex: promoted });
    cluster.restart('D');
    expect(cluster.raft('D').log.firstIndex).toBeGreaterThan(promoted);
    expect(votersAt(cluster, 'D')).toBe('ABCD');
  });

  it('§7: a snapshot has the term of its last entry, even if the server has lost an election since', () => {
    const cluster = wanting({ snapshotEntries: 1000 });
    write(cluster, 3);
    cluster.isLost = cutOff('C');
    for (let times = 0; times < 3; times += 1) cluster.input('C', { type: 'campaign' });
    cluster.input('C', { type: 'compact' });
    cluster.settle();
    expect(cluster.raft('C').term).toBe(5);
    expect(snapshotOf(cluster, 'C').metadata).toMatchObject({ index: 5, term: 2 });
    cluster.restart('C');
    expect(cluster.raft('C').log).toMatchObject({ lastIndex: 5, lastTerm: 2 });
  });

  it('§7: an uncommitted configuration is not in the snapshot, and stays in the log', () => {
    const cluster = led(clusterOf('ABC', { learners: 'D', overrides: { snapshotEntries: 1000 } }));
    write(cluster, 3);
    cluster.isLost = () => true;
    cluster.request('A', change(['remove', 'C']));
    cluster.input('A', { type: 'compact' });
    cluster.settle();
    expect(snapshotOf(cluster, 'A').metadata).toMatchObject({ index: 5, configurationIndex: 1 });
    expect(votersAt(cluster, 'A')).toBe('AB');
    cluster.restart('A');
    expect(votersAt(cluster, 'A')).toBe('AB');
  });

  it('§7: once a snapshot is written, the covered log and the previous snapshot are deleted', () => {
    const cluster = wanting();
    write(cluster, 3);
    const first = snapshotOf(cluster, 'B');
    write(cluster, 7);
    const { disk, raft } = cluster.node('B');
    expect(disk.snapshot?.metadata.index).toBeGreaterThan(first.metadata.index);
    expect(disk.entries.every(({ index }) => index > (disk.snapshot?.metadata.index ?? 0))).toBe(true);
    expect(disk.entries).toEqual(raft.log.range(1, 99));
  });

  it('§7: one write stores the snapshot and deletes the log, so that no crash loses both', () => {
    const cluster = wanting();
    const writes = cluster.node('A').effects.length;
    write(cluster, 4);
    const persisted = cluster
      .node('A')
      .effects.slice(writes)
      .filter((effect) => effect.type === 'persist');
    const compacting = persisted.filter(({ compactTo }) => compactTo !== null);
    expect(compacting).not.toEqual([]);
    for (const { compactTo, snapshot } of compacting) expect(snapshot?.metadata.index).toBe(compactTo);
  });

  it('§7: a server takes a snapshot when the log has grown by a fixed size', () => {
    const taken = (snapshotBytes: number): boolean => {
      const cluster = wanting({ snapshotEntries: 1000, snapshotBytes });
      cluster.request('A', { kind: 'command', command: new Uint8Array(500), repeatable: false });
      cluster.settle();
      write(cluster, 1);
      return cluster.raft('A').snapshot !== null;
    };
    expect([taken(400), taken(4000)]).toEqual([true, false]);
  });

  it.each([
    ['entries', { snapshotEntries: 5 }],
    ['bytes', { snapshotBytes: 150 }],
  ])(
    'dissertation §5.1.2: a large state gets a new snapshot only once the log is as large, not after a few %s',
    (_, limits) => {
      const cluster = wanting({ snapshotEntries: 1000, maxPendingRequests: 99, ...limits });
      const raft = cluster.raft('A');
      write(cluster, 10);
      const large = snapshotOf(cluster, 'A');
      raft.snapshot = { metadata: { ...large.metadata, bytes: 1000 }, data: new Uint8Array(1000) };
      const before = raft.delivered.bytes;
      write(cluster, 20);
      expect(raft.delivered.bytes - before).toBeGreaterThan(400);
      expect(raft.delivered.bytes).toBeLessThan(1000);
      expect(raft.snapshot.metadata.index).toBe(large.metadata.index);
      write(cluster, 30);
      expect(raft.snapshot.metadata.index).toBeGreaterThan(large.metadata.index + 20);
    },
  );

  it('§7: a server does not take a snapshot for each entry, which would waste the disk', () => {
    const cluster = wanting();
    write(cluster, 25);
    const count = cluster.node('A').effects.filter(({ type }) => type === 'snapshot').length;
    expect(count).toBeLessThanOrEqual(27 / 5);
    expect(count).toBeGreaterThan(3);
  });

  it('§7: servers at the same index have the same snapshot', () => {
    const cluster = wanting();
    write(cluster, 9);
    for (const name of 'BC') expect(snapshotOf(cluster, name)).toEqual(snapshotOf(cluster, 'A'));
  });

  it('§7: a server with a compacted log votes and is elected as before', () => {
    const cluster = wanting({ snapshotEntries: 1 });
    write(cluster, 5);
    expect(cluster.raft('B').log.range(1, 99)).toEqual([]);
    const stale = ofType(answersTo(cluster, voteRequest('CB', 9, [6, 2], true)), 'voteResponse');
    expect(stale).toMatchObject([{ granted: false }]);
    cluster.isLost = cutOff('A');
    campaignUntilLeader(cluster, 'C');
    expect(cluster.raft('C').role).toBe('leader');
    expect(cluster.raft('C').log.lastIndex).toBe(8);
  });
});

describe('§7 sending snapshots', () => {
  it('§7: a leader sends its snapshot if it has discarded the next entry that a follower needs', () => {
    const cluster = behind();
    const before = snapshotOf(cluster, 'A');
    cluster.heal();
    cluster.tick(6, 'A');
    expect(cluster.node('C').restored).toEqual(before);
    expect(cluster.raft('C').commitIndex).toBe(cluster.raft('A').commitIndex);
    expect(logIn(cluster, 'C')).toEqual(logIn(cluster, 'A'));
  });

  it('§7: a follower that lacks only entries in the log gets those, not a snapshot', () => {
    const cluster = wanting({ snapshotEntries: 5, retainedEntries: 50 });
    cluster.isLost = cutOff('C');
    write(cluster, 12);
    expect(cluster.raft('A').snapshot).not.toBeNull();
    cluster.heal();
    const seen = record(cluster);
    cluster.tick(6, 'A');
    expect(ofType(seen, 'snapshotRequest')).toEqual([]);
    expect(cluster.raft('C').commitIndex).toBe(14);
  });

  it('§7: a snapshot is sent in chunks, in order, each with a limited number of bytes', () => {
    const cluster = behind();
    const { data } = snapshotOf(cluster, 'A');
    cluster.heal();
    const seen = record(cluster);
    cluster.tick(6, 'A');
    const parts = ofType(seen, 'snapshotRequest');
    expect(parts.length).toBe(Math.ceil(data.length / 3));
    for (const { part } of parts) expect(part.length).toBeLessThanOrEqual(3);
    expect(parts.map(({ offset }) => offset)).toEqual(parts.map((_, at) => at * 3));
    expect(parts.flatMap(({ part }) => [...part])).toEqual([...data]);
  });

  it('§7: each chunk counts as a heartbeat, so that the receiver does not campaign', () => {
    const cluster = behind();
    cluster.isLost = ({ type }) => type === 'heartbeat';
    const snapshot = madeUp(99, 2, new Uint8Array(90));
    for (let offset = 0; offset < 89; offset += 1) {
      receive(cluster, partOf(snapshot, offset, offset + 1));
      cluster.tick(5, 'C');
    }
    expect(cluster.raft('C')).toMatchObject({ role: 'follower', leader: id('A'), term: 2 });
  });

  it('§7: a lost chunk is sent again', () => {
    const cluster = behind();
    cluster.heal();
    let parts = 0;
    cluster.isLost = ({ type }) => {
      if (type !== 'snapshotRequest') return false;
      parts += 1;
      return parts % 3 === 1;
    };
    cluster.tick(20, 'A');
    expect(parts).toBeGreaterThan(4);
    expect(cluster.node('C').restored).not.toBeNull();
    expect(cluster.raft('C').commitIndex).toBe(cluster.raft('A').commitIndex);
  });

  it('§7: the leader restarts the transfer immediately if the follower has lost its chunks', () => {
    const cluster = behind();
    cluster.isLost = (message) => message.type === 'snapshotRequest' && message.offset >= 6;
    cluster.tick(3, 'A');
    const { index } = snapshotOf(cluster, 'A').metadata;
    const response = { type: 'snapshotResponse' as const, from: id('C'), to: id('A'), term: 2, index };
    cluster.input('A', { type: 'message', message: { ...response, receivedBytes: 0 } });
    expect(ofType(taken(cluster), 'snapshotRequest').map(({ offset }) => offset)).toEqual([0, 3, 6, 9]);
  });

  it('§7: if the last acknowledgement is lost, the leader asks for it again', () => {
    const cluster = behind();
    cluster.isLost = (message) => message.type === 'appendResponse' && message.result.kind === 'accepted';
    cluster.tick(6, 'A', 'B');
    expect(cluster.node('C').restored).not.toBeNull();
    expect(cluster.raft('A').leadership?.progress.get(id('C'))?.state).toBe('snapshot');
    cluster.heal();
    cluster.tick(6, 'A', 'B');
    expect(cluster.raft('A').leadership?.progress.get(id('C'))?.state).toBe('replicate');
  });

  it('§7: the leader keeps serving the other followers while it sends a snapshot', () => {
    const cluster = behind();
    cluster.isLost = losing('snapshotResponse');
    cluster.tick(4, 'A');
    const request = cluster.request('A', command(99));
    cluster.settle();
    expect(outcome(cluster, 'A', request)).toBe('ok');
  });

  it('§7: the next leader sends the remaining chunks of the same snapshot', () => {
    const cluster = behind();
    cluster.isLost = (message) => message.type === 'snapshotRequest' && message.offset >= 6;
    cluster.tick(3, 'A');
    expect(cluster.raft('C').snapshots.incoming?.receivedBytes).toBe(6);
    // C does not need the chunks that it already has.
    cluster.isLost = (message) =>
      cutOff('A')(message) ||
      (message.type === 'snapshotRequest' && message.offset > 0 && message.offset < 6);
    campaignUntilLeader(cluster, 'B');
    cluster.tick(10, 'B');
    expect(cluster.node('C').restored).not.toBeNull();
    expect(cluster.raft('C').commitIndex).toBe(cluster.raft('B').commitIndex);
  });
});

describe('§7, Figure 13: receiving snapshots', () => {
  const DATA = bytes(1, 2, 3, 4, 5, 6);

  it('§7, Figure 13: a follower rejects a chunk of an older term', () => {
    const cluster = wanting({});
    const responses = answersTo(cluster, partOf(madeUp(9, 1, DATA), 0, 6, 1));
    expect(responses).toMatchObject([{ term: 2 }]);
    expect(ofType(responses, 'snapshotResponse')).toEqual([]);
    expect(cluster.raft('C')).toMatchObject({ snapshot: null, snapshots: { incoming: null } });
  });

  it('§7, Figure 13: the first chunk starts a snapshot, and later chunks are added at their offsets', () => {
    const cluster = wanting({});
    const snapshot = madeUp(9, 2, DATA);
    const received = [0, 2].map((offset) => answersTo(cluster, partOf(snapshot, offset, offset + 2)));
    expect(received.flat()).toMatchObject([{ receivedBytes: 2 }, { receivedBytes: 4 }]);
    expect(cluster.node('C').restored).toBeNull();
    expect(answersTo(cluster, partOf(snapshot, 4, 6))).toMatchObject([
      { type: 'appendResponse', result: { kind: 'accepted', matchIndex: 9 } },
    ]);
    expect(cluster.node('C').restored).toEqual(snapshot);
  });

  it('§7, Figure 13: a chunk that arrives twice or too early adds nothing', () => {
    const cluster = wanting({});
    const snapshot = madeUp(9, 2, DATA);
    const offsets = [0, 0, 4, 2, 0];
    const responses = offsets.flatMap((offset) => answersTo(cluster, partOf(snapshot, offset, offset + 2)));
    expect(ofType(responses, 'snapshotResponse').map(({ receivedBytes }) => receivedBytes)).toEqual([
      2, 2, 2, 4, 4,
    ]);
    receive(cluster, partOf(snapshot, 4, 6));
    expect(cluster.node('C').restored?.data).toEqual(DATA);
  });

  it('§7, Figure 13: a new snapshot replaces an incomplete one', () => {
    const cluster = wanting({});
    receive(cluster, partOf(madeUp(9, 2, DATA), 0, 4));
    const newer = madeUp(12, 2, bytes(7, 8));
    receive(cluster, partOf(newer));
    expect(cluster.node('C').restored).toEqual(newer);
    expect(cluster.raft('C').snapshots.incoming).toBeNull();
  });

  it('§7, Figure 13: if the snapshot goes beyond the log, the whole log is discarded', () => {
    const cluster = withLogs({ A: [], B: [], C: [1, 2, 2] }, 2);
    receive(cluster, partOf(madeUp(9, 2, DATA)));
    cluster.persistOne('C');
    expect(cluster.raft('C').log).toMatchObject({ firstIndex: 10, lastIndex: 9, lastTerm: 2 });
    expect(cluster.node('C').disk).toMatchObject({ entries: [], snapshot: { metadata: { index: 9 } } });
  });

  it('§7, Figure 13: if the snapshot contradicts the log, the whole log is discarded', () => {
    const cluster = withLogs({ A: [], B: [], C: [1, 2, 2, 2, 2] }, 3);
    receive(cluster, partOf(madeUp(4, 3, DATA), 0, 6, 4));
    expect(cluster.raft('C').log).toMatchObject({ firstIndex: 5, lastIndex: 4, lastTerm: 3 });
  });

  it('§7, Figure 13: if the snapshot covers a prefix of the log, the later entries are kept', () => {
    const cluster = withLogs({ A: [], B: [], C: [1, 2, 2, 2, 2] }, 2);
    const responses = answersTo(cluster, partOf(madeUp(4, 2, DATA)));
    expect(responses).toMatchObject([
      { type: 'appendResponse', result: { kind: 'accepted', matchIndex: 4 } },
    ]);
    expect(terms(cluster, 'C')).toEqual([1, 2, 2, 2, 2]);
    expect([cluster.raft('C').commitIndex, cluster.node('C').restored]).toEqual([4, null]);
  });

  it('§7, Figure 13: the state machine is reset, and the snapshot’s configuration takes effect', () => {
    const cluster = wanting({});
    receive(cluster, partOf(madeUp(9, 2, DATA, 'ABCDE')));
    expect(cluster.node('C').restored?.data).toEqual(DATA);
    expect(votersAt(cluster, 'C')).toBe('ABCDE');
    expect(cluster.raft('C')).toMatchObject({ commitIndex: 9, appliedIndex: 9, delivered: { index: 9 } });
  });

  it('§7: a follower acknowledges a snapshot once it is durable', () => {
    const cluster = wanting({});
    cluster.autoPersist = false;
    receive(cluster, partOf(madeUp(9, 2, DATA)));
    expect(taken(cluster)).toEqual([]);
    cluster.persistOne('C');
    expect(taken(cluster)).toMatchObject([{ type: 'appendResponse', result: { matchIndex: 9 } }]);
    expect(cluster.node('C').disk.snapshot?.metadata.index).toBe(9);
  });

  it('§7: a write that was in flight when a snapshot replaced the log does not make the new log durable', () => {
    const cluster = withLogs({ A: [], B: [], C: [1] }, 2);
    cluster.autoPersist = false;
    receive(cluster, appendRequest('AC', 2, [2, 1], [entryOf(3, 2), entryOf(4, 2), entryOf(5, 2)]));
    receive(cluster, partOf(madeUp(4, 3, DATA), 0, 6, 3));
    expect(cluster.node('C').writes).toHaveLength(2);
    cluster.persistOne('C');
    expect(cluster.raft('C').disk.durableIndex).toBeLessThan(4);
    cluster.persistOne('C');
    expect(cluster.raft('C').disk.durableIndex).toBe(4);
  });

  it('dissertation §6.3: log time continues from the snapshot if the server is elected right after it', () => {
    const cluster = clusterOf('ABC');
    const { metadata, data } = madeUp(9, 2, DATA);
    receive(cluster, partOf({ metadata: { ...metadata, timeMs: 7000 }, data }));
    cluster.settle();
    campaignUntilLeader(cluster, 'C');
    cluster.request('C', command(1));
    const { log } = cluster.raft('C');
    expect(log.at(log.lastIndex).payload).toMatchObject({ kind: 'command', timeMs: 7000 });
  });

  it('§7: a damaged snapshot is not installed, and is requested again from its start', () => {
    const cluster = wanting({});
    const good = madeUp(9, 2, DATA);
    const damaged = { ...good, data: bytes(1, 2, 3, 4, 5, 7) };
    expect(answersTo(cluster, partOf(damaged))).toMatchObject([
      { type: 'snapshotResponse', receivedBytes: 0 },
    ]);
    expect(cluster.node('C').restored).toBeNull();
    receive(cluster, partOf(good));
    expect(cluster.node('C').restored).toEqual(good);
  });

  it('§7: a deposed leader retries a command if the snapshot does not show whether it was applied', () => {
    const cluster = wanting();
    cluster.isLost = cutOff('A');
    const request = cluster.request('A', { kind: 'command', command: bytes(99), repeatable: true });
    cluster.settle();
    campaignUntilLeader(cluster, 'B');
    write(cluster, 12, 'B');
    cluster.heal();
    cluster.tick(8, 'B');
    expect(cluster.node('A').restored).not.toBeNull();
    cluster.tick(3);
    expect(outcome(cluster, 'A', request)).toBe('ok');
  });

  it('§7: an old snapshot never removes committed entries', () => {
    const cluster = wanting({});
    write(cluster, 5);
    cluster.tick(2, 'A');
    const before = logIn(cluster, 'C');
    const responses = answersTo(cluster, partOf(madeUp(3, 2, DATA)));
    expect(responses).toMatchObject([{ result: { kind: 'accepted', matchIndex: 7 } }]);
    expect(logIn(cluster, 'C')).toEqual(before);
    expect(cluster.node('C').restored).toBeNull();
  });

  it('§7: a server restarts from its snapshot and the entries after it', () => {
    const cluster = behind();
    cluster.heal();
    cluster.tick(6, 'A');
    write(cluster, 2);
    const snapshot = snapshotOf(cluster, 'C');
    cluster.restart('C');
    cluster.tick(5, 'A');
    expect(cluster.node('C').restored).toEqual(snapshot);
    expect(cluster.node('C').applied.map(({ index }) => index)).toEqual(
      Array.from({ length: 16 - snapshot.metadata.index }, (_, at) => snapshot.metadata.index + 1 + at),
    );
    expect(leaders(cluster)).toEqual(['A']);
  });
});
