import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { crc32 } from '../../../../src/core/raft/checksum.ts';
import type { SnapshotMetadata } from '../../../../src/core/raft/log-entry.ts';
import {
  checkChunks,
  StoredChunks,
  stageInTurn,
  type StoredChunk,
} from '../../../../src/node/storage/chunks.ts';

const chunkOf = (id: number, digest: string): StoredChunk => ({ id, bytes: 10, digest, checksum: 1 });

it('a chunk written after its snapshot was superseded is ignored, and deleted later', () => {
  const chunks = new StoredChunks();
  chunks.add(5, 0, chunkOf(chunks.newId(), 'begin'));
  const late = chunkOf(chunks.newId(), 'late');
  chunks.replaced(8, []);
  chunks.add(5, 10, late);
  expect(chunks.withDigest('late')).toBeNull();
  expect(chunks.obsolete(9, [])).toEqual([late.id]);
  expect(() => chunks.add(9, 10, chunkOf(chunks.newId(), 'stray'))).toThrow(
    'no piece of the snapshot at 9 is stored',
  );
});

/** A store's chunks, whose contents are single letters of ten bytes. */
class Store {
  readonly pieces = new StoredChunks();

  /** Returns the ids. */
  stage(index: number, letters: string): number[] {
    return Array.from(letters, (digest, at) => {
      const chunk = this.pieces.withDigest(digest) ?? {
        id: this.pieces.newId(),
        bytes: 10,
        digest,
        checksum: 1,
      };
      this.pieces.add(index, 10 * at, chunk);
      return chunk.id;
    });
  }

  /** Returns the ids that the write deletes. */
  write(index: number, letters: string, inTransfer?: number[]): number[] {
    const named = letters === '' ? [] : this.pieces.staged(index, 10 * letters.length);
    const obsolete = this.pieces.obsolete(index, named, inTransfer);
    this.pieces.replaced(index, named, inTransfer);
    return obsolete.sort();
  }

  read(index: number, offset = 0, length = 100): string | undefined {
    return this.pieces
      .find(index, offset, length)
      ?.map(({ chunk, from, to }) => `${chunk.digest}${from}-${to}`)
      .join(' ');
  }
}

it('snapshots share equal chunks, and a write deletes those that no snapshot needs', () => {
  const store = new Store();
  expect([store.stage(5, 'ab'), store.write(5, 'ab')]).toEqual([[1, 2], []]);
  expect([store.stage(7, 'bc'), store.stage(9, 'd'), store.write(7, 'bc', [5])]).toEqual([[2, 3], [4], []]);
  expect([store.read(5), store.write(9, 'd'), store.read(5), store.read(7)]).toEqual([
    'a0-10 b0-10',
    [1, 2, 3],
    undefined,
    undefined,
  ]);
  expect([store.read(9), store.stage(11, 'ad'), store.write(12, '')]).toEqual(['d0-10', [5, 4], [4, 5]]);
  store.stage(12, 'e');
  expect([store.read(12), store.write(13, '')]).toEqual([undefined, [6]]);
});

it.each([1, 5, 9])(
  'a snapshot from another history at index %i deletes the old chunks only once it is written',
  (index) => {
    const store = new Store();
    const stored = store.stage(5, 'ab');
    store.write(5, 'ab');
    store.pieces.beginHistory();
    // The first attempt finds the disk full.
    const unfinished = store.stage(index, 'c');
    expect(store.pieces.discard(() => true)).toEqual(unfinished);

    store.pieces.beginHistory();
    expect(store.pieces.mayStage(index, 0)).toBe(true);
    store.stage(index, 'cd');
    expect(store.write(index, 'cd')).toEqual(stored);
    expect(store.read(index)).toBe('c0-10 d0-10');
  },
);

it('a byte range maps to exactly the chunks that contain it', () => {
  const store = new Store();
  store.stage(5, 'abc');
  const ranges = [
    [0, 10],
    [10, 10],
    [9, 2],
    [25, 100],
    [30, 1],
  ] as const;
  expect(ranges.map(([offset, length]) => store.read(5, offset, length))).toEqual([
    'a0-10',
    'b0-10',
    'a9-10 b0-1',
    'c5-10',
    '',
  ]);
});

it('staging a snapshot restarts at offset 0, and allows no gaps', () => {
  const store = new Store();
  store.stage(5, 'ab');
  store.stage(5, 'c');
  expect(store.read(5)).toBe('c0-10');
  expect(() => store.pieces.add(5, 20, chunkOf(9, 'x'))).toThrow('a piece at 20 follows 10 bytes');
  expect(() => store.pieces.staged(5, 20)).toThrow(/10 of 20 bytes are stored. This is a bug/);
});

it.each([
  [[2, 3], 8],
  [[2, 7, 9], 10],
])('a store loaded with the chunks %j never reuses their ids, and drops the unused ones', (ids, next) => {
  const store = new Store();
  store.pieces.load(5, [chunkOf(7, 'a')], ids);
  expect([store.read(5), store.pieces.staged(5, 10).length, store.stage(8, 'ab')]).toEqual([
    'a0-10',
    1,
    [7, next],
  ]);
  expect(store.pieces.discard(() => true)).toEqual([...ids.filter((id) => id !== 7), next]);
  expect(store.read(5)).toBe('a0-10');
});

it('a store loaded with an unchunked snapshot has no chunks, and starts ids at 1', () => {
  const store = new Store();
  store.pieces.load(5, [], []);
  expect([store.read(5), store.stage(8, 'a')]).toEqual([undefined, [1]]);
});

it('a discarded snapshot accepts no more chunks until it restarts or is superseded', () => {
  const store = new Store();
  const { pieces } = store;
  store.stage(5, 'a');
  store.write(5, 'a');
  store.stage(7, 'abc');
  store.stage(9, 'c');
  expect(pieces.discard((index) => index !== 9)).toEqual([2]);
  expect([store.read(5), store.read(7), store.read(9), pieces.withDigest('b')]).toEqual([
    'a0-10',
    undefined,
    'c0-10',
    null,
  ]);
  expect(() => pieces.staged(7, 30)).toThrow('no space left');
  expect([pieces.mayStage(7, 30), pieces.mayStage(9, 10), pieces.mayStage(7, 0)]).toEqual([
    false,
    true,
    true,
  ]);
  store.stage(7, 'a');
  store.stage(8, 'a');
  pieces.discard(() => true);
  store.write(8, '');
  expect([7, 8, 9].map((index) => pieces.mayStage(index, 10))).toEqual([true, true, false]);
});

it('chunks are rejected unless they match the snapshot’s size and checksum', () => {
  const chunks = [Uint8Array.of(1, 2), Uint8Array.of(3)].map((data, id) => ({
    id,
    bytes: data.length,
    digest: '',
    checksum: crc32(data),
  }));
  const check = (bytes: number, checksum: number) => () =>
    checkChunks({ bytes, checksum } as SnapshotMetadata, chunks);
  const whole = crc32(Uint8Array.of(1, 2, 3));
  expect(check(3, whole)).not.toThrow();
  for (const wrong of [check(4, whole), check(3, 1)]) expect(wrong).toThrow('do not fit');
});

it('chunks are staged with their offsets and SHA-256 digests until space runs out', async () => {
  const staged: string[] = [];
  const stage = (offset: number, chunk: Uint8Array, digest: string): number | null => {
    expect(digest).toBe(createHash('sha256').update(chunk).digest('hex'));
    staged.push(`${offset}`);
    return chunk.length < 3 ? chunk.length : null;
  };
  const of = (...sizes: number[]) => sizes.map((size) => new Uint8Array(size));
  expect([await stageInTurn(5, of(2, 1), stage), await stageInTurn(0, of(1, 3, 1), stage)]).toEqual([
    [2, 1],
    null,
  ]);
  expect(staged).toEqual(['5', '7', '0', '1']);
});
