import { concatenate } from '../../core/common/bytes.ts';
import { joinedChecksum } from '../../core/raft/checksum.ts';
import type { Input } from '../../core/raft/interface.ts';
import type { StagingStorage } from '../storage/storage.ts';
import type { StateMachine } from './state-machine.ts';

/**
 * How many snapshot bytes to store for each byte that the log grows meanwhile. Snapshot writes alternate with log
 * writes. If each stored only one chunk, large entries could grow the log to several times the size of the state before
 * the snapshot was complete.
 */
const PACE = 4;
/** The most chunks to store in one call, which limits how long a log write has to wait. */
const MAX_CHUNKS_IN_TURN = 16;

export interface SnapshotTakerDeps {
  readonly machine: Pick<StateMachine, 'capture' | 'snapshot'>;
  /** The storage for snapshot chunks. Null if the back end has none, in which case snapshots are taken in one piece. */
  readonly staging: StagingStorage | null;
  /** The size of a chunk. A snapshot up to this size is taken synchronously, in one piece. */
  readonly chunkBytes: number;
  /** The size of the entries that were applied since the snapshot began. */
  readonly logBytes: () => number;
  /** Resolves once all pending chunk writes of incoming snapshots have finished. */
  readonly settled: () => Promise<void>;
  readonly feed: (input: Input) => void;
  readonly fail: (error: unknown) => void;
}

/**
 * Takes snapshots of the state machine. A small one is taken at once. The chunks of a larger one are encoded and stored
 * one after the other, and the node keeps working between them.
 */
export class SnapshotTaker {
  /** The snapshot that is being taken. */
  #current: Generator<Uint8Array<ArrayBuffer>, void> | null = null;

  constructor(private readonly deps: SnapshotTakerDeps) {}

  take(index: number): void {
    const { machine, staging, chunkBytes, feed } = this.deps;
    if (staging === null) {
      feed({ type: 'snapshotTaken', index, data: machine.snapshot() });
      return;
    }
    const capture = machine.capture(chunkBytes);
    const first: Uint8Array<ArrayBuffer>[] = [];
    let bytes = 0;
    while (bytes <= chunkBytes) {
      const { value: chunk } = capture.next();
      if (chunk === undefined) {
        feed({ type: 'snapshotTaken', index, data: concatenate(first, bytes) });
        return;
      }
      first.push(chunk);
      bytes += chunk.length;
    }
    this.#current = capture;
    void this.#stage(staging, index, followedBy(first, capture)).catch((error: unknown) =>
      this.deps.fail(error),
    );
  }

  /** Abandons the snapshot in progress. Call it when an incoming snapshot replaces the state, or the node stops. */
  cancel(): void {
    this.#current?.return();
    this.#current = null;
  }

  async #stage(
    staging: StagingStorage,
    index: number,
    chunks: Iterator<Uint8Array<ArrayBuffer>>,
  ): Promise<void> {
    const capture = this.#current;
    const { feed } = this.deps;
    await this.deps.settled();
    if (this.#current !== capture) return;
    let bytes = 0;
    let checksum = 0;
    for (;;) {
      const some = takeChunks(chunks, staging.stageAll ? PACE * this.deps.logBytes() - bytes : 0);
      const [first] = some;
      if (first === undefined) break;
      const own = await (staging.stageAll?.(index, bytes, some) ?? staging.stage(index, bytes, first));
      if (this.#current !== capture) return;
      if (own === null) {
        this.cancel();
        feed({ type: 'snapshotFailed', index });
        return;
      }
      const checksums = [own].flat();
      for (const [at, { length }] of some.entries()) {
        checksum = joinedChecksum(checksum, checksums[at] ?? 0, length);
        bytes += length;
      }
    }
    this.#current = null;
    feed({ type: 'snapshotStaged', index, bytes, checksum });
  }
}

/** Takes chunks until their total size reaches `wantedBytes`. Always takes one, unless the iterator is exhausted. */
function takeChunks(
  chunks: Iterator<Uint8Array<ArrayBuffer>>,
  wantedBytes: number,
): Uint8Array<ArrayBuffer>[] {
  const taken: Uint8Array<ArrayBuffer>[] = [];
  let bytes = 0;
  do {
    const next = chunks.next();
    if (next.done === true) break;
    taken.push(next.value);
    bytes += next.value.length;
  } while (bytes < wantedBytes && taken.length < MAX_CHUNKS_IN_TURN);
  return taken;
}

function* followedBy(
  first: readonly Uint8Array<ArrayBuffer>[],
  rest: Iterable<Uint8Array<ArrayBuffer>>,
): Generator<Uint8Array<ArrayBuffer>> {
  yield* first;
  yield* rest;
}
