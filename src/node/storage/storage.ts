import type { Register, ReplicaState, StoredRegisters } from '../../core/abd/register.ts';
import type { LogEntry, HardState, HeldSnapshot } from '../../core/raft/log-entry.ts';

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
  /** The current snapshot. If its `data` is null, it is stored in chunks: read them with `StagingStorage.read`. */
  readonly snapshot: HeldSnapshot | null;
  /** The log, without gaps. It may overlap the snapshot, or start right after it. With no snapshot, it starts at 1. */
  readonly entries: readonly LogEntry[];
}

/** One atomic change: either all of it becomes durable, or nothing. */
export interface WriteBatch {
  /** The new term, vote and commit index, or null to keep the stored ones. */
  readonly hardState: HardState | null;
  /**
   * The new snapshot, or null to keep the stored one. If its `data` is null, it consists of the chunks already staged
   * for its index.
   */
  readonly snapshot: HeldSnapshot | null;
  /**
   * True if the snapshot and `compactTo` may be skipped on a full disk, because the stored log and `entries` contain
   * everything that the snapshot covers. An initial, received or adopted snapshot is the only copy of its data, so it
   * is never optional. A store cannot infer this from the other fields, because merging batches changes them.
   */
  readonly isSnapshotOptional?: true;
  /**
   * True if the batch replaces the log and snapshot with those of a different history, so the new snapshot may have a
   * lower index than the stored one. Such a batch must have inline snapshot data and a `truncateFrom` of 1.
   */
  readonly replacesHistory?: true;
  /** The indexes of older chunked snapshots that must stay readable, because they are still being sent to members. */
  readonly inTransfer?: readonly number[];
  /**
   * Allows the store to delete the entries up to this index, now or later. The snapshot must cover them. Null allows no
   * deletion.
   */
  readonly compactTo: number | null;
  /** The store removes every entry from this index on, before it adds `entries`. Null: it removes none. */
  readonly truncateFrom: number | null;
  /**
   * The entries to append, without gaps. They must continue the log that remains after `truncateFrom`. If that log is
   * empty, they may overlap the snapshot or start right after it.
   */
  readonly entries: readonly LogEntry[];
  /** The registers to store. Each replaces the stored register with the same key. */
  readonly registers?: readonly Register[];
  /** The new state of this node's register replica. If absent or null, the stored state is kept. */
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
 * The durable state of one node. After any method has failed, every later call fails too. The node must then stop,
 * because the stored log may differ from the one in memory.
 */
export interface Storage {
  load(): Promise<StoredState>;
  /** The stored registers, which are not part of the log. */
  loadRegisters(): Promise<StoredRegisters>;
  /** Resolves once `batch` would survive a crash of the machine. Calls take effect in call order. */
  write(batch: WriteBatch): Promise<void>;
  /** Access to chunked snapshots. If absent, the storage reads and writes only whole snapshots. */
  readonly staging?: StagingStorage;
  /**
   * Deletes the entries that the snapshot covers, and waits about a second for the browser to free their space. A back
   * end that frees space immediately omits this method.
   */
  reclaim?(): Promise<void>;
  /** Waits for writes in progress, then releases everything. Idempotent. */
  close(): Promise<void>;
}

/** Stores large snapshots in chunks, alongside the current one. */
export interface StagingStorage {
  /**
   * Stores a chunk at `offset` in the snapshot at `index`, and resolves with its CRC-32 once it is durable. Offset 0
   * restarts that snapshot. A staged snapshot becomes current only when a `WriteBatch` refers to it, and is lost if the
   * storage closes before that.
   *
   * If the disk is full, this deletes the snapshot's earlier chunks and resolves with null. If `isNeeded` is true, it
   * instead frees as much space as possible, and the storage fails if the chunk still does not fit.
   */
  stage(
    index: number,
    offset: number,
    chunk: Uint8Array<ArrayBuffer>,
    isNeeded?: boolean,
  ): Promise<number | null>;
  /**
   * Stages consecutive chunks with no other write in between. Resolves with their checksums, or with null if they do
   * not all fit. If this method is absent, callers use `stage`.
   */
  stageAll?(
    index: number,
    offset: number,
    chunks: readonly Uint8Array<ArrayBuffer>[],
  ): Promise<number[] | null>;
  /**
   * Reads up to `length` bytes at `offset` from the snapshot at `index`, which may be current or staged. Resolves with
   * null if the storage has no chunks for that snapshot.
   */
  read(index: number, offset: number, length: number): Promise<Uint8Array | null>;
  /**
   * Like `read`, but returns the chunks separately, so that the state machine can keep them without copying. The last
   * chunk is not cut off at `length`. If this method is absent, callers use `read`.
   */
  readChunks?(index: number, offset: number, length: number): Promise<Uint8Array[] | null>;
}

/** Frees as much disk space as possible. The storage awaits it before retrying a write that ran out of space. */
export type FreeSpace = () => Promise<void>;

/**
 * What went wrong.
 *
 * - `newer-version`, `older-version`: another release wrote the data, and this one cannot read it.
 * - `quota`: there is no space left.
 * - `lost`: the storage was closed, by the browser or by its owner. What it holds is still there.
 * - `deleted`: what the member has stored is gone.
 * - `blocked`: another tab holds the storage.
 * - `corrupt`: the stored data cannot be read or decoded, or entries are missing.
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

  /** Makes `instanceof` match by name, because the package's `worker-opfs.js` has its own copy of this class. */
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
