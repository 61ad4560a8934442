import type { IDBPDatabase, IDBPObjectStore } from 'idb';
import { concatenate } from '../core/bytes.ts';
import { crc32 } from '../core/raft/checksum.ts';
import type { HeldSnapshot } from '../core/raft/log-entry.ts';
import { noSpace } from './errors.ts';
import { checkPieces, damagedPiece, missingPiece, Pieces, type StoredPiece } from './chunks.ts';
import { decodeMetadata } from './stored.ts';

/** A large snapshot. Its data is in pieces of their own. */
export interface PiecewiseSnapshot {
  readonly metadata: Uint8Array;
  readonly pieces: readonly StoredPiece[];
}

/** The part of the database that this file uses. */
interface PieceSchema {
  pieces: { key: number; value: Uint8Array };
}
export type PieceDatabase = IDBPDatabase<PieceSchema>;
type PieceStore = IDBPObjectStore<PieceSchema, ['pieces'], 'pieces'>;

/** The pieces of large snapshots in a member's database. */
export class DatabasePieces {
  readonly known = new Pieces();
  /** The piece that was read last. The next part often begins in it. */
  #newest: { readonly id: number; readonly bytes: Uint8Array } | null = null;

  /** Makes the piece durable, unless the store has it already. Returns its checksum. */
  async stage(
    db: PieceDatabase,
    index: number,
    offset: number,
    piece: Uint8Array<ArrayBuffer>,
    digest: string,
  ): Promise<number> {
    if (!this.known.mayStage(index, offset)) throw noSpace();
    const stored = this.known.withDigest(digest) ?? (await this.#put(db, piece, digest));
    this.known.add(index, offset, stored);
    return stored.checksum;
  }

  /** As `SpaceSources.discard`. */
  async discard(db: PieceDatabase, isChosen: (index: number) => boolean): Promise<void> {
    const ids = this.known.discard(isChosen);
    // A database of an earlier version has no store for pieces.
    if (ids.length === 0) return;
    const { store, done } = db.transaction('pieces', 'readwrite');
    await Promise.all([...ids.map((id) => store.delete(id)), done]);
  }

  async #put(db: PieceDatabase, piece: Uint8Array<ArrayBuffer>, digest: string): Promise<StoredPiece> {
    const id = this.known.newId();
    const transaction = db.transaction('pieces', 'readwrite', { durability: 'strict' });
    await Promise.all([transaction.store.put(piece, id), transaction.done]);
    return { id, bytes: piece.length, digest, checksum: crc32(piece) };
  }

  /** As `StagingStorage.read`. Throws a `StorageError` if a piece is missing or damaged. */
  async readPart(
    db: PieceDatabase,
    index: number,
    offset: number,
    length: number,
  ): Promise<Uint8Array | null> {
    const pieces = await this.readPieces(db, index, offset, length);
    return pieces && concatenate(pieces).subarray(0, length);
  }

  /** As `StagingStorage.readPieces`. Throws a `StorageError` if a piece is missing or damaged. */
  async readPieces(
    db: PieceDatabase,
    index: number,
    offset: number,
    length: number,
  ): Promise<Uint8Array[] | null> {
    const ranges = this.known.find(index, offset, length);
    if (ranges === null) return null;
    const { store } = db.transaction('pieces');
    return Promise.all(
      ranges.map(async ({ piece, from }) => (await this.#readPiece(store, piece)).subarray(from)),
    );
  }

  async #readPiece(store: PieceStore, piece: StoredPiece): Promise<Uint8Array> {
    const { id, checksum } = piece;
    if (this.#newest?.id === id) return this.#newest.bytes;
    const bytes = (await store.get(id)) as Uint8Array<ArrayBuffer> | undefined;
    if (bytes === undefined) throw missingPiece();
    // Comparing the digest would take several times as long as reading.
    if (checksum !== crc32(bytes)) throw damagedPiece();
    this.#newest = { id, bytes };
    return bytes;
  }

  /** `ids`: all pieces in the database. Throws a `StorageError` if some of the snapshot's own are missing. */
  load({ metadata: bytes, pieces }: PiecewiseSnapshot, ids: readonly number[]): HeldSnapshot {
    const metadata = decodeMetadata(bytes);
    checkPieces(metadata, pieces);
    const found = new Set(ids);
    if (!pieces.every(({ id }) => found.has(id))) throw missingPiece();
    this.known.load(metadata.index, pieces, ids);
    return { metadata, data: null };
  }
}
