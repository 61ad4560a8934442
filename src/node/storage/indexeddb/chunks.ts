import type { IDBPDatabase, IDBPObjectStore } from 'idb';
import { concatenate } from '../../../core/common/bytes.ts';
import { crc32 } from '../../../core/raft/checksum.ts';
import type { HeldSnapshot } from '../../../core/raft/log-entry.ts';
import { noSpace } from '../errors.ts';
import { checkChunks, corruptChunk, missingChunk, StoredChunks, type StoredChunk } from '../chunks.ts';
import { decodeMetadata } from '../stored.ts';

/** A large snapshot. Its data is stored separately, in chunks. */
export interface ChunkedSnapshot {
  readonly metadata: Uint8Array;
  readonly pieces: readonly StoredChunk[];
}

/** The part of the database that this file uses. */
interface ChunkSchema {
  pieces: { key: number; value: Uint8Array };
}
export type ChunkDatabase = IDBPDatabase<ChunkSchema>;
type ChunkStore = IDBPObjectStore<ChunkSchema, ['pieces'], 'pieces'>;

/** The chunks of large snapshots in a member's database. */
export class DatabaseChunks {
  readonly known = new StoredChunks();
  /** A cache of the last chunk read, because the next read often starts in the same chunk. */
  #newest: { readonly id: number; readonly bytes: Uint8Array } | null = null;

  /** Makes the chunk durable, unless the store has it already. Returns its checksum. */
  async stage(
    db: ChunkDatabase,
    index: number,
    offset: number,
    chunk: Uint8Array<ArrayBuffer>,
    digest: string,
  ): Promise<number> {
    if (!this.known.mayStage(index, offset)) throw noSpace();
    const stored = this.known.withDigest(digest) ?? (await this.#put(db, chunk, digest));
    this.known.add(index, offset, stored);
    return stored.checksum;
  }

  /** Deletes the chunks of the unfinished snapshots that `isChosen` selects, and all unreferenced chunks. */
  async discard(db: ChunkDatabase, isChosen: (index: number) => boolean): Promise<void> {
    const ids = this.known.discard(isChosen);
    // Open no transaction unless needed, because a database of an earlier version has no store for chunks.
    if (ids.length === 0) return;
    const { store, done } = db.transaction('pieces', 'readwrite');
    await Promise.all([...ids.map((id) => store.delete(id)), done]);
  }

  async #put(db: ChunkDatabase, chunk: Uint8Array<ArrayBuffer>, digest: string): Promise<StoredChunk> {
    const id = this.known.newId();
    const transaction = db.transaction('pieces', 'readwrite', { durability: 'strict' });
    await Promise.all([transaction.store.put(chunk, id), transaction.done]);
    return { id, bytes: chunk.length, digest, checksum: crc32(chunk) };
  }

  /** See `StagingStorage.read`. Throws a `StorageError` if a chunk is missing or corrupt. */
  async readRange(
    db: ChunkDatabase,
    index: number,
    offset: number,
    length: number,
  ): Promise<Uint8Array | null> {
    const chunks = await this.readChunks(db, index, offset, length);
    return chunks && concatenate(chunks).subarray(0, length);
  }

  /** See `StagingStorage.readChunks`. Throws a `StorageError` if a chunk is missing or corrupt. */
  async readChunks(
    db: ChunkDatabase,
    index: number,
    offset: number,
    length: number,
  ): Promise<Uint8Array[] | null> {
    const ranges = this.known.find(index, offset, length);
    if (ranges === null) return null;
    const { store, done } = db.transaction('pieces');
    done.catch(() => undefined); // the failed request reports the error
    return Promise.all(
      ranges.map(async ({ chunk, from }) => (await this.#readChunk(store, chunk)).subarray(from)),
    );
  }

  async #readChunk(store: ChunkStore, chunk: StoredChunk): Promise<Uint8Array> {
    const { id, checksum } = chunk;
    if (this.#newest?.id === id) return this.#newest.bytes;
    const bytes: unknown = await store.get(id);
    if (!(bytes instanceof Uint8Array)) throw missingChunk();
    // Verify the checksum rather than the digest, which would take several times as long as the read.
    if (checksum !== crc32(bytes)) throw corruptChunk();
    this.#newest = { id, bytes };
    return bytes;
  }

  /**
   * Validates and registers a stored snapshot. `ids` lists all chunks in the database. Throws a `StorageError` if any
   * of the snapshot's chunks is missing.
   */
  load({ metadata: bytes, pieces }: ChunkedSnapshot, ids: readonly number[]): HeldSnapshot {
    const metadata = decodeMetadata(bytes);
    checkChunks(metadata, pieces);
    const found = new Set(ids);
    if (!pieces.every(({ id }) => found.has(id))) throw missingChunk();
    this.known.load(metadata.index, pieces, ids);
    return { metadata, data: null };
  }
}
