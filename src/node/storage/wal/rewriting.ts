import { DecodeError } from '../../../core/common/bytes.ts';
import { encodeEntries } from '../../../core/raft/entry-codec.ts';
import type { LogEntry } from '../../../core/raft/log-entry.ts';
import { corrupt } from '../errors.ts';
import { writeAll } from '../private-files.ts';
import type { StoreIdentity } from '../storage.ts';
import { decodeRun } from '../stored.ts';
import { FileReader, readExactly, type LogFile } from './file.ts';
import { encodeHead, FRAME_BYTES, frameRecord, LOG_VERSION } from './format.ts';
import { Live, type LiveRun, type FilePlace } from './live.ts';
import { decodeRecord, encodeRecord, NO_CONTENT, type RecordContent } from './record.ts';

/** Short runs and registers are merged into records of about this size. */
const REWRITTEN_BYTES = 262_144;

/**
 * Copies the valid content of a log to the other file. The chunks of large snapshots never change, so they can be
 * copied one by one while the log is used. Everything else is copied at the end.
 */
export class Rewriting {
  readonly live = new Live();
  readonly headBytes: number;
  end: number;

  constructor(
    readonly target: LogFile,
    readonly generation: number,
    private readonly identity: StoreIdentity,
  ) {
    this.headBytes = encodeHead({ version: LOG_VERSION, generation, identity }).length;
    this.end = this.headBytes;
    target.truncate(0);
  }

  /** Copies about `bytes` bytes of the remaining chunks. Returns true once all chunks have been copied. */
  copyChunks(live: Live, file: LogFile, bytes: number): boolean {
    let copied = 0;
    for (const [id, { chunk, place }] of live.chunks) {
      if (this.live.chunks.has(id)) continue;
      if (copied >= bytes) return false;
      this.#write({ ...NO_CONTENT, chunk: { ...chunk, data: readExactly(file, place.at, place.length) } });
      copied += place.length;
    }
    return true;
  }

  /** Copies the remaining data and flushes it. Only then does it write the head, which makes the new file valid. */
  finish(live: Live, file: LogFile): void {
    this.copyChunks(live, file, Number.POSITIVE_INFINITY);
    this.live.removeChunks([...this.live.chunks.keys()].filter((id) => !live.chunks.has(id)));
    for (const content of liveContents(live, new FileReader(file))) this.#write(content);
    this.target.flush();
    const { generation, identity } = this;
    writeAll(this.target, encodeHead({ version: LOG_VERSION, generation, identity }), 0);
    this.target.flush();
  }

  #write(content: RecordContent): void {
    this.end += writeRecord(content, this.target, this.end, this.generation, this.live);
  }
}

/** Writes a record at offset `at`, without flushing, and adds it to `live`. Returns the record's length. */
export function writeRecord(
  content: RecordContent,
  file: LogFile,
  at: number,
  generation: number,
  live: Live,
): number {
  const record = encodeRecord(content);
  frameRecord(record, generation, at);
  writeAll(file, record, at);
  applyTo(live, record.subarray(FRAME_BYTES), at + FRAME_BYTES);
  return record.length;
}

/** Decodes a record's payload and applies it to `live`. `at` is the payload's offset in the file. */
export function applyTo(live: Live, payload: Uint8Array, at: number): void {
  const placeOf = ({ byteOffset, length }: Uint8Array): FilePlace => ({
    at: at + byteOffset - payload.byteOffset,
    length,
  });
  try {
    live.apply(decodeRecord(payload), placeOf);
  } catch (error) {
    if (error instanceof DecodeError) throw corrupt(error.message);
    throw error;
  }
}

export function entriesOf({ first, last, written, place }: LiveRun, source: FileReader): LogEntry[] {
  const entries = decodeRun({ first, last: written, bytes: source.readPlace(place) });
  return last < written ? entries.slice(0, last - first + 1) : entries;
}

/** Yields records for all of the log's valid data, except snapshot chunks. */
function* liveContents(live: Live, source: FileReader): Generator<RecordContent> {
  const { runs, snapshot, registers, hardState, replica } = live;
  for (const group of inGroups(runs, ({ place }) => place.length)) {
    const entries = group.flatMap((run) => entriesOf(run, source));
    const first = entries[0]?.index ?? 0;
    const last = entries.at(-1)?.index ?? 0;
    yield { ...NO_CONTENT, run: { first, last, bytes: encodeEntries(entries) } };
  }
  if (snapshot !== null) {
    const metadata = source.readPlace(snapshot.metadata);
    const ids = snapshot.chunks.map(({ id }) => id);
    if (snapshot.data === null) yield { ...NO_CONTENT, chunked: { metadata, ids } };
    else yield { ...NO_CONTENT, snapshot: { metadata, data: source.readPlace(snapshot.data) } };
  }
  const places = [...registers.values()].sort((a, b) => a.at - b.at);
  for (const group of inGroups(places, ({ length }) => length))
    yield { ...NO_CONTENT, registers: group.map((place) => source.readPlace(place)) };
  yield { ...NO_CONTENT, hardState, replica };
}

function* inGroups<T>(items: readonly T[], bytesOf: (item: T) => number): Generator<T[]> {
  let group: T[] = [];
  let bytes = 0;
  for (const item of items) {
    group.push(item);
    bytes += bytesOf(item);
    if (bytes < REWRITTEN_BYTES) continue;
    yield group;
    group = [];
    bytes = 0;
  }
  if (group.length > 0) yield group;
}
