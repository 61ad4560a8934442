import { describe, expect, it } from 'vitest';
import { CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import type { Effect, Input } from '../../../../src/core/raft/interface.ts';
import { step } from '../../../../src/core/raft/raft.ts';
import { createRaft, type Raft } from '../../../../src/core/raft/state.ts';
import {
  command,
  configuration,
  id,
  logOf,
  options,
  type CoreCluster,
} from '../../../support/core-cluster.ts';
import { clusterOf, led, ofType, record } from '../../../paper/support/claims.ts';

const OPTIONS = { snapshotEntries: 5, maxAppendBytes: 3, maxPendingRequests: 99, chunkBytes: 4 };

function write(cluster: CoreCluster, count: number): void {
  for (let value = 0; value < count; value += 1) {
    cluster.request('A', command(value));
    cluster.settle();
  }
  cluster.tick(1, 'A');
}

const chunksRead = (effects: readonly Effect[]): number =>
  effects.filter(({ type }) => type === 'sendPart').length;

describe('a snapshot of more than one chunk', () => {
  it('is sent from storage chunk by chunk and is not kept in memory', () => {
    const cluster = led(clusterOf('ABCDE', { overrides: OPTIONS }));
    const away = [id('D'), id('E')];
    cluster.isLost = ({ from, to }) => away.includes(from) || away.includes(to);
    write(cluster, 12);
    const { raft, disk, effects } = cluster.node('A');
    expect(raft.snapshot).toEqual({ metadata: disk.snapshot?.metadata, data: null });
    expect(disk.snapshot?.data.length).toBeGreaterThan(4);
    expect(chunksRead(effects)).toBe(0);
    cluster.heal();
    const seen = record(cluster);
    cluster.tick(8, 'A');
    for (const name of ['D', 'E']) {
      expect(cluster.node(name).restored).toEqual(disk.snapshot);
      expect(cluster.raft(name).commitIndex).toBe(raft.commitIndex);
      // It was large there, too.
      expect(cluster.raft(name).snapshot?.data).toBeNull();
    }
    expect(chunksRead(effects)).toBe(ofType(seen, 'snapshotRequest').length);
    expect(chunksRead(effects)).toBeGreaterThan(6);
  });

  it('stays in storage until a member has finished receiving it', () => {
    const cluster = led(clusterOf('ABC', { overrides: OPTIONS }));
    cluster.isLost = ({ from, to }) => [from, to].includes(id('C'));
    write(cluster, 12);
    const first = cluster.raft('A').snapshot?.metadata.index;
    const kept = (): unknown[] =>
      cluster
        .node('A')
        .effects.splice(0)
        .flatMap((effect) =>
          effect.type === 'persist' && effect.snapshot !== null ? [effect.inTransfer] : [],
        );
    cluster.isLost = ({ type, to }) => type === 'snapshotRequest' && to === id('C');
    cluster.tick(4, 'A');
    kept();
    write(cluster, 12);
    const whileGetting = kept();
    expect(whileGetting.length).toBeGreaterThan(0);
    for (const indexes of whileGetting) expect(indexes).toEqual([first]);
    cluster.heal();
    cluster.tick(30, 'A');
    expect(cluster.raft('C').commitIndex).toBe(cluster.raft('A').commitIndex);
    kept();
    write(cluster, 12);
    expect(new Set(kept())).toEqual(new Set([undefined]));
  });

  it('is not retained for an unreachable learner, and is offered again when the learner returns', () => {
    const cluster = led(clusterOf('ABC', { learners: 'D', overrides: OPTIONS }));
    const isAway = ({ from, to }: { from: string; to: string }): boolean => [from, to].includes(id('D'));
    cluster.isLost = isAway;
    write(cluster, 12);
    const transfer = (): unknown => cluster.raft('A').leadership?.progress.get(id('D'))?.transfer;
    cluster.isLost = ({ type }) => type === 'snapshotRequest';
    for (let tick = 0; tick < 15; tick += 1) cluster.tick(1, 'A');
    expect(transfer()).not.toBeNull();
    cluster.isLost = isAway;
    for (let tick = 0; tick < 60; tick += 1) cluster.tick(1, 'A');
    expect(transfer()).toBeNull();
    cluster.heal();
    for (let tick = 0; tick < 30; tick += 1) cluster.tick(1, 'A');
    expect(cluster.raft('D').commitIndex).toBe(cluster.raft('A').commitIndex);
  });

  it('stays in memory if an earlier release stored it in one piece', () => {
    const cluster = led(clusterOf('ABC', { overrides: OPTIONS }));
    write(cluster, 12);
    const { disk } = cluster.node('A');
    const raft = createRaft(options('A', OPTIONS), disk);
    expect(step(raft, [])[0]).toEqual({ type: 'restore', snapshot: disk.snapshot });
    step(raft, [{ type: 'persisted', sequence: 1 }]);
    expect(raft.snapshot).toEqual(disk.snapshot);
  });

  it('stays in storage after a restart, and the server still knows its cluster version', () => {
    const cluster = led(clusterOf('ABC', { overrides: OPTIONS }));
    write(cluster, 12);
    const { disk } = cluster.node('A');
    if (disk.snapshot === null) throw new Error('A has taken a snapshot');
    const { metadata } = disk.snapshot;
    const stored = { ...disk, snapshot: { metadata, data: null }, snapshotVersion: CLUSTER_VERSION };
    const raft = createRaft(options('A', OPTIONS), stored);
    expect(raft.snapshot?.data).toBeNull();
    expect(raft.versions.history).toEqual([{ index: metadata.index, level: CLUSTER_VERSION }]);
    expect(step(raft, []).map(({ type }) => type)).not.toContain('restore');
  });
});

describe('a snapshot that is streamed to storage', () => {
  /** Runs a server that is alone, until it has nothing more to do. Returns the effects. */
  function run(raft: Raft, first: readonly Input[]): Effect[] {
    const all: Effect[] = [];
    for (let inputs = first; inputs.length > 0;) {
      const effects = step(raft, inputs);
      all.push(...effects);
      inputs = effects.flatMap((effect): Input[] => {
        if (effect.type === 'persist') return [{ type: 'persisted', sequence: effect.sequence }];
        if (effect.type !== 'apply') return [];
        return [{ type: 'applied', index: effect.entries.at(-1)?.index ?? 0, answers: [] }];
      });
    }
    return all;
  }

  const alone = (): Raft =>
    createRaft(options('A', OPTIONS), {
      hardState: { term: 1, votedFor: null, commitIndex: 0 },
      snapshot: null,
      entries: logOf(configuration('A'), 1, 1, 1, 1, 1),
    });
  const asked = (effects: readonly Effect[]): number[] =>
    effects.flatMap((effect) => (effect.type === 'snapshot' ? [effect.index] : []));

  it('does not block applying entries, and compacts the log when its metadata is written', () => {
    const raft = alone();
    expect(asked(run(raft, [{ type: 'tick' }]))).toEqual([7]);
    run(raft, [{ type: 'request', request: 1, operation: command(1) }]);
    expect(raft.appliedIndex).toBe(8);
    const [write] = run(raft, [{ type: 'snapshotStaged', index: 7, bytes: 900, checksum: 5 }]).filter(
      ({ type }) => type === 'persist',
    );
    expect(write).toMatchObject({
      snapshot: { metadata: { index: 7, term: 2, bytes: 900, checksum: 5 }, data: null },
      compactTo: 7,
    });
    expect([raft.log.firstIndex, raft.log.lastIndex]).toEqual([8, 8]);
  });

  it('leaves the log unchanged if it fails, and can be requested again', () => {
    const raft = alone();
    run(raft, [{ type: 'tick' }]);
    run(raft, [{ type: 'snapshotFailed', index: 7 }]);
    expect([raft.snapshot, raft.log.firstIndex]).toEqual([null, 1]);
    expect(asked(run(raft, [{ type: 'compact' }]))).toEqual([7]);
  });
});
