import { concatenate } from '../../../core/common/bytes.ts';
import type { StoredRegisters } from '../../../core/abd/register.ts';
import { crc32 } from '../../../core/raft/checksum.ts';
import type { HeldSnapshot } from '../../../core/raft/log-entry.ts';
import { anotherMembers, corrupt, newerVersion, noSpace, olderVersion } from '../errors.ts';
import { checkBatch } from '../extent.ts';
import { checkChunks, corruptChunk, missingChunk, StoredChunks, type StoredChunk } from '../chunks.ts';
import { StorageError, type StoredState, type StoreIdentity, type WriteBatch } from '../storage.ts';
import { decodeMetadata, decodeSnapshot, decodeStoredRegister, extentOf } from '../stored.ts';
import { writeAll } from '../private-files.ts';
import { EndFile, GUARDED_GENERATION } from './end-file.ts';
import { FileReader, readExactly, type LogFile } from './file.ts';
import { encodeHead, LOG_VERSION, OLDEST_LOG_VERSION, readHead, readRecords, type Head } from './format.ts';
import { Live, type LiveSnapshot } from './live.ts';
import { contentOf, NO_CONTENT, type RecordContent } from './record.ts';
import { applyTo, entriesOf, Rewriting, writeRecord } from './rewriting.ts';

export interface LogOptions {
  readonly identity: StoreIdentity;
  /** If true, a missing log is an error. Recreating it would make an existing member forget its vote. */
  readonly mustExist: boolean;
  /** The log is rewritten once its obsolete bytes exceed both this limit and its valid bytes. */
  readonly maxDeadBytes: number;
  /** During a rewrite, each write of n bytes also copies n + `copiedBytes` bytes of snapshot chunks to the new file. */
  readonly copiedBytes?: number;
}

/** The log's two files, and its `EndFile`. The simulator omits the latter, because its disks never lose flushed data. */
export type LogFiles = readonly [LogFile, LogFile, LogFile?];

/** The default for `copiedBytes`. Copying this much takes a few milliseconds. */
const COPIED_BYTES = 262_144;

/**
 * A write-ahead log that alternates between two files. The spare file is empty except during a rewrite, which copies
 * the valid data into it. A rewrite flushes the data, then writes the new file's head, and then empties the old file
 * before any other write is acknowledged. After a crash at any point, the file whose head has the higher generation
 * therefore holds the whole log.
 *
 * Every method is synchronous and throws if it fails. The log must not be used after a failure.
 */
export class WriteAheadLog {
  #live = new Live();
  #generation: number;
  /** The position of the next record. */
  #end: number;
  readonly #chunks = new StoredChunks();
  /** The rewrite of the log into the spare file, or null if none is in progress. */
  #rewriting: Rewriting | null = null;
  /** After a rewrite has run out of space, the next attempt waits until the file has grown to this size. */
  #rewriteFrom = 0;
  /** The consecutive chunk records at the end of the file, which `discard` can remove by truncating it. */
  #lastChunks: { readonly id: number; readonly at: number }[] = [];

  /** Opens the log, or creates it. */
  static open(files: LogFiles, options: LogOptions): WriteAheadLog {
    const [first, second, third] = files;
    const endFile = third === undefined ? null : new EndFile(third);
    const heads = [first, second].map((file) => readHead(new FileReader(file)));
    const found = heads.flatMap((head, at) => (typeof head === 'object' ? [{ ...head, at }] : []));
    for (const { head } of found) checkHead(head, options.identity);
    const [newest, older] = found.sort((a, b) => b.head.generation - a.head.generation);
    if (newest === undefined) {
      if (heads.includes('damaged')) throw corrupt('its head cannot be decoded');
      if (options.mustExist) throw corrupt('its file is missing or empty');
      return WriteAheadLog.#create(files, endFile, options);
    }
    if (newest.head.generation === older?.head.generation)
      throw corrupt('both of its files have the same generation');
    const [current, spare] = newest.at === 0 ? files : [second, first];
    return new WriteAheadLog(options, current, spare, endFile, newest.head, newest.end);
  }

  static #create(files: LogFiles, endFile: EndFile | null, options: LogOptions): WriteAheadLog {
    const [current, spare] = files;
    const head = {
      version: LOG_VERSION,
      generation: generationAfter(0, endFile),
      identity: options.identity,
    };
    const bytes = encodeHead(head);
    endFile?.begin(head.generation, 0);
    empty(current);
    writeAll(current, bytes, 0);
    current.flush();
    return new WriteAheadLog(options, current, spare, endFile, head, bytes.length);
  }

  private constructor(
    private readonly options: LogOptions,
    private current: LogFile,
    private spare: LogFile,
    private readonly endFile: EndFile | null,
    { generation }: Head,
    private headBytes: number,
  ) {
    this.#generation = generation;
    const source = new FileReader(current);
    this.#end = readRecords(source, headBytes, generation, (payload, at) => {
      applyTo(this.#live, payload, at);
    });
    // Check before anything is changed, so that a damaged log is kept as it is.
    endFile?.check(generation, this.#end, source.size);
    if (this.#end < source.size) current.truncate(this.#end);
    // Flush before the node relies on the data, because the previous worker may have ended without flushing its last
    // record.
    current.flush();
    // Discard anything in the spare file: it is an incomplete rewrite, or the log that a rewrite replaced.
    if (spare.getSize() > 0) empty(spare);
    endFile?.begin(generation, this.#end);
    const { snapshot, chunks } = this.#live;
    const named = snapshot?.chunks ?? [];
    const ids = [...chunks.keys()];
    this.#chunks.load(snapshot?.index ?? 0, named, ids);
    // Drop the chunks that the stored snapshot does not use. They belong to unfinished snapshots.
    const kept = new Set(named.map(({ id }) => id));
    this.#live.removeChunks(ids.filter((id) => !kept.has(id)));
  }

  load(): StoredState {
    const { snapshot: stored, runs, hardState } = this.#live;
    const source = new FileReader(this.current);
    const snapshot = stored && snapshotOf(stored, source);
    const entries = runs.flatMap((run) => entriesOf(run, source));
    extentOf(snapshot, entries);
    return { hardState, snapshot, entries };
  }

  loadRegisters(): StoredRegisters {
    const { replica, registers } = this.#live;
    const source = new FileReader(this.current);
    const inOrder = [...registers].sort(([, a], [, b]) => a.at - b.at);
    const stored = inOrder.map(([key, place]) => decodeStoredRegister(key, source.readPlace(place)));
    return { state: replica, registers: stored };
  }

  /** The batch is durable when this returns. */
  append(batch: WriteBatch): void {
    checkBatch(batch, this.#live.extent);
    if (batch.replacesHistory === true) this.#chunks.beginHistory();
    const { snapshot, inTransfer } = batch;
    const { index, bytes } = snapshot?.metadata ?? { index: 0, bytes: 0 };
    const chunks = snapshot?.data === null ? this.#chunks.staged(index, bytes) : [];
    const written = this.#write(contentOf(batch, chunks));
    if (snapshot !== null) {
      this.#live.removeChunks(this.#chunks.obsolete(index, chunks, inTransfer));
      this.#chunks.replaced(index, chunks, inTransfer);
      this.#rewriteFrom = 0; // less may have to be copied now
    }
    this.#tidy(written);
  }

  /** See `StagingStorage.stage`. The chunk is durable when this returns. */
  stage(index: number, offset: number, data: Uint8Array, digest: string): number {
    if (!this.#chunks.mayStage(index, offset)) throw noSpace();
    const known = this.#chunks.withDigest(digest);
    const chunk = known ?? { id: this.#chunks.newId(), bytes: data.length, digest, checksum: crc32(data) };
    const written = known === null ? this.#write({ ...NO_CONTENT, chunk: { ...chunk, data } }) : 0;
    this.#chunks.add(index, offset, chunk);
    this.#tidy(written);
    return chunk.checksum;
  }

  /**
   * Deletes the chunks of the unfinished snapshots that `isChosen` selects. Chunks at the end of the file are truncated
   * immediately. The space of the others is freed by the next rewrite.
   */
  discard(isChosen: (index: number) => boolean): void {
    this.#live.removeChunks(this.#chunks.discard(isChosen));
    const kept = this.#lastChunks.findLastIndex(({ id }) => this.#live.chunks.has(id));
    const [first] = this.#lastChunks.splice(kept + 1);
    if (first === undefined) return;
    this.#end = first.at;
    this.current.truncate(first.at);
    this.current.flush();
  }

  /** See `StagingStorage.read`. */
  read(index: number, offset: number, length: number): Uint8Array | null {
    const ranges = this.#chunks.find(index, offset, length);
    return (
      ranges && concatenate(ranges.map(({ chunk, from, to }) => this.#readChunk(chunk).subarray(from, to)))
    );
  }

  #readChunk({ id, checksum }: StoredChunk): Uint8Array {
    const place = this.#live.chunks.get(id)?.place;
    if (place === undefined) throw missingChunk();
    const data = readExactly(this.current, place.at, place.length);
    if (crc32(data) !== checksum) throw corruptChunk();
    return data;
  }

  /** Runs `write` and returns its result. If the disk is full, removes any partial record and returns null. */
  withSpace<T>(write: () => T): T | null {
    const end = this.#end;
    try {
      return write();
    } catch (error) {
      // Rethrow even a quota error if `#end` has moved. A complete record may be in the file, so a retry would be
      // unsafe.
      if (!isFull(error) || this.#end !== end) throw error;
      this.current.truncate(end);
      return null;
    }
  }

  /** Appends and flushes a record. Returns its size in bytes. */
  #write(content: RecordContent): number {
    const length = writeRecord(content, this.current, this.#end, this.#generation, this.#live);
    if (content.chunk === null) this.#lastChunks.length = 0;
    else this.#lastChunks.push({ id: content.chunk.id, at: this.#end });
    this.#end += length;
    this.current.flush();
    // Chunks at the end do not count, because `discard` may truncate them.
    if (content.chunk === null) this.endFile?.advance(this.#generation, this.#end);
    return length;
  }

  /**
   * Rewrites the log into the spare file once too much of it is obsolete. Snapshot chunks are copied incrementally.
   * Each call copies more than the `written` bytes just appended, so the rewrite eventually finishes. If the disk is
   * full, the rewrite is abandoned and retried later.
   */
  #tidy(written: number): void {
    const deadBytes = this.#end - this.headBytes - this.#live.bytes;
    const isDue = deadBytes > Math.max(this.options.maxDeadBytes, this.#live.bytes);
    if (this.#rewriting === null && (!isDue || this.#end < this.#rewriteFrom)) return;
    const { spare, options } = this;
    const { copiedBytes = COPIED_BYTES } = options;
    try {
      const generation = generationAfter(this.#generation, this.endFile);
      this.#rewriting ??= new Rewriting(spare, generation, options.identity);
      const rewriting = this.#rewriting;
      if (rewriting.copyChunks(this.#live, this.current, written + copiedBytes)) this.#finish(rewriting);
    } catch (error) {
      if (!isFull(error) || this.spare !== spare) throw error;
      if (this.#rewriting !== null) empty(spare);
      this.#rewriting = null;
      this.#rewriteFrom = this.#end + this.options.maxDeadBytes;
    }
  }

  #finish(rewriting: Rewriting): void {
    const { current: old } = this;
    try {
      rewriting.finish(this.#live, old);
    } catch (error) {
      this.#rewriting = null;
      if (isFull(error)) empty(rewriting.target);
      throw error;
    }
    empty(old);
    this.current = rewriting.target;
    this.spare = old;
    this.#generation = rewriting.generation;
    this.#live = rewriting.live;
    this.#end = rewriting.end;
    this.headBytes = rewriting.headBytes;
    this.#rewriting = null;
    this.#rewriteFrom = 0;
    this.#lastChunks = [];
    this.endFile?.advance(this.#generation, this.#end);
  }
}

function generationAfter(generation: number, endFile: EndFile | null): number {
  return Math.max(generation + 1, endFile === null ? 1 : GUARDED_GENERATION);
}

/** Decodes the stored snapshot. For a chunked snapshot, only the metadata is read. */
function snapshotOf({ metadata: place, data, chunks }: LiveSnapshot, source: FileReader): HeldSnapshot {
  const bytes = source.readPlace(place);
  if (data !== null) return decodeSnapshot({ metadata: bytes, data: source.readPlace(data) });
  const metadata = decodeMetadata(bytes);
  checkChunks(metadata, chunks);
  return { metadata, data: null };
}

function checkHead({ version, identity }: Head, expected: StoreIdentity): void {
  if (version > LOG_VERSION) throw newerVersion();
  if (version < OLDEST_LOG_VERSION) throw olderVersion();
  const { clusterId, memberId } = identity;
  if (clusterId !== expected.clusterId || memberId !== expected.memberId) throw anotherMembers();
}

function isFull(error: unknown): boolean {
  return error instanceof StorageError && error.kind === 'quota';
}

/** Empties a file durably. Otherwise an old log could reappear after a crash, alongside the newer one. */
function empty(file: LogFile): void {
  file.truncate(0);
  file.flush();
}
