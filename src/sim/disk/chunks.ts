import { concatenate } from '../../core/common/bytes.ts';
import { crc32 } from '../../core/raft/checksum.ts';
import type { RaftSnapshot } from '../../core/raft/log-entry.ts';
import { StoredChunks, type StoredChunk } from '../../node/storage/chunks.ts';
import type { WriteBatch } from '../../node/storage/storage.ts';
import { TraceHash } from '../../instruments/trace/events/hash.ts';

/** The chunks of large snapshots on a simulated disk, as a browser's database holds them. */
export class SimChunks {
  readonly #stored = new Map<number, Uint8Array>();
  /** The chunks that the stored snapshot refers to. */
  #named: readonly StoredChunk[] = [];
  /** The running process's in-memory index of the chunks. */
  #known: StoredChunks;

  /** `create` builds the in-memory chunk index. A mutant may replace it. */
  constructor(private readonly create: () => StoredChunks = () => new StoredChunks()) {
    this.#known = create();
  }

  /** Rebuilds the chunk index when a new process opens the disk. `index` is the stored snapshot's log index. */
  open(index: number): void {
    this.#known = this.create();
    this.#known.load(
      index,
      this.#named,
      [...this.#stored.keys()].sort((a, b) => a - b),
    );
  }

  /** Stores the chunk, unless it is there already. Returns its checksum. */
  stage(index: number, offset: number, chunk: Uint8Array): number {
    const digest = digestOf(chunk);
    const stored = this.#known.withDigest(digest) ?? this.#put(chunk, digest);
    this.#known.add(index, offset, stored);
    return stored.checksum;
  }

  isDiscarded(index: number, offset: number): boolean {
    return !this.#known.mayStage(index, offset);
  }

  /** Deletes the chunks of the chosen unfinished snapshots, like `SpaceSources.discard`. */
  discard(isChosen: (index: number) => boolean): void {
    for (const id of this.#known.discard(isChosen)) this.#stored.delete(id);
  }

  get bytes(): number {
    return [...this.#stored.values()].reduce((sum, { length }) => sum + length, 0);
  }

  /** Whether the stored snapshot consists of chunks. */
  get areNamed(): boolean {
    return this.#named.length > 0;
  }

  /** Reads up to `length` bytes at `offset` from a stored or staged snapshot. Returns null if it is not found. */
  read(index: number, offset: number, length: number): Uint8Array | null {
    const ranges = this.#known.find(index, offset, length);
    return ranges && concatenate(ranges.map(({ chunk, from, to }) => this.#chunk(chunk).subarray(from, to)));
  }

  /** Stores a chunk without indexing it, as when the process dies just after the chunk has become durable. */
  leave(chunk: Uint8Array): void {
    if (this.#known.withDigest(digestOf(chunk)) === null) this.#stored.set(this.#known.newId(), chunk);
  }

  #put(chunk: Uint8Array, digest: string): StoredChunk {
    const id = this.#known.newId();
    this.#stored.set(id, chunk);
    return { id, bytes: chunk.length, digest, checksum: crc32(chunk) };
  }

  /** Returns the batch with its snapshot's data assembled from the chunks. */
  whole(batch: WriteBatch): WriteBatch {
    if (batch.snapshot?.data !== null) return batch;
    const { metadata } = batch.snapshot;
    const chunks = this.#known.staged(metadata.index, metadata.bytes).map((chunk) => this.#chunk(chunk));
    return { ...batch, snapshot: { metadata, data: concatenate(chunks) } };
  }

  /** Carries out the part of a write that concerns chunks. Returns the batch with the whole snapshot. */
  apply(batch: WriteBatch): WriteBatch {
    const { snapshot, inTransfer } = batch;
    if (snapshot === null) return batch;
    if (batch.replacesHistory === true) this.#known.beginHistory();
    const { metadata, data } = snapshot;
    const named = data === null ? this.#known.staged(metadata.index, metadata.bytes) : [];
    for (const id of this.#known.obsolete(metadata.index, named, inTransfer)) this.#stored.delete(id);
    this.#named = named;
    this.#known.replaced(metadata.index, named, inTransfer);
    return data === null ? { ...batch, snapshot: { metadata, data: this.#read() } } : batch;
  }

  /** Throws if the chunks of the stored snapshot have changed. */
  check(snapshot: RaftSnapshot | null): void {
    if (this.#named.length === 0 || snapshot === null) return;
    if (crc32(this.#read()) !== snapshot.metadata.checksum)
      throw new Error(`the snapshot at ${snapshot.metadata.index} has chunks of another snapshot`);
  }

  #read(): Uint8Array {
    const chunks = this.#named.map((chunk) => this.#chunk(chunk));
    return concatenate(chunks);
  }

  #chunk({ id }: StoredChunk): Uint8Array {
    const chunk = this.#stored.get(id);
    if (chunk === undefined) throw new Error(`snapshot chunk ${id} is missing`);
    return chunk;
  }
}

export function digestOf(chunk: Uint8Array): string {
  const hash = new TraceHash();
  hash.bytes(chunk);
  return hash.digest();
}
