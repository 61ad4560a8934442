import { joinedChecksum } from '../../core/raft/checksum.ts';
import type { SnapshotMetadata } from '../../core/raft/log-entry.ts';
import { corrupt, noSpace } from './errors.ts';
import { StorageError } from './storage.ts';
import { nextTask } from './tasks.ts';

/** The size of the chunks in which large snapshots are encoded and stored. Processing one takes a few milliseconds. */
export const CHUNK_BYTES = 128 * 1024;

/** The metadata of a stored snapshot chunk. */
export interface StoredChunk {
  /** The chunk's key in the store. Keys are never reused, so a crash cannot mix the chunks of two snapshots. */
  readonly id: number;
  readonly bytes: number;
  /** A hash that identifies the chunk's content. */
  readonly digest: string;
  /** The CRC-32 of the chunk's content. */
  readonly checksum: number;
}

/** A part of a chunk. */
export interface ChunkRange {
  readonly chunk: StoredChunk;
  readonly from: number;
  readonly to: number;
}

interface KnownSnapshot {
  readonly chunks: StoredChunk[];
  bytes: number;
}

/**
 * Tracks the snapshot chunks in a store. Each snapshot lists its chunks, so a new snapshot can be written (staged)
 * while the current one stays intact. Identical chunks are shared. Unreferenced chunks are deleted when the current
 * snapshot is replaced.
 */
export class StoredChunks {
  readonly #byDigest = new Map<string, StoredChunk>();
  readonly #ids = new Set<number>();
  #newestId = 0;
  /** The index last passed to `replaced`, or 0. Chunks that arrive for snapshots up to this index are obsolete. */
  #replacedIndex = 0;
  #storedIndex = 0;
  /** The snapshots whose chunks are in the store, including those still being staged, by log index. */
  readonly #snapshots = new Map<number, KnownSnapshot>();
  /** The unfinished snapshots whose chunks were deleted to free space. */
  readonly #discarded = new Set<number>();

  /**
   * Initializes the tracker. `named` lists the chunks of the stored snapshot at `index`, and `ids` all stored chunks.
   */
  load(index: number, named: readonly StoredChunk[], ids: readonly number[]): void {
    if (named.length > 0) this.#snapshots.set(index, { chunks: [...named], bytes: sizeOf(named) });
    this.#storedIndex = index;
    this.#keepOnly(named);
    for (const id of ids) this.#ids.add(id);
    this.#newestId = Math.max(this.#newestId, ...named.map(({ id }) => id), ids.at(-1) ?? 0);
  }

  /**
   * Prepares for a snapshot from a different log history, whose index need not exceed the current snapshot's. The
   * current snapshot is tracked under index 0 from now on, so that it counts as older and its chunks are deleted when
   * it is replaced.
   */
  beginHistory(): void {
    const stored = this.#snapshots.get(this.#storedIndex);
    this.#snapshots.clear();
    if (stored !== undefined) this.#snapshots.set(0, stored);
    this.#storedIndex = 0;
    this.#replacedIndex = 0;
  }

  /** Whether a chunk may be stored. Returns false if its snapshot was discarded, unless offset 0 restarts it. */
  mayStage(index: number, offset: number): boolean {
    if (offset === 0) this.#discarded.delete(index);
    return !this.#discarded.has(index);
  }

  /** Forgets the unfinished snapshots that `isChosen` selects. Returns the ids of the chunks that must be deleted. */
  discard(isChosen: (index: number) => boolean): number[] {
    for (const index of this.#snapshots.keys()) {
      if (index <= this.#storedIndex || !isChosen(index)) continue;
      this.#snapshots.delete(index);
      this.#discarded.add(index);
    }
    const ids = [...this.#ids];
    this.#keepOnly([...this.#snapshots.values()].flatMap(({ chunks }) => chunks));
    return ids.filter((id) => !this.#ids.has(id));
  }

  withDigest(digest: string): StoredChunk | null {
    return this.#byDigest.get(digest) ?? null;
  }

  /** The key for a chunk that is not in the store yet. */
  newId(): number {
    this.#newestId += 1;
    this.#ids.add(this.#newestId);
    return this.#newestId;
  }

  /**
   * Records that a chunk is durable at `offset` in the snapshot at `index`. If that snapshot was superseded while the
   * chunk was being written, only the chunk's id is kept, so that the next snapshot replacement deletes it.
   */
  add(index: number, offset: number, chunk: StoredChunk): void {
    if (index <= this.#replacedIndex) {
      this.#ids.add(chunk.id);
      return;
    }
    if (offset === 0) this.#snapshots.set(index, { chunks: [], bytes: 0 });
    const staged = this.#snapshotAt(index);
    if (staged.bytes !== offset) throw contractError(`a piece at ${offset} follows ${staged.bytes} bytes`);
    staged.chunks.push(chunk);
    staged.bytes += chunk.bytes;
    this.#byDigest.set(chunk.digest, chunk);
  }

  /** Returns the chunks of the snapshot at `index`. Throws unless their total size is `bytes`. */
  staged(index: number, bytes: number): readonly StoredChunk[] {
    const staged = this.#snapshotAt(index);
    if (staged.bytes !== bytes) throw contractError(`${staged.bytes} of ${bytes} bytes are stored`);
    return staged.chunks;
  }

  /**
   * Maps up to `length` bytes at `offset` of the snapshot at `index` to chunk ranges. Null if the snapshot is unknown.
   */
  find(index: number, offset: number, length: number): readonly ChunkRange[] | null {
    const known = this.#snapshots.get(index);
    if (known === undefined) return null;
    const ranges: ChunkRange[] = [];
    let begin = 0;
    for (const chunk of known.chunks) {
      const from = Math.max(0, offset - begin);
      const to = Math.min(chunk.bytes, offset + length - begin);
      if (from < to) ranges.push({ chunk, from, to });
      begin += chunk.bytes;
    }
    return ranges;
  }

  /** The ids of the chunks to delete when the snapshot at `index` becomes current. `named` lists its own chunks. */
  obsolete(index: number, named: readonly StoredChunk[], inTransfer: readonly number[] = []): number[] {
    const kept = new Set([...named, ...this.#kept(index, inTransfer)].map(({ id }) => id));
    return [...this.#ids].filter((id) => !kept.has(id));
  }

  /** Records that the snapshot at `index`, made of the chunks `named`, is now current, and forgets obsolete chunks. */
  replaced(index: number, named: readonly StoredChunk[], inTransfer: readonly number[] = []): void {
    this.#replacedIndex = index;
    this.#storedIndex = index;
    for (const discarded of this.#discarded) if (discarded <= index) this.#discarded.delete(discarded);
    this.#keepOnly([...named, ...this.#kept(index, inTransfer)]);
    for (const known of this.#snapshots.keys())
      if (known < index && !inTransfer.includes(known)) this.#snapshots.delete(known);
  }

  /** The chunks to keep for other snapshots: newer ones being staged, and older ones still being sent to members. */
  #kept(index: number, inTransfer: readonly number[]): StoredChunk[] {
    return [...this.#snapshots].flatMap(([known, { chunks }]) =>
      known > index || inTransfer.includes(known) ? chunks : [],
    );
  }

  #keepOnly(named: readonly StoredChunk[]): void {
    this.#byDigest.clear();
    this.#ids.clear();
    for (const chunk of named) {
      this.#byDigest.set(chunk.digest, chunk);
      this.#ids.add(chunk.id);
    }
  }

  #snapshotAt(index: number): KnownSnapshot {
    if (this.#discarded.has(index)) throw noSpace();
    const known = this.#snapshots.get(index);
    if (known === undefined) throw contractError(`no piece of the snapshot at ${index} is stored`);
    return known;
  }
}

function sizeOf(chunks: readonly StoredChunk[]): number {
  return chunks.reduce((sum, { bytes }) => sum + bytes, 0);
}

/**
 * Hashes a chunk, and yields to other tasks. Chromium hashes synchronously, so a snapshot whose chunks are all stored
 * already would otherwise block the worker from start to finish.
 */
export async function digestOf(chunk: Uint8Array<ArrayBuffer>): Promise<string> {
  const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', chunk));
  await nextTask();
  return Array.from(digest, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** Stages consecutive chunks from `offset` on. Returns their checksums, or null if `stage` runs out of space. */
export async function stageInTurn(
  offset: number,
  chunks: readonly Uint8Array<ArrayBuffer>[],
  stage: (
    offset: number,
    chunk: Uint8Array<ArrayBuffer>,
    digest: string,
  ) => Promise<number | null> | number | null,
): Promise<number[] | null> {
  const checksums: number[] = [];
  let at = offset;
  for (const chunk of chunks) {
    const checksum = await stage(at, chunk, await digestOf(chunk));
    if (checksum === null) return null;
    checksums.push(checksum);
    at += chunk.length;
  }
  return checksums;
}

/** Throws a `StorageError` unless the chunks' total size and combined checksum match the snapshot's metadata. */
export function checkChunks({ bytes, checksum }: SnapshotMetadata, chunks: readonly StoredChunk[]): void {
  const joined = chunks.reduce((before, chunk) => joinedChecksum(before, chunk.checksum, chunk.bytes), 0);
  if (sizeOf(chunks) !== bytes || joined !== checksum) throw corrupt('the pieces of its snapshot do not fit');
}

export function missingChunk(): StorageError {
  return corrupt('a piece of its snapshot is missing');
}

export function corruptChunk(): StorageError {
  return corrupt('a piece of its snapshot is damaged');
}

function contractError(what: string): StorageError {
  return new StorageError(
    'contract',
    `A snapshot does not fit its pieces: ${what}. This is a bug; please report it.`,
  );
}
