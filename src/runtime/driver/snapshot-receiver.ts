import { concatenate } from '../../core/common/bytes.ts';
import type { Input } from '../../core/raft/interface.ts';
import type { SnapshotMetadata } from '../../core/raft/log-entry.ts';
import type { StagingStorage } from '../../storage/common/storage.ts';
import type { InShortTasks } from '../../base/clock.ts';
import { SnapshotDecoder } from './snapshot-decoder.ts';
import type { StateMachine } from './state-machine.ts';

/** A database takes more time for each record than for its bytes. But the node is blocked while it hands one over. */
const MAX_JOINED_CHUNKS = 4;

export interface SnapshotReceiverDeps {
  readonly machine: Pick<StateMachine, 'restoring'>;
  /** Null: the storage has no chunks, so all snapshots are received whole. */
  readonly staging: StagingStorage | null;
  /** The usual size of a stored chunk. */
  readonly chunkBytes: number;
  /** The highest cluster version that this node reads. */
  readonly maxClusterVersion: number;
  /** Whether the core still waits for this snapshot. */
  readonly isComing: (metadata: SnapshotMetadata) => boolean;
  /** Absent: long work runs in one task. */
  readonly inShortTasks?: InShortTasks | undefined;
  readonly feed: (input: Input) => void;
  readonly fail: (error: unknown) => void;
}

/** Consecutive chunks of one snapshot, which are stored as one. */
interface Batch {
  readonly metadata: SnapshotMetadata;
  readonly offset: number;
  readonly chunks: Uint8Array[];
  bytes: number;
}

/**
 * Stores the chunks of a large snapshot in order, and decodes them into a state beside the current one. Chunks that
 * arrive during a write go into the next one together (group commit).
 */
export class SnapshotReceiver {
  #lastWrite: Promise<void> = Promise.resolve();
  /** The newest batch, until its write starts. */
  #open: Batch | null = null;
  /** How much of a snapshot is stored without a gap. */
  #staged = { index: 0, bytes: 0 };
  #decoder: SnapshotDecoder | null = null;

  constructor(private readonly deps: SnapshotReceiverDeps) {}

  /** The core passes on a snapshot's chunks without a gap. Offset 0 starts a snapshot. */
  stage(metadata: SnapshotMetadata, offset: number, chunk: Uint8Array): void {
    const batch = this.#batchFor(metadata, offset, chunk.length);
    batch.chunks.push(chunk);
    batch.bytes += chunk.length;
    if (offset === 0) this.#decoder = new SnapshotDecoder(this.deps.machine.restoring());
    this.#decoder?.add(chunk);
  }

  /**
   * Resolves once no chunk is being stored. A chunk can still be in flight when entries have replaced the rest of its
   * snapshot, and this node takes a snapshot of its own at the same index.
   */
  async settled(): Promise<void> {
    await this.#lastWrite;
  }

  /** All chunks are durable, and match the snapshot's checksum. Throws `DecodeError`. */
  load(metadata: SnapshotMetadata): void {
    const { maxClusterVersion, isComing, feed } = this.deps;
    if (this.#decoder === null || !isComing(metadata)) return;
    feed({ type: 'stateLoaded', metadata, level: this.#decoder.end(maxClusterVersion) });
  }

  /** Gives the state machine the state that was loaded. */
  install(): void {
    if (this.#decoder === null) throw new Error('The state of a snapshot is not loaded.');
    this.#decoder.install();
    this.forget();
  }

  /** Drops the decoded state, because no snapshot is incoming. */
  forget(): void {
    this.#decoder = null;
  }

  /** The open batch if the chunk continues it and fits. Otherwise a new one, which is written after all others. */
  #batchFor(metadata: SnapshotMetadata, offset: number, bytes: number): Batch {
    const open = this.#open;
    const isNext = open?.metadata.index === metadata.index && open.offset + open.bytes === offset;
    if (isNext && open.bytes + bytes <= MAX_JOINED_CHUNKS * this.deps.chunkBytes) return open;
    const batch = { metadata, offset, chunks: [], bytes: 0 };
    this.#open = batch;
    this.#lastWrite = this.#lastWrite
      .then(() => this.#write(batch))
      .catch((error: unknown) => this.deps.fail(error));
    return batch;
  }

  async #write(batch: Batch): Promise<void> {
    if (this.#open === batch) this.#open = null;
    const { staging, isComing, feed, inShortTasks } = this.deps;
    const { metadata, offset, chunks, bytes } = batch;
    // The storage may have discarded a snapshot that the core no longer waits for.
    if (staging === null || !isComing(metadata)) return;
    const { index } = metadata;
    // The earlier chunks were skipped, because another snapshot was incoming then. They will be sent again.
    if (offset > 0 && (this.#staged.index !== index || this.#staged.bytes !== offset)) return;
    // The acknowledgement also waits for the decoder, so that the leader's window limits what it has left to do.
    await Promise.all([
      staging.stage(index, offset, concatenate(chunks, bytes), true),
      this.#decoder?.decode(inShortTasks),
    ]);
    this.#staged = { index, bytes: offset + bytes };
    feed({ type: 'partStaged', metadata, bytes: offset + bytes });
  }
}
