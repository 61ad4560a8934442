import { concatenate } from '../../core/common/bytes.ts';
import type { Input } from '../../core/raft/interface.ts';
import type { SnapshotMetadata } from '../../core/raft/log-entry.ts';
import type { StagingStorage } from '../storage/storage.ts';
import type { InShortTasks } from '../../shared/base/clock.ts';
import { SnapshotDecoder } from './snapshot-decoder.ts';
import type { StateMachine } from './state-machine.ts';

/** The most chunks to merge into one record. Fewer records are cheaper to write, but a large one blocks the worker. */
const MAX_JOINED_CHUNKS = 4;

export interface SnapshotReceiverDeps {
  readonly machine: Pick<StateMachine, 'restoring'>;
  /** The storage for snapshot chunks. Null if the back end has none, in which case snapshots are received whole. */
  readonly staging: StagingStorage | null;
  /** The usual size of a stored chunk. */
  readonly chunkBytes: number;
  /** The highest cluster version that this node reads. */
  readonly maxClusterVersion: number;
  /** Whether the core still waits for this snapshot. */
  readonly isComing: (metadata: SnapshotMetadata) => boolean;
  /** Splits decoding into short tasks, so that it does not block the worker. If absent, it runs in one task. */
  readonly inShortTasks?: InShortTasks | undefined;
  readonly feed: (input: Input) => void;
  readonly fail: (error: unknown) => void;
}

/**
 * One attempt to receive a snapshot. A delayed chunk of another snapshot can abort the attempt, after which the same
 * snapshot may start again from scratch. Two transfers can therefore have equal metadata, so they are compared by
 * object identity and share no state.
 */
interface Transfer {
  readonly metadata: SnapshotMetadata;
  readonly decoder: SnapshotDecoder;
  storedBytes: number;
}

/** Consecutive chunks of one transfer, which are stored as one. */
interface Batch {
  readonly transfer: Transfer;
  readonly offset: number;
  readonly chunks: Uint8Array[];
  bytes: number;
}

/**
 * Stores the chunks of a large snapshot in order, and decodes them into a separate state. Chunks that arrive during a
 * write are combined into the next write (group commit).
 */
export class SnapshotReceiver {
  #lastWrite: Promise<void> = Promise.resolve();
  /** The batch that new chunks can still join. Null once its write has started. */
  #open: Batch | null = null;
  #transfer: Transfer | null = null;

  constructor(private readonly deps: SnapshotReceiverDeps) {}

  /** Queues a chunk to be stored and decoded. The core supplies chunks in order, and offset 0 starts a new transfer. */
  stage(metadata: SnapshotMetadata, offset: number, chunk: Uint8Array): void {
    if (offset === 0)
      this.#transfer = {
        metadata,
        decoder: new SnapshotDecoder(this.deps.machine.restoring()),
        storedBytes: 0,
      };
    const transfer = this.#transfer;
    if (transfer?.metadata.index !== metadata.index) return;
    const batch = this.#batchFor(transfer, offset, chunk.length);
    batch.chunks.push(chunk);
    batch.bytes += chunk.length;
    transfer.decoder.add(chunk);
  }

  /**
   * Resolves once all queued chunk writes have finished. `SnapshotTaker` waits for this, because a chunk of an
   * abandoned transfer could otherwise be written into this node's own snapshot at the same index.
   */
  async settled(): Promise<void> {
    await this.#lastWrite;
  }

  /**
   * Finishes decoding and notifies the core. Call it once all chunks have arrived and match the checksum. Throws
   * `DecodeError`.
   */
  load(metadata: SnapshotMetadata): void {
    const { maxClusterVersion, isComing, feed } = this.deps;
    const transfer = this.#transfer;
    // Ignore a request that refers to the previous transfer. The core asks again once the current one is stored.
    if (transfer?.storedBytes !== metadata.bytes || !isComing(metadata)) return;
    feed({ type: 'stateLoaded', metadata, level: transfer.decoder.end(maxClusterVersion) });
  }

  /** Gives the state machine the state that was loaded. */
  install(): void {
    if (this.#transfer === null) throw new Error('The state of a snapshot is not loaded.');
    this.#transfer.decoder.install();
    this.forget();
  }

  /** Drops the decoded state, because no snapshot is incoming. */
  forget(): void {
    this.#transfer = null;
  }

  /** Returns the open batch if the chunk continues it and fits. Otherwise, creates a batch and queues its write. */
  #batchFor(transfer: Transfer, offset: number, bytes: number): Batch {
    const open = this.#open;
    const isNext = open?.transfer === transfer && open.offset + open.bytes === offset;
    if (isNext && open.bytes + bytes <= MAX_JOINED_CHUNKS * this.deps.chunkBytes) return open;
    const batch = { transfer, offset, chunks: [], bytes: 0 };
    this.#open = batch;
    this.#lastWrite = this.#lastWrite
      .then(() => this.#write(batch))
      .catch((error: unknown) => this.deps.fail(error));
    return batch;
  }

  async #write(batch: Batch): Promise<void> {
    if (this.#open === batch) this.#open = null;
    const { staging, isComing, feed, inShortTasks } = this.deps;
    const { transfer, offset, chunks, bytes } = batch;
    const { metadata } = transfer;
    // Skip the write if the core no longer expects this snapshot. The storage may have deleted its earlier chunks.
    if (staging === null || !isComing(metadata)) return;
    if (transfer !== this.#transfer || transfer.storedBytes !== offset) return;
    // Acknowledge only after decoding, so that the leader's send window also bounds the decoder's backlog.
    await Promise.all([
      staging.stage(metadata.index, offset, concatenate(chunks, bytes), true),
      transfer.decoder.decode(inShortTasks),
    ]);
    transfer.storedBytes += bytes;
    if (transfer === this.#transfer) feed({ type: 'partStaged', metadata, bytes: transfer.storedBytes });
  }
}
