import { concatenate } from '../../core/common/bytes.ts';
import { versionOfSnapshot } from '../../core/common/cluster-version.ts';
import type { Restoring } from '../../core/session/restoring.ts';
import type { InShortTasks } from '../../shared/base/clock.ts';

/** How many leading bytes of a snapshot are kept in order to read its cluster version. */
const HEAD_BYTES = 16;
/**
 * Chunks are decoded in slices of this size. A whole chunk of small keys would block a new worker for too long, because
 * its code is not optimized yet.
 */
const SLICE_BYTES = 16 * 1024;

/** Decodes the chunks of one snapshot into a new state, leaving the current state untouched. */
export class SnapshotDecoder {
  #head = new Uint8Array();
  /** The bytes that have arrived, and are not decoded yet. */
  readonly #slices: Uint8Array[] = [];
  #failure: { readonly error: unknown } | null = null;

  constructor(private readonly restoring: Restoring) {}

  add(chunk: Uint8Array): void {
    if (this.#head.length < HEAD_BYTES) this.#head = concatenate([this.#head, chunk.subarray(0, HEAD_BYTES)]);
    for (let at = 0; at < chunk.length; at += SLICE_BYTES)
      this.#slices.push(chunk.subarray(at, at + SLICE_BYTES));
  }

  /** Decodes the chunks that have arrived so far. Without `inShortTasks`, it does so at once. */
  async decode(inShortTasks?: InShortTasks): Promise<void> {
    if (inShortTasks === undefined) this.#decodeRest();
    else await inShortTasks([...this.#slices], () => this.#decodeNext());
  }

  /** Decodes what is left, and returns the snapshot's cluster version. Throws `DecodeError`. */
  end(maxClusterVersion: number): number {
    this.#decodeRest();
    const clusterVersion = versionOfSnapshot(this.#head);
    // Ignore decoding errors if the cluster version is too new, because the core then stops the node for that reason.
    if (this.#failure !== null && clusterVersion <= maxClusterVersion) throw this.#failure.error;
    return clusterVersion;
  }

  /** Gives the state machine the decoded state. Call it after `end`. */
  install(): void {
    this.restoring.finish();
  }

  #decodeRest(): void {
    while (this.#slices.length > 0) this.#decodeNext();
  }

  #decodeNext(): void {
    const slice = this.#slices.shift();
    if (slice === undefined || this.#failure !== null) return;
    try {
      this.restoring.add(slice);
    } catch (error) {
      // Defer the error until the checksum has been verified. If the chunks are corrupt, the leader resends them.
      this.#failure = { error };
    }
  }
}
