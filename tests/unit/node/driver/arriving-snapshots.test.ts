import { describe, expect, it } from 'vitest';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { FIRST_CLUSTER_VERSION, CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { crc32 } from '../../../../src/core/raft/checksum.ts';
import type { Effect, Input } from '../../../../src/core/raft/interface.ts';
import type { RaftSnapshot } from '../../../../src/core/raft/log-entry.ts';
import { step } from '../../../../src/core/raft/raft.ts';
import { createRaft, type Raft } from '../../../../src/core/raft/state.ts';
import { SessionMachine } from '../../../../src/core/session/machine.ts';
import { SnapshotReceiver } from '../../../../src/node/driver/snapshot-receiver.ts';
import { bytes, configuration, id, logOf, options } from '../../../support/core-cluster.ts';
import { settled } from '../../../support/held-storage.ts';

const DATA = bytes(1, 2, 3, 4, 5, 6, 7, 8, 9);

function snapshotAt(index: number, data = DATA): RaftSnapshot {
  const metadata = {
    index,
    term: 2,
    timeMs: 0,
    configuration: configuration('ABC'),
    configurationIndex: 1,
    bytes: data.length,
    checksum: crc32(data),
  };
  return { metadata, data };
}

/** A follower that stores snapshots in chunks. What it stores becomes durable when the test says so. */
class Follower {
  readonly raft: Raft = createRaft(options('C', { chunkBytes: 4 }), {
    hardState: { term: 2, votedFor: null, commitIndex: 1 },
    snapshot: null,
    entries: logOf(configuration('ABC')),
  });

  constructor() {
    this.input();
    this.input({ type: 'applied', index: 1, answers: [] });
  }

  input(...inputs: Input[]): Effect[] {
    return step(this.raft, inputs);
  }

  part({ metadata, data }: RaftSnapshot, from: number, to: number, leader = 'A', term = 2): Effect[] {
    const envelope = { from: id(leader), to: id('C'), term };
    const chunk = data.subarray(from, to);
    const message = { type: 'snapshotRequest' as const, ...envelope, metadata, offset: from, part: chunk };
    return this.input({ type: 'message', message });
  }

  staged({ metadata }: RaftSnapshot, count: number): Effect[] {
    return this.input({ type: 'partStaged', metadata, bytes: count });
  }

  loaded({ metadata }: RaftSnapshot, clusterVersion = FIRST_CLUSTER_VERSION): Effect[] {
    return this.input({ type: 'stateLoaded', metadata, level: clusterVersion });
  }
}

const kinds = (effects: readonly Effect[]): string[] =>
  effects.flatMap(({ type }) => (type === 'trace' ? [] : [type]));
const responses = (effects: readonly Effect[]): unknown[] =>
  effects.flatMap((effect): unknown[] => {
    if (effect.type !== 'send') return [];
    const { message } = effect;
    if (message.type === 'snapshotResponse') return [message.receivedBytes];
    return [message.type === 'appendResponse' ? message.result : message.type];
  });

describe('a large incoming snapshot', () => {
  it('is stored chunk by chunk, and a chunk is acknowledged once it is durable', () => {
    const follower = new Follower();
    const snapshot = snapshotAt(9);
    const first = follower.part(snapshot, 0, 3).filter(({ type }) => type !== 'trace');
    expect(first).toMatchObject([{ type: 'stagePart', offset: 0, part: bytes(1, 2, 3) }]);
    expect(kinds(follower.part(snapshot, 3, 6))).toEqual(['stagePart']);
    // A copy tells the leader how much is durable.
    expect(responses(follower.part(snapshot, 0, 3))).toEqual([0]);
    expect(responses(follower.staged(snapshot, 3))).toEqual([3]);
    expect(responses(follower.staged(snapshot, 6))).toEqual([6]);
    expect(follower.raft.snapshots.incoming?.chunks).toEqual([]);
  });

  it('replaces the log once its state is loaded, and is acknowledged once the replacement is durable', () => {
    const follower = new Follower();
    const snapshot = snapshotAt(9);
    follower.part(snapshot, 0, 9);
    expect(kinds(follower.staged(snapshot, 9))).toEqual(['loadState', 'send']);
    expect(follower.raft.snapshot).toBeNull();
    const effects = follower.loaded(snapshot, FIRST_CLUSTER_VERSION);
    expect(kinds(effects)).toEqual(['restore', 'persist', 'send']);
    expect(effects.find(({ type }) => type === 'persist')).toMatchObject({
      snapshot: { metadata: snapshot.metadata, data: null },
      truncateFrom: 1,
    });
    expect(effects.at(-1)).toMatchObject({ awaits: follower.raft.disk.lastSequence });
    expect(responses(effects)).toEqual([{ kind: 'accepted', matchIndex: 9 }]);
    expect(follower.raft).toMatchObject({ commitIndex: 9, appliedIndex: 9, snapshots: { incoming: null } });
  });

  it('resumes at the same offset after a leader change', () => {
    const follower = new Follower();
    const snapshot = snapshotAt(9);
    follower.part(snapshot, 0, 3);
    expect(responses(follower.part(snapshot, 0, 3, 'B', 3))).toEqual([0]);
    expect(responses(follower.staged(snapshot, 3))).toEqual([3]);
    expect(follower.part(snapshot, 3, 9, 'B', 3)).toMatchObject([{ type: 'stagePart', offset: 3 }]);
    expect(kinds(follower.staged(snapshot, 9))).toContain('loadState');
  });

  it('restarts if its chunks are inconsistent', () => {
    const follower = new Follower();
    const snapshot = snapshotAt(9);
    const damaged = { ...snapshot, data: bytes(1, 2, 3, 0, 0, 0, 7, 8, 9) };
    follower.part(snapshot, 0, 3);
    follower.part(damaged, 3, 9);
    const effects = follower.staged(snapshot, 9);
    expect(kinds(effects)).toEqual(['send']);
    expect(responses(effects)).toEqual([0]);
    expect(follower.raft.snapshots.incoming).toBeNull();
  });

  it('is abandoned if entries arrive instead, even if its state is already loaded', () => {
    const follower = new Follower();
    const snapshot = snapshotAt(3);
    follower.part(snapshot, 0, 9);
    follower.staged(snapshot, 9);
    const entries = [2, 3].map((index) => ({ index, term: 2, payload: { kind: 'noop' as const } }));
    const append = { type: 'appendRequest' as const, from: id('A'), to: id('C'), term: 2 };
    const place = { prevIndex: 1, prevTerm: 1, commitIndex: 3 };
    follower.input({ type: 'message', message: { ...append, ...place, entries } });
    expect(follower.raft.snapshots.incoming).toBeNull();
    expect(kinds(follower.loaded(snapshot))).toEqual([]);
    expect(follower.raft.log.lastIndex).toBe(3);
  });

  it('stops a server that does not support its cluster version', () => {
    const follower = new Follower();
    const snapshot = snapshotAt(9);
    follower.part(snapshot, 0, 9);
    follower.staged(snapshot, 9);
    expect(() => follower.loaded(snapshot, CLUSTER_VERSION + 1)).toThrow(/newer version/);
    expect(follower.raft.snapshot).toBeNull();
  });
});

describe('the storage for an incoming snapshot', () => {
  const machine = new SessionMachine(new KeyValueMachine());
  machine.upgrade(CLUSTER_VERSION, 1);
  const snapshot = snapshotAt(9, machine.snapshot());
  const { metadata, data } = snapshot;

  it('receives writes one at a time and in order, skipping those that the core no longer needs', async () => {
    const asked: number[] = [];
    const fed: Input[] = [];
    let isComing = true;
    let store = (): void => undefined;
    const receiver = new SnapshotReceiver({
      machine,
      // No two of the chunks below fit into one write.
      chunkBytes: 2,
      maxClusterVersion: CLUSTER_VERSION,
      isComing: () => isComing,
      staging: {
        stage: (_index, offset) => {
          asked.push(offset);
          return new Promise((resolve) => {
            store = () => resolve(0);
          });
        },
        read: () => Promise.resolve(null),
      },
      feed: (input) => fed.push(input),
      fail: (error) => {
        throw error;
      },
    });
    for (const offset of [0, 5, 10]) receiver.stage(metadata, offset, data.subarray(offset, offset + 5));
    await settled();
    expect([asked, fed]).toEqual([[0], []]);
    store();
    await settled();
    expect(asked).toEqual([0, 5]);
    expect(fed).toEqual([{ type: 'partStaged', metadata, bytes: 5 }]);
    isComing = false;
    store();
    await settled();
    expect(asked).toEqual([0, 5]);
    // The same snapshot comes again. A chunk of the first time is still there, but not the one before it.
    isComing = true;
    receiver.stage(metadata, 15, data.subarray(15, 20));
    receiver.stage(metadata, 0, data.subarray(0, 5));
    await settled();
    expect(asked).toEqual([0, 5, 0]);
  });

  it('is not read back, because the chunks are decoded as they arrive', async () => {
    const fed: Input[] = [];
    const other = new SessionMachine(new KeyValueMachine());
    const receiver = new SnapshotReceiver({
      machine: other,
      chunkBytes: 20,
      maxClusterVersion: CLUSTER_VERSION,
      isComing: () => true,
      staging: {
        stage: () => Promise.resolve(0),
        read: () => Promise.reject(new Error('no read is needed')),
      },
      feed: (input) => fed.push(input),
      fail: (error) => {
        throw error;
      },
    });
    // The cluster version alone spans several of these chunks.
    for (let at = 0; at < data.length; at += 3) receiver.stage(metadata, at, data.subarray(at, at + 3));
    await receiver.settled();
    receiver.load(metadata);
    expect(fed.at(-1)).toEqual({ type: 'stateLoaded', metadata, level: CLUSTER_VERSION });
    expect(other.snapshot()).not.toEqual(data);
    receiver.install();
    expect(other.snapshot()).toEqual(data);
  });
});
