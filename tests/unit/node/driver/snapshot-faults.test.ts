import { describe, expect, it, vi } from 'vitest';
import { concatenate } from '../../../../src/core/common/bytes.ts';
import {
  encodeVersionOnlySnapshot,
  FIRST_CLUSTER_VERSION,
  CLUSTER_VERSION,
} from '../../../../src/core/common/cluster-version.ts';
import type { Input } from '../../../../src/core/raft/interface.ts';
import type { SnapshotMetadata } from '../../../../src/core/raft/log-entry.ts';
import { readState } from '../../../../src/node/replica/load-state.ts';
import { SnapshotReceiver } from '../../../../src/node/driver/snapshot-receiver.ts';
import { SnapshotTaker, type SnapshotTakerDeps } from '../../../../src/node/driver/snapshot-taker.ts';
import type { StagingStorage } from '../../../../src/node/storage/storage.ts';
import type { InShortTasks } from '../../../../src/shared/base/clock.ts';
import { settled } from '../../../support/held-storage.ts';

// What happens to a snapshot in chunks when the storage fails, or when it is no longer wanted.

const BROKEN = new Error('the disk is broken');

describe('the snapshot taker', () => {
  function rig(
    sizes: number[],
    staging: Partial<StagingStorage> | null,
    more: Partial<SnapshotTakerDeps> = {},
  ) {
    const fed: Input[] = [];
    const failures: unknown[] = [];
    const state = { isCapturing: false };
    function* capture(): Generator<Uint8Array<ArrayBuffer>, void> {
      state.isCapturing = true;
      try {
        for (const size of sizes) yield new Uint8Array(size);
      } finally {
        state.isCapturing = false;
      }
    }
    const taker = new SnapshotTaker({
      machine: { capture, snapshot: () => Uint8Array.of(7) },
      staging: staging as StagingStorage | null,
      chunkBytes: 10,
      logBytes: () => 0,
      settled: () => Promise.resolve(),
      feed: (input) => fed.push(input),
      fail: (error) => failures.push(error),
      ...more,
    });
    taker.take(5);
    return { taker, fed, failures, state };
  }

  it('takes a snapshot in one piece if the storage cannot stage chunks or it fills exactly one chunk', () => {
    expect(rig([20], null).fed).toEqual([{ type: 'snapshotTaken', index: 5, data: Uint8Array.of(7) }]);
    expect(rig([4, 6], {}).fed).toEqual([{ type: 'snapshotTaken', index: 5, data: new Uint8Array(10) }]);
  });

  it('stages data at four times the log’s growth rate, at most 16 chunks per turn', async () => {
    const turns: string[] = [];
    const grown = [0, 10, 10, 1000, 1000, 1000];
    const stageAll: StagingStorage['stageAll'] = (index, offset, chunks) => {
      turns.push(`${index}: ${offset}+${chunks.length}`);
      return Promise.resolve(chunks.map(() => 0));
    };
    const { fed } = rig(Array<number>(23).fill(10), { stageAll }, { logBytes: () => grown.shift() ?? 0 });
    await settled();
    expect(turns).toEqual(['5: 0+1', '5: 10+3', '5: 40+1', '5: 50+16', '5: 210+2']);
    expect(fed).toMatchObject([{ type: 'snapshotStaged', index: 5, bytes: 230 }]);
  });

  it('writes every chunk to a storage that lacks stageAll, however fast the log grows', async () => {
    const stage = vi.fn<StagingStorage['stage']>().mockResolvedValue(0);
    rig([10, 10, 10], { stage }, { logBytes: () => 1000 });
    await settled();
    expect(stage.mock.calls.map(([index, offset]) => [index, offset])).toEqual([
      [5, 0],
      [5, 10],
      [5, 20],
    ]);
  });

  it('waits for a chunk that is being stored, and stores nothing if it is cancelled meanwhile', async () => {
    const stage = vi.fn<StagingStorage['stage']>().mockResolvedValue(0);
    let proceed = (): void => undefined;
    const { taker, fed, state } = rig(
      [10, 10, 10],
      { stage },
      { settled: () => new Promise((resolve) => (proceed = resolve)) },
    );
    await settled();
    taker.cancel();
    proceed();
    await settled();
    expect([stage.mock.calls, fed, state.isCapturing]).toEqual([[], [], false]);
  });

  it('releases the captured state if there is no space, and stops the node if the storage fails', async () => {
    const full = rig([10, 10, 10], { stage: () => Promise.resolve(null) });
    const broken = rig([10, 10, 10], { stage: () => Promise.reject(BROKEN) });
    await settled();
    expect([full.fed, full.failures, full.state.isCapturing]).toEqual([
      [{ type: 'snapshotFailed', index: 5 }],
      [],
      false,
    ]);
    expect([broken.fed, broken.failures]).toEqual([[], [BROKEN]]);
  });
});

const METADATA = { index: 9, bytes: 30 } as SnapshotMetadata;

describe('the snapshot receiver', () => {
  function rig(staging: Partial<StagingStorage> | null, inShortTasks?: InShortTasks) {
    const fed: Input[] = [];
    const failures: unknown[] = [];
    const restoring = { add: vi.fn(), finish: vi.fn() };
    const core = { isComing: true };
    const receiver = new SnapshotReceiver({
      machine: { restoring: () => restoring },
      staging: staging as StagingStorage | null,
      chunkBytes: 10,
      maxClusterVersion: CLUSTER_VERSION,
      inShortTasks,
      isComing: () => core.isComing,
      feed: (input) => fed.push(input),
      fail: (error) => failures.push(error),
    });
    return { receiver, fed, failures, restoring, core };
  }
  const stage = () => Promise.resolve(0);

  function arrive(receiver: SnapshotReceiver): void {
    for (const offset of [0, 10, 20]) receiver.stage(METADATA, offset, new Uint8Array(10));
  }

  async function store(receiver: SnapshotReceiver, data: Uint8Array): Promise<SnapshotMetadata> {
    const metadata = { ...METADATA, bytes: data.length };
    receiver.stage(metadata, 0, data);
    await receiver.settled();
    return metadata;
  }

  it('stages a copy of each part with isNeeded set, and ignores out-of-sequence parts', async () => {
    const spy = vi.fn<StagingStorage['stage']>().mockResolvedValue(0);
    const { receiver, fed } = rig({ stage: spy });
    const part = new Uint8Array(100).subarray(0, 1);
    for (const [index, offset] of [
      [9, 1],
      [9, 0],
      [8, 1],
      [9, 2],
      [9, 1],
    ] as const)
      receiver.stage({ ...METADATA, index }, offset, part);
    await receiver.settled();
    const staged = spy.mock.calls.map(([index, offset, { buffer }, isNeeded]) => [
      index,
      offset,
      buffer.byteLength,
      isNeeded,
    ]);
    expect(staged).toEqual([
      [9, 0, 1, true],
      [9, 1, 1, true],
    ]);
    expect(fed).toEqual([1, 2].map((bytes) => ({ type: 'partStaged', metadata: METADATA, bytes })));
  });

  it('merges chunks that arrive during a write, up to four times the chunk size', async () => {
    const spy = vi.fn<StagingStorage['stage']>().mockResolvedValue(0);
    const { receiver, fed } = rig({ stage: spy });
    const chunks = [1, 2, 3, 4, 5, 6].map((byte) => new Uint8Array(10).fill(byte));
    for (const [at, chunk] of chunks.entries()) {
      receiver.stage(METADATA, 10 * at, chunk);
      if (at === 0) await Promise.resolve(); // the first write starts
    }
    await receiver.settled();
    expect(spy.mock.calls.map(([, offset, bytes]) => [offset, bytes])).toEqual([
      [0, chunks[0]],
      [10, concatenate(chunks.slice(1, 5))],
      [50, chunks[5]],
    ]);
    expect(fed).toEqual([10, 50, 60].map((bytes) => ({ type: 'partStaged', metadata: METADATA, bytes })));
  });

  it('stops the node if a chunk cannot be stored, but not if the storage does not support chunks', async () => {
    const broken = rig({ stage: () => Promise.reject(BROKEN) });
    const without = rig(null);
    for (const { receiver } of [broken, without]) receiver.stage(METADATA, 0, new Uint8Array(5));
    await settled();
    expect([broken.fed, broken.failures, without.failures]).toEqual([[], [BROKEN], []]);
  });

  it('reports a chunk that it cannot decode only after the checksum has matched', async () => {
    const { receiver, restoring, failures } = rig({ stage });
    restoring.add.mockImplementationOnce(() => {
      throw BROKEN;
    });
    arrive(receiver);
    await receiver.settled();
    expect([restoring.add.mock.calls.length, failures]).toEqual([1, []]);
    expect(() => receiver.load(METADATA)).toThrow(BROKEN);
  });

  it('does not store the queued chunks of a transfer that has restarted', async () => {
    const spy = vi.fn<StagingStorage['stage']>().mockResolvedValue(0);
    const { receiver } = rig({ stage: spy });
    const first = new Uint8Array(10).fill(1);
    arrive(receiver);
    receiver.stage(METADATA, 0, first);
    await receiver.settled();
    expect(spy.mock.calls).toEqual([[METADATA.index, 0, first, true]]);
  });

  it('restarts if the snapshot is sent again', async () => {
    const { receiver, restoring, fed } = rig({ stage });
    restoring.add.mockImplementationOnce(() => {
      throw BROKEN;
    });
    arrive(receiver);
    await receiver.settled();
    arrive(receiver);
    await receiver.settled();
    receiver.load(METADATA);
    expect(fed.at(-1)).toEqual({ type: 'stateLoaded', metadata: METADATA, level: FIRST_CLUSTER_VERSION });
  });

  it('reports a cluster version that is too high, although it cannot decode the state', async () => {
    const { receiver, restoring, fed } = rig({ stage });
    restoring.add.mockImplementation(() => {
      throw BROKEN;
    });
    const metadata = await store(receiver, encodeVersionOnlySnapshot(CLUSTER_VERSION + 1));
    receiver.load(metadata);
    expect(fed.at(-1)).toEqual({ type: 'stateLoaded', metadata, level: CLUSTER_VERSION + 1 });
  });

  it('throws if it cannot decode a state with its own cluster version', async () => {
    const { receiver, restoring } = rig({ stage });
    restoring.add.mockImplementation(() => {
      throw BROKEN;
    });
    const metadata = await store(receiver, encodeVersionOnlySnapshot(CLUSTER_VERSION));
    expect(() => receiver.load(metadata)).toThrow(BROKEN);
  });

  it('installs a loaded state once, and never installs a discarded one', async () => {
    for (const end of ['install', 'forget'] as const) {
      const { receiver, restoring } = rig({ stage });
      arrive(receiver);
      await receiver.settled();
      receiver.load(METADATA);
      receiver[end]();
      expect(() => receiver.install()).toThrow('not loaded');
      expect([restoring.add.mock.calls.length, restoring.finish.mock.calls.length]).toEqual([
        3,
        Number(end === 'install'),
      ]);
    }
  });

  describe('in short tasks', () => {
    const chunk = Uint8Array.from({ length: 40_000 }, (_, at) => Math.floor(at / 1000));

    async function afterFirstTask() {
      let proceed = (): void => undefined;
      const parts = rig({ stage }, async (items, work) => {
        for (const item of [...items]) {
          work(item);
          await new Promise<void>((resolve) => (proceed = resolve));
        }
      });
      parts.receiver.stage(METADATA, 0, chunk);
      await settled();
      const runTasks = async (count: number) => {
        for (let left = count; left > 0; left -= 1) {
          proceed();
          await settled();
        }
      };
      const slices = () => parts.restoring.add.mock.calls.map(([slice]) => slice as Uint8Array);
      return { ...parts, runTasks, slices };
    }

    it('decodes a chunk in slices, and acknowledges it after the last one', async () => {
      const { fed, slices, runTasks } = await afterFirstTask();
      expect([slices().length, fed]).toEqual([1, []]);
      await runTasks(3);
      expect(slices().map(({ length }) => length)).toEqual([16_384, 16_384, 7232]);
      expect(concatenate(slices())).toEqual(chunk);
      expect(fed).toEqual([{ type: 'partStaged', metadata: METADATA, bytes: chunk.length }]);
    });

    it('does not load the state between two decoding tasks', async () => {
      const { receiver, fed, slices, runTasks } = await afterFirstTask();
      receiver.load({ ...METADATA, bytes: chunk.length });
      expect(fed).toEqual([]);
      await runTasks(3);
      expect(slices()).toHaveLength(3);
    });
  });

  it('does not load a state that the core no longer expects', async () => {
    const { receiver, core, fed } = rig({ stage });
    arrive(receiver);
    core.isComing = false;
    receiver.load(METADATA);
    await settled();
    expect(fed).toEqual([]);
  });
});

describe('reading a stored state', () => {
  it('gets the cluster version from the first bytes, and prefetches one read while the state is decoded', async () => {
    const steps: string[] = [];
    const readChunks: StagingStorage['readChunks'] = (index, offset, length) => {
      steps.push(`read ${index} ${offset}+${length}`);
      const chunk = new Uint8Array(12);
      if (offset === 0) chunk.set(encodeVersionOnlySnapshot(3));
      return Promise.resolve([chunk.subarray(0, 4), chunk.subarray(4), new Uint8Array(3)]);
    };
    const add = async (): Promise<void> => {
      await settled();
      steps.push('added');
    };
    expect(await readState({ readChunks } as StagingStorage, METADATA, 10, add, () => true)).toBe(3);
    expect(steps).toEqual(['read 9 0+10', 'read 9 15+10', 'added', 'added']);
  });

  it.each([null, new Uint8Array(), BROKEN])(
    'fails if a later read’s result is %j, however slowly the state is decoded',
    async (second) => {
      const read: StagingStorage['read'] = async (_, offset) => {
        if (offset > 0 && second instanceof Error) throw second;
        return Promise.resolve(offset === 0 ? new Uint8Array(10) : (second as Uint8Array | null));
      };
      const isWanted = (clusterVersion: number): boolean => clusterVersion === FIRST_CLUSTER_VERSION;
      await expect(readState({ read } as StagingStorage, METADATA, 10, settled, isWanted)).rejects.toThrow(
        /lost a part|broken/,
      );
    },
  );
});
