import { expect, it, onTestFinished } from 'vitest';
import { concatenate } from '../../../../src/core/common/bytes.ts';
import { createRandom, nextInteger } from '../../../../src/core/common/random.ts';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import { crc32 } from '../../../../src/core/raft/checksum.ts';
import type { RaftSnapshot } from '../../../../src/core/raft/log-entry.ts';
import { createRaft } from '../../../../src/core/raft/state.ts';
import { encodeEnvelope } from '../../../../src/core/session/envelope.ts';
import { createState } from '../../../../src/node/replica/replica.ts';
import { Driver } from '../../../../src/node/driver/driver.ts';
import {
  SnapshotReceiver,
  type SnapshotReceiverDeps,
} from '../../../../src/node/driver/snapshot-receiver.ts';
import { patch } from '../../../sim/scenarios/tabs/patch.ts';
import type { StagingStorage, WriteBatch } from '../../../../src/node/storage/storage.ts';
import { configuration, id, logOf, options } from '../../../support/core-cluster.ts';
import { HeldStorage, settled } from '../../../support/held-storage.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

// A late chunk of an older snapshot restarts the transfer, while the disk and the decoder still work on the previous one.

const CHUNK_BYTES = 50;

function snapshotAt(index: number): RaftSnapshot {
  const { machine } = createState();
  const command = encodeTransaction([{ op: 'SET', key: 'key', val: String(index).repeat(CHUNK_BYTES) }]);
  machine.apply(encodeEnvelope({ kind: 'plain', command }), index, 0);
  const data = machine.snapshot();
  const place = { index, term: 2, timeMs: 0, configuration: configuration('ABC'), configurationIndex: 1 };
  return { metadata: { ...place, bytes: data.length, checksum: crc32(data) }, data };
}

const OLDER = snapshotAt(8);
const NEWER = snapshotAt(9);

/** A chunk replaces the earlier ones at once if it has offset 0, but is durable only when the test says so. */
class ChunkStorage extends HeldStorage {
  readonly chunkWrites: (() => void)[] = [];
  readonly #chunks = new Map<number, Uint8Array[]>();

  readonly staging: StagingStorage = {
    stage: async (index, offset, chunk) => {
      if (offset === 0) this.#chunks.set(index, []);
      await new Promise<void>((resolve) => this.chunkWrites.push(resolve));
      this.#chunks.get(index)?.push(chunk);
      return crc32(chunk);
    },
    read: () => Promise.resolve(null),
  };

  override write({ snapshot }: WriteBatch): Promise<void> {
    if (snapshot === null) return Promise.resolve();
    const { index, checksum } = snapshot.metadata;
    const isStored = crc32(concatenate(this.#chunks.get(index) ?? [])) === checksum;
    return isStored ? Promise.resolve() : Promise.reject(new Error('The snapshot is not stored.'));
  }
}

class Follower {
  readonly #clock = new ManualClock();
  readonly #storage = new ChunkStorage();
  readonly #machine = createState().machine;
  readonly #driver = new Driver(
    createRaft(options('C', { chunkBytes: CHUNK_BYTES }), {
      hardState: { term: 2, votedFor: null, commitIndex: 1 },
      snapshot: null,
      entries: logOf(configuration('ABC')),
    }),
    { tickMs: 10, firstRequest: 1, maxPausedMessages: 3 },
    {
      clock: this.#clock,
      storage: this.#storage,
      machine: this.#machine,
      send: () => undefined,
      onEvent: () => undefined,
      onTurn: () => undefined,
      onStop: () => undefined,
    },
  );

  /** Queues the first `bytes` of the snapshot for the next turn. */
  receive({ metadata, data }: RaftSnapshot, bytes = data.length): void {
    const envelope = { type: 'snapshotRequest', from: id('A'), to: id('C'), term: 2, metadata } as const;
    for (let offset = 0; offset < bytes; offset += CHUNK_BYTES)
      this.#driver.receive({ ...envelope, offset, part: data.subarray(offset, offset + CHUNK_BYTES) });
  }

  async runTurn(): Promise<void> {
    this.#clock.advance(0);
    await settled();
  }

  async finishWrite(): Promise<void> {
    this.#storage.chunkWrites.shift()?.();
    await settled();
  }

  async expectToCatchUp(label: string): Promise<void> {
    this.receive(NEWER);
    do {
      await this.finishWrite();
      await this.runTurn();
    } while (this.#storage.chunkWrites.length > 0);
    expect(this.#driver.stoppedReason, `${label}: the node keeps running`).toBeNull();
    expect(this.#machine.snapshot(), `${label}: the state is complete`).toEqual(NEWER.data);
  }
}

it('a transfer that restarts in the turn in which it completes does not install a partial state', async () => {
  const follower = new Follower();
  follower.receive(NEWER);
  await follower.runTurn();
  await follower.finishWrite();
  follower.receive(OLDER, CHUNK_BYTES);
  follower.receive(NEWER, CHUNK_BYTES);
  await follower.runTurn();
  await follower.expectToCatchUp('after the restart');
});

async function checkSeeds(): Promise<void> {
  for (let seed = 0; seed < 500; seed += 1) {
    const random = createRandom(seed);
    const follower = new Follower();
    for (let step = 0; step < 20; step += 1) {
      const choice = nextInteger(random, 0, 9);
      if (choice < 6)
        follower.receive(choice < 2 ? OLDER : NEWER, choice % 3 === 0 ? CHUNK_BYTES : undefined);
      else if (choice < 8) await follower.runTurn();
      else await follower.finishWrite();
    }
    await follower.expectToCatchUp(`seed ${seed}`);
  }
}

it('a follower installs a complete snapshot, however chunks, turns and writes interleave', checkSeeds);

it('the seeds catch the mutant loads-restarted-transfer', async () => {
  const apply = patch(SnapshotReceiver.prototype, 'load', (_, receiver) => (metadata) => {
    const { feed } = Reflect.get(receiver, 'deps') as SnapshotReceiverDeps;
    feed({ type: 'stateLoaded', metadata, level: 1 });
  });
  onTestFinished(apply());
  await expect(checkSeeds()).rejects.toThrow('the node keeps running');
});
