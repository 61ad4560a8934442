import type { Register, ReplicaState, StoredRegisters } from '../../../core/abd/register.ts';
import type { LogEntry, HardState, HeldSnapshot } from '../../../core/raft/log-entry.ts';

/**
 * The member to which a store belongs. It is written when the store is created, and checked whenever the store is
 * opened.
 */
export interface StoreIdentity {
  readonly clusterId: string;
  readonly memberId: string;
}

/** Everything that one node has stored. In a new store, `hardState` is null and there are no entries. */
export interface StoredState {
  readonly hardState: HardState | null;
  /** A snapshot without data is stored in chunks, which `StagingStorage.read` returns. */
  readonly snapshot: HeldSnapshot | null;
  /** Contiguous. The first entry is at most the one right after the snapshot; without a snapshot it has index 1. */
  readonly entries: readonly LogEntry[];
}

/** One atomic change: either all of it becomes durable, or nothing. */
export interface WriteBatch {
  /** Null: unchanged. */
  readonly hardState: HardState | null;
  /**
   * Replaces the stored snapshot. Null: it stays. A snapshot without data consists of the chunks that were staged for
   * its index.
   */
  readonly snapshot: HeldSnapshot | null;
  /**
   * True if the snapshot and `compactTo` may be skipped on a full disk, because the stored log and `entries` contain
   * everything that the snapshot covers.
   */
  readonly isSnapshotOptional?: true;
  /**
   * The batch replaces the log and the snapshot with those of another history, so its snapshot may be older than the
   * stored one. It needs a snapshot with data, and a `truncateFrom` of 1.
   */
  readonly replacesHistory?: true;
  /** Older snapshots in chunks that can still be read after this one has replaced them. Absent: none. */
  readonly inTransfer?: readonly number[];
  /** The store may remove entries up to this one, which the snapshot covers, now or later. Null: it must keep all. */
  readonly compactTo: number | null;
  /** The store removes every entry from this index on, before it adds `entries`. Null: it removes none. */
  readonly truncateFrom: number | null;
  /**
   * Contiguous. The first entry follows the last stored one that is left. If none is left, the log starts anew, no
   * later than right after the snapshot. No entry after the snapshot may be missing.
   */
  readonly entries: readonly LogEntry[];
  /** Each replaces the stored register of its key. Absent: no register changes. */
  readonly registers?: readonly Register[];
  /** Absent or null: unchanged. */
  readonly replica?: ReplicaState | null;
}

export const NO_CHANGES: WriteBatch = {
  hardState: null,
  snapshot: null,
  compactTo: null,
  truncateFrom: null,
  entries: [],
};

/**
 * Durable state of one node. After any method has failed, every later call fails too. The node must stop then,
 * because its log may not be what it believes.
 */
export interface Storage {
  load(): Promise<StoredState>;
  /** The stored registers, which are not part of the log. */
  loadRegisters(): Promise<StoredRegisters>;
  /** Resolves once `batch` would survive a crash of the machine. Calls take effect in call order. */
  write(batch: WriteBatch): Promise<void>;
  /** Absent: snapshots are written and read only whole. */
  readonly staging?: StagingStorage;
  /**
   * Deletes the entries that the snapshot covers, and waits for the browser to free the space of deleted data. It takes
   * about a second. Absent: space is free immediately.
   */
  reclaim?(): Promise<void>;
  /** Waits for writes in progress, then releases everything. Idempotent. */
  close(): Promise<void>;
}

/** Stores large snapshots in chunks, alongside the current one. */
export interface StagingStorage {
  /**
   * Adds the chunk at `offset` to the snapshot at `index`. Offset 0 restarts that snapshot. It takes effect with the
   * batch that names it, and is lost if the storage is closed earlier. Resolves once the chunk is durable, with its
   * checksum (CRC-32). Null: there is no space, and the snapshot's earlier chunks are deleted. A chunk that `isNeeded`
   * gets all the space that can be freed, and the storage fails if that is not enough.
   */
  stage(
    index: number,
    offset: number,
    chunk: Uint8Array<ArrayBuffer>,
    isNeeded?: boolean,
  ): Promise<number | null>;
  /**
   * Stages chunks in a row, with no write in between. Resolves with their checksums. Null: there is no space for all of
   * them. Absent: the storage has only `stage`.
   */
  stageAll?(
    index: number,
    offset: number,
    chunks: readonly Uint8Array<ArrayBuffer>[],
  ): Promise<number[] | null>;
  /**
   * Up to `length` bytes from `offset` on, of the stored snapshot or of one that is being staged. Null: the storage has
   * no chunks of a snapshot at `index`.
   */
  read(index: number, offset: number, length: number): Promise<Uint8Array | null>;
  /**
   * Like `read`, but continues to the end of the last chunk, and does not join the chunks. A state can keep them
   * without a copy. Absent: the storage has only `read`.
   */
  readChunks?(index: number, offset: number, length: number): Promise<Uint8Array[] | null>;
}

/**
 * Called when a write finds no space, before the storage retries it. Resolves once the space that could be freed is
 * free.
 */
export type FreeSpace = () => Promise<void>;

/**
 * What went wrong.
 *
 * - `newer-version`, `older-version`: another release wrote the data, and this one cannot read it.
 * - `quota`: there is no space left.
 * - `lost`: the storage was closed, by the browser or by its owner. What it holds is still there.
 * - `deleted`: what the member has stored is gone.
 * - `blocked`: another tab holds the storage.
 * - `corrupt`: the stored data cannot be decoded, or entries are missing.
 * - `contract`: the caller broke the rules of this interface.
 * - `not-loaded`: the back end's script could not be loaded.
 * - `io`: anything else.
 */
export type StorageErrorKind =
  | 'newer-version'
  | 'older-version'
  | 'quota'
  | 'lost'
  | 'deleted'
  | 'blocked'
  | 'corrupt'
  | 'contract'
  | 'not-loaded'
  | 'io';

/** `message` tells the user what happened and what to do. */
export class StorageError extends Error {
  override readonly name = 'StorageError';
  constructor(
    readonly kind: StorageErrorKind,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }

  /** The package's `worker-opfs.js` has its own copy of this class. The worker must recognise the errors of both. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    return value instanceof Error && value.name === 'StorageError';
  }

  /**
   * True if reopening the storage may help, without losing durable data. That includes quota errors, because browsers
   * free deleted data with a delay.
   */
  get isTransient(): boolean {
    return this.kind === 'lost' || this.kind === 'quota';
  }
}
