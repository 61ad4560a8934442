import { concatenate } from '../core/bytes.ts';
import { FIRST_CLUSTER_VERSION, versionOfSnapshot } from '../core/cluster-version.ts';
import type { Input } from '../core/raft/interface.ts';
import type { SnapshotMetadata } from '../core/raft/log-entry.ts';
import type { Restoring } from '../core/session/restoring.ts';
import type { StagingStorage } from '../storage/storage.ts';
import type { StateMachine } from './state-machine.ts';

export interface SnapshotReceiverDeps {
  readonly machine: Pick<StateMachine, 'restoring'>;
  /** Null: the storage has no chunks, so all snapshots are received whole. */
  readonly staging: StagingStorage | null;
  /** How much is read at once. */
  readonly chunkBytes: number;
  /** The highest cluster version that this node reads. */
  readonly maxClusterVersion: number;
  /** Whether the core still waits for this snapshot. */
  readonly isComing: (metadata: SnapshotMetadata) => boolean;
  readonly feed: (input: Input) => void;
  readonly fail: (error: unknown) => void;
}

/**
 * Stores the chunks of a large snapshot one after the other as they arrive. Once all are durable, it reads them back
 * into a state beside the current one. The node keeps working between two chunks.
 */
export class SnapshotReceiver {
  #lastChunk: Promise<void> = Promise.resolve();
  /** How much of a snapshot is stored without a gap. */
  #staged = { index: 0, bytes: 0 };
  #loaded: Restoring | null = null;

  constructor(private readonly deps: SnapshotReceiverDeps) {}

  stage(metadata: SnapshotMetadata, offset: number, chunk: Uint8Array): void {
    this.#lastChunk = this.#lastChunk
      .then(() => this.#stage(metadata, offset, chunk))
      .catch((error: unknown) => this.deps.fail(error));
  }

  /**
   * Resolves once no chunk is being stored. A chunk can still be in flight when entries have replaced the rest of its
   * snapshot, and this node takes a snapshot of its own at the same index.
   */
  async settled(): Promise<void> {
    await this.#lastChunk;
  }

  load(metadata: SnapshotMetadata): void {
    void this.#load(metadata).catch((error: unknown) => this.deps.fail(error));
  }

  /** Gives the state machine the state that was loaded. */
  install(): void {
    if (this.#loaded === null) throw new Error('The state of a snapshot is not loaded.');
    this.#loaded.finish();
    this.forget();
  }

  /** Drops a loaded state, because no snapshot is incoming. */
  forget(): void {
    this.#loaded = null;
  }

  async #stage(metadata: SnapshotMetadata, offset: number, chunk: Uint8Array): Promise<void> {
    const { staging, isComing, feed } = this.deps;
    // The storage may have discarded a snapshot that the core no longer waits for.
    if (staging === null || !isComing(metadata)) return;
    const { index } = metadata;
    // The earlier chunks were skipped, because another snapshot was incoming then. They will be sent again.
    if (offset > 0 && (this.#staged.index !== index || this.#staged.bytes !== offset)) return;
    // A copy, because the chunk shares its memory with the whole message.
    await staging.stage(index, offset, chunk.slice(), true);
    this.#staged = { index, bytes: offset + chunk.length };
    feed({ type: 'partStaged', metadata, bytes: offset + chunk.length });
  }

  async #load(metadata: SnapshotMetadata): Promise<void> {
    const { staging, machine, chunkBytes, maxClusterVersion, isComing, feed } = this.deps;
    const restoring = machine.restoring();
    // The core stops a node that cannot read the cluster version.
    const isWanted = (found: number): boolean => found <= maxClusterVersion && isComing(metadata);
    const add = (chunks: readonly Uint8Array[]): void => chunks.forEach((chunk) => restoring.add(chunk));
    const clusterVersion = await readState(staging, metadata, chunkBytes, add, isWanted);
    if (!isComing(metadata)) return;
    this.#loaded = restoring;
    feed({ type: 'stateLoaded', metadata, level: clusterVersion });
  }
}

/**
 * Reads the state of a snapshot in the storage, about `bytesAtOnce` for each call of `add`. Returns the snapshot's
 * cluster version. It ends early when the state is no longer wanted.
 */
export async function readState(
  staging: StagingStorage | null | undefined,
  { index, bytes }: SnapshotMetadata,
  bytesAtOnce: number,
  add: (chunks: readonly Uint8Array[]) => Promise<void> | void,
  isWanted: (clusterVersion: number) => boolean,
): Promise<number> {
  const read = async (from: number): Promise<Uint8Array[]> => {
    const range = [index, from, bytesAtOnce] as const;
    const found = await (staging?.readChunks?.(...range) ?? staging?.read(...range));
    const chunks = found instanceof Uint8Array ? [found] : found;
    if (!chunks?.[0]?.length) throw new Error('The storage has lost a part of a snapshot.');
    return chunks;
  };
  let clusterVersion = FIRST_CLUSTER_VERSION;
  let next = read(0);
  for (let at = 0; at < bytes;) {
    const chunks = await next;
    if (at === 0) clusterVersion = versionOfSnapshot(concatenate(chunks));
    if (!isWanted(clusterVersion)) break;
    for (const { length } of chunks) at += length;
    // The storage reads while this decodes.
    if (at < bytes) next = read(at);
    next.catch(() => undefined); // it may fail before the next round waits for it
    await add(chunks);
  }
  return clusterVersion;
}
