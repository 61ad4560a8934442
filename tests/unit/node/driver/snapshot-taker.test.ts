import { describe, expect, it } from 'vitest';
import { concatenate, DecodeError } from '../../../../src/core/common/bytes.ts';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { crc32, joinedChecksum } from '../../../../src/core/raft/checksum.ts';
import type { Input } from '../../../../src/core/raft/interface.ts';
import { encodeEnvelope } from '../../../../src/core/session/envelope.ts';
import { SessionMachine } from '../../../../src/core/session/machine.ts';
import { SnapshotTaker } from '../../../../src/node/driver/snapshot-taker.ts';
import type { StagingStorage } from '../../../../src/node/storage/storage.ts';

const CHUNK_BYTES = 200;

/** A state machine, and a storage that stores a chunk when the test says so. */
class Scene {
  readonly machine = new SessionMachine(new KeyValueMachine());
  readonly pieces: Uint8Array[] = [];
  readonly fed: Input[] = [];
  readonly failures: unknown[] = [];
  #revision = 0;
  #respond: (checksum: number | null) => void = () => undefined;

  readonly taker = new SnapshotTaker({
    machine: this.machine,
    chunkBytes: CHUNK_BYTES,
    logBytes: () => 0,
    settled: () => Promise.resolve(),
    staging: {
      stage: (_index, offset, chunk) => {
        expect(offset).toBe(this.staged.length);
        this.pieces.push(chunk);
        return new Promise((resolve) => {
          this.#respond = resolve;
        });
      },
      read: () => Promise.resolve(null),
    },
    feed: (input) => this.fed.push(input),
    fail: (error) => this.failures.push(error),
  });

  constructor(keys: number) {
    this.machine.upgrade(CLUSTER_VERSION, 1);
    for (let key = 0; key < keys; key += 1) this.put(`key ${key}`, `first value ${key}`);
  }

  put(key: string, val: string): void {
    this.#run([{ op: 'SET', key, val }]);
  }

  delete(key: string): void {
    this.#run([{ op: 'SET', key, val: null }]);
  }

  #run(instructions: Parameters<typeof encodeTransaction>[0]): void {
    this.#revision += 1;
    const command = encodeEnvelope({ kind: 'plain', command: encodeTransaction(instructions) });
    this.machine.apply(command, this.#revision, 0);
  }

  get staged(): Uint8Array {
    return concatenate(this.pieces);
  }

  /** The storage has stored the newest chunk, or has no room for it. */
  async settle(hasRoom = true): Promise<void> {
    const chunk = this.pieces.at(-1) ?? new Uint8Array();
    this.#respond(hasRoom ? crc32(chunk) : null);
    await new Promise((resolve) => setTimeout(resolve));
  }
}

describe('taking a snapshot', () => {
  it('a snapshot that fits into one chunk is taken at once, and not staged', () => {
    const scene = new Scene(2);
    scene.taker.take(7);
    expect(scene.fed).toEqual([{ type: 'snapshotTaken', index: 7, data: scene.machine.snapshot() }]);
    expect(scene.pieces).toEqual([]);
  });

  it('a large snapshot captures a point-in-time state despite concurrent writes, deletions and reads', async () => {
    const scene = new Scene(100);
    const before = scene.machine.snapshot();
    scene.taker.take(7);
    for (let round = 0; scene.fed.length === 0; round += 1) {
      scene.put(`key ${99 - round}`, `second value of ${99 - round}`);
      scene.put(`key ${99 - round}`, 'third');
      scene.delete(`key ${50 + (round % 40)}`);
      scene.put(`key ${50 + (round % 40)}`, 'again');
      scene.put(`new key ${round}`, 'new');
      expect(scene.machine.snapshot()).not.toEqual(before);
      await scene.settle();
    }
    expect(scene.pieces.length).toBeGreaterThan(8);
    expect(scene.staged).toEqual(before);
    const { length: bytes } = before;
    expect(scene.fed).toEqual([{ type: 'snapshotStaged', index: 7, bytes, checksum: crc32(before) }]);
  });

  it.each([
    [0, 1],
    [500, 16],
  ])(
    'with %i bytes of entries between two turns, a turn has up to %i chunks, and the log stays small',
    async (perTurn, most) => {
      const { machine } = new Scene(2000);
      const turns: (readonly Uint8Array[])[] = [];
      const fed = await new Promise<Input>((feed, fail) => {
        const staging: StagingStorage = {
          stage: () => Promise.reject(new Error('all pieces come through stageAll')),
          stageAll: (_index, offset, chunks) => {
            expect(offset).toBe(concatenate(turns.flat()).length);
            turns.push(chunks);
            return Promise.resolve(chunks.map((chunk) => crc32(chunk)));
          },
          read: () => Promise.resolve(null),
        };
        const deps = {
          machine,
          staging,
          feed,
          fail,
          chunkBytes: CHUNK_BYTES,
          settled: () => Promise.resolve(),
        };
        new SnapshotTaker({ ...deps, logBytes: () => perTurn * turns.length }).take(7);
      });
      const whole = machine.snapshot();
      expect(fed).toEqual({ type: 'snapshotStaged', index: 7, bytes: whole.length, checksum: crc32(whole) });
      expect(Math.max(...turns.map(({ length }) => length))).toBeLessThanOrEqual(most);
      expect(perTurn * turns.length).toBeLessThan(whole.length / 4);
    },
  );

  it('most chunks stay the same when a few keys change', async () => {
    const scene = new Scene(500);
    const take = async (index: number): Promise<Set<string>> => {
      const { length } = scene.fed;
      scene.pieces.length = 0;
      scene.taker.take(index);
      while (scene.fed.length === length) await scene.settle();
      return new Set(scene.pieces.map((chunk) => chunk.join()));
    };
    const first = await take(500);
    scene.put('key 250', 'a value that is much longer than the one before it');
    scene.delete('key 20');
    const second = await take(502);
    const changed = [...second].filter((chunk) => !first.has(chunk));
    expect(second.size).toBeGreaterThan(30);
    // The start, the end, and some around each of the two keys.
    expect(changed.length).toBeLessThan(second.size / 4);
  });

  it('a snapshot is aborted if there is no space for it or its state is replaced', async () => {
    const full = new Scene(100);
    full.taker.take(7);
    await full.settle();
    await full.settle(false);
    expect(full.fed).toEqual([{ type: 'snapshotFailed', index: 7 }]);
    const replaced = new Scene(100);
    replaced.taker.take(7);
    await replaced.settle();
    const { length } = replaced.pieces;
    replaced.taker.cancel();
    await replaced.settle();
    expect(replaced.pieces).toHaveLength(length);
    expect(replaced.fed).toEqual([]);
    expect([...full.failures, ...replaced.failures]).toEqual([]);
  });
});

it('a checksum is the same whether computed in one pass, in chunks or from the chunks’ checksums', () => {
  expect(crc32(new TextEncoder().encode('123456789'))).toBe(0xcbf43926);
  const bytes = Uint8Array.from({ length: 300 }, (_, at) => (at * at) % 251);
  for (let from = 0; from < 9; from += 1)
    for (let to = from; to < 300; to += 7) {
      const whole = crc32(bytes.slice(from));
      const first = bytes.subarray(from, to);
      const second = bytes.subarray(to);
      expect(crc32(second, crc32(first))).toBe(whole);
      expect(joinedChecksum(crc32(first), crc32(second), second.length)).toBe(whole);
    }
});

describe('restoring a snapshot from chunks', () => {
  it('produces the same state for any chunk boundaries, and changes nothing before the last chunk', () => {
    const { machine } = new Scene(30);
    const open = encodeEnvelope({ kind: 'open', ttlMs: 1000 });
    machine.apply(open, 31, 0);
    const snapshot = machine.snapshot();
    for (const chunkBytes of [1, 2, 7, 100, snapshot.length - 1, snapshot.length]) {
      const other = new Scene(3);
      const restoring = other.machine.restoring();
      for (let at = 0; at < snapshot.length; at += chunkBytes) {
        restoring.add(snapshot.slice(at, at + chunkBytes));
        other.put('key 1', `changed meanwhile, at ${at}`);
      }
      const before = other.machine.snapshot();
      expect(before).not.toEqual(snapshot);
      restoring.finish();
      expect(other.machine.snapshot()).toEqual(snapshot);
      expect(other.machine.bytes).toBe(machine.bytes);
    }
  });

  it('rejects a snapshot with a missing chunk, and keeps the current state', () => {
    const snapshot = new Scene(30).machine.snapshot();
    for (const length of [0, 1, 20, 500]) {
      const { machine } = new Scene(3);
      const before = machine.snapshot();
      const restoring = machine.restoring();
      restoring.add(snapshot.slice(0, length));
      expect(() => restoring.finish()).toThrow(DecodeError);
      expect(machine.snapshot()).toEqual(before);
    }
  });
});
