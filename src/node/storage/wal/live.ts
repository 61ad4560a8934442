import { decodeRegister } from '../../../core/abd/codec.ts';
import { NO_REGISTERS, type ReplicaState } from '../../../core/abd/register.ts';
import { decodeSnapshotMetadata } from '../../../core/raft/entry-codec.ts';
import type { HardState } from '../../../core/raft/log-entry.ts';
import { corrupt } from '../errors.ts';
import type { LogExtent } from '../extent.ts';
import { missingChunk, type StoredChunk } from '../chunks.ts';
import type { RecordContent } from './record.ts';

/** A range of bytes in a file. */
export interface FilePlace {
  readonly at: number;
  readonly length: number;
}

export interface LiveRun {
  readonly first: number;
  /** The index of the last valid entry. It is lower than `written` if later entries were truncated. */
  readonly last: number;
  /** The index of the last entry encoded at `place`, including entries that were later truncated. */
  readonly written: number;
  readonly place: FilePlace;
}

export interface LiveSnapshot {
  readonly index: number;
  readonly metadata: FilePlace;
  /** The location of the snapshot's data, or null if it is stored in `chunks`. */
  readonly data: FilePlace | null;
  readonly chunks: readonly StoredChunk[];
}

export interface LiveChunk {
  readonly chunk: StoredChunk;
  readonly place: FilePlace;
}

/** An in-memory index of the data in a log file that is still valid. It holds file locations rather than the data. */
export class Live {
  hardState: HardState | null = null;
  replica: ReplicaState = NO_REGISTERS.state;
  snapshot: LiveSnapshot | null = null;
  /** The groups of log entries, in order and without gaps. */
  readonly runs: LiveRun[] = [];
  readonly registers = new Map<string, FilePlace>();
  /** The chunks of large snapshots, by their id, in the order in which they were written. */
  readonly chunks = new Map<number, LiveChunk>();
  #bytes = 0;

  /** The total size of the file ranges that are still valid. */
  get bytes(): number {
    return this.#bytes;
  }

  get extent(): LogExtent {
    const snapshotIndex = this.snapshot?.index ?? 0;
    return {
      snapshotIndex,
      firstIndex: this.runs[0]?.first ?? snapshotIndex + 1,
      lastIndex: this.runs.at(-1)?.last ?? snapshotIndex,
    };
  }

  /**
   * Adds the next record. Throws `DecodeError`, or a `StorageError` if the record does not fit the ones before it.
   */
  apply(content: RecordContent, placeOf: (bytes: Uint8Array) => FilePlace): void {
    const { hardState, replica, truncateFrom, run, snapshot, chunk, chunked, compactTo, registers } = content;
    this.hardState = hardState ?? this.hardState;
    this.replica = replica ?? this.replica;
    if (truncateFrom !== null) this.#truncate(truncateFrom);
    if (run !== null) this.#add({ ...run, written: run.last, place: placeOf(run.bytes) });
    if (chunk !== null) {
      const { data, ...described } = chunk;
      const place = placeOf(data);
      this.chunks.set(chunk.id, { chunk: { ...described, bytes: data.length }, place });
      this.#replace([], [place]);
    }
    if (snapshot !== null) this.#setSnapshot(snapshot.metadata, placeOf(snapshot.data), [], placeOf);
    if (chunked !== null) {
      const chunks = chunked.ids.map((id) => this.#chunkOf(id));
      this.#setSnapshot(chunked.metadata, null, chunks, placeOf);
    }
    if (compactTo !== null) this.#compact(compactTo);
    for (const bytes of registers) {
      const { key } = decodeRegister(bytes);
      const place = placeOf(bytes);
      this.#replace([this.registers.get(key)], [place]);
      this.registers.set(key, place);
    }
  }

  /** Forgets chunks that no snapshot needs. */
  removeChunks(ids: Iterable<number>): void {
    for (const id of ids) {
      this.#replace([this.chunks.get(id)?.place], []);
      this.chunks.delete(id);
    }
  }

  #chunkOf(id: number): StoredChunk {
    const found = this.chunks.get(id);
    if (found === undefined) throw missingChunk();
    return found.chunk;
  }

  #setSnapshot(
    encoded: Uint8Array,
    data: FilePlace | null,
    chunks: readonly StoredChunk[],
    placeOf: (bytes: Uint8Array) => FilePlace,
  ): void {
    const { index } = decodeSnapshotMetadata(encoded);
    const metadata = placeOf(encoded);
    this.#replace([this.snapshot?.metadata, this.snapshot?.data ?? undefined], [metadata]);
    if (data !== null) this.#replace([], [data]);
    this.snapshot = { index, metadata, data, chunks };
  }

  #add({ first, last, written, place }: LiveRun): void {
    const before = this.runs.at(-1);
    if (last < first || (before !== undefined && before.last + 1 !== first))
      throw corrupt(`entry ${first} follows entry ${before?.last ?? last}`);
    this.runs.push({ first, last, written, place });
    this.#replace([], [place]);
  }

  #truncate(from: number): void {
    for (let run = this.runs.at(-1); run !== undefined && run.last >= from; run = this.runs.at(-1)) {
      this.runs.pop();
      if (run.first < from) {
        this.runs.push({ ...run, last: from - 1 });
        return;
      }
      this.#replace([run.place], []);
    }
  }

  /** Removes the runs that end at or before index `upTo`. A run that extends beyond it is kept whole. */
  #compact(upTo: number): void {
    const kept = this.runs.findIndex((run) => run.last > upTo);
    const removed = this.runs.splice(0, kept < 0 ? this.runs.length : kept);
    this.#replace(
      removed.map(({ place }) => place),
      [],
    );
  }

  #replace(removed: readonly (FilePlace | undefined)[], added: readonly FilePlace[]): void {
    for (const place of removed) this.#bytes -= place?.length ?? 0;
    for (const place of added) this.#bytes += place.length;
  }
}
