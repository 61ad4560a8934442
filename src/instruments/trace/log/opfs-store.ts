import type { MemberId } from '../../../core/common/ids.ts';
import {
  existingDirectory,
  openPrivateFiles,
  privateDirectory,
  removePrivateEntry,
  whyNoPrivateFiles,
  writeAll,
} from '../../../node/storage/private-files.ts';
import { findNext, type TraceChunk, type TraceStore } from './store.ts';

/** The position of a chunk's bytes. */
interface Place {
  readonly file: 0 | 1;
  readonly offset: number;
  readonly length: number;
  readonly last: number;
  readonly isIdle: boolean;
}

interface Handles {
  /** The header file, which holds the run number and the index of the file being written. */
  readonly head: FileSystemSyncAccessHandle;
  readonly files: readonly [FileSystemSyncAccessHandle, FileSystemSyncAccessHandle];
}

const ROOT = 'tabraft-trace';
/** The size of the header file: the run number (8 bytes) and the index of the current data file (1 byte). */
const HEAD_BYTES = 9;
/** The header of each chunk: its length (4 bytes) and the number of its last event (8 bytes). */
const CHUNK_HEAD_BYTES = 12;
/** Added to the stored length of an idle chunk. */
const IDLE_FLAG = 2 ** 31;
/** Files are scanned in reads of this size, because an idle hour has thousands of chunks, and the node waits. */
const SCAN_BYTES = 1024 * 1024;

export async function deleteStoredTrace(clusterId: string, memberId: MemberId): Promise<void> {
  if ((await whyNoPrivateFiles()) === null) await removePrivateEntry([ROOT, clusterId], memberId);
}

/**
 * Opens or creates a node's trace in OPFS, and starts a new run. The trace alternates between two files of up to
 * `maxBytes / 2` each. When one is full, the other is emptied and reused, which drops the oldest events. The caller
 * must first check that OPFS is available (`whyNoPrivateFiles`).
 *
 * A busy node records thousands of events a second. Writing them to IndexedDB as JSON would cost a third of its
 * throughput.
 */
export async function openOpfsTrace(
  clusterId: string,
  memberId: MemberId,
  maxBytes: number,
): Promise<TraceStore> {
  const directory = await privateDirectory(ROOT, clusterId, memberId);
  const [head, ...files] = await openPrivateFiles(directory, ['head', '0', '1'] as const);
  try {
    return new OpfsTrace({ head, files }, maxBytes / 2);
  } catch (error) {
    for (const file of [head, ...files]) file.close();
    throw error;
  }
}

/** Reads the chunks of a node that no longer runs, oldest first. It works in a page, and changes nothing. */
export async function readStoredTrace(clusterId: string, memberId: string): Promise<TraceChunk[]> {
  const directory = await existingDirectory([ROOT, clusterId, memberId]).catch(() => null);
  if (directory === null) throw new Error('Its node has stopped, and kept its trace only in memory.');
  const chunks: TraceChunk[] = [];
  for (const file of [0, 1] as const) {
    const handle = await directory.getFileHandle(String(file));
    const bytes = new Uint8Array(await (await handle.getFile()).arrayBuffer());
    const read = (at: number, length: number): Uint8Array<ArrayBuffer> => bytes.subarray(at, at + length);
    for (const { offset, length, last, isIdle } of scan(read, bytes.length, file))
      chunks.push({ last, isIdle, bytes: read(offset, length) });
  }
  return chunks.sort((one, other) => one.last - other.last);
}

class OpfsTrace implements TraceStore {
  readonly run: number;
  #current: 0 | 1;
  #size: number;
  /** The positions of all stored chunks, oldest first. */
  #places: Place[];

  constructor(
    private readonly handles: Handles,
    private readonly maxFileBytes: number,
  ) {
    const { run, file } = readHead(handles.head);
    this.run = run + 1;
    this.#current = file;
    this.#writeHead();
    const current = [...placesIn(handles.files[file], file)];
    this.#places = [...placesIn(handles.files[otherThan(file)], otherThan(file)), ...current];
    const last = current.at(-1);
    this.#size = last === undefined ? 0 : last.offset + last.length;
    // Remove any incomplete chunk that a killed process has left at the end.
    handles.files[file].truncate(this.#size);
  }

  append({ last, bytes, isIdle = false }: TraceChunk): void {
    const needed = CHUNK_HEAD_BYTES + bytes.length;
    if (this.#size > 0 && this.#size + needed > this.maxFileBytes) this.#turn();
    const written = new Uint8Array(needed);
    const head = new DataView(written.buffer);
    head.setUint32(0, bytes.length + (isIdle ? IDLE_FLAG : 0));
    head.setFloat64(4, last);
    written.set(bytes, CHUNK_HEAD_BYTES);
    writeAll(this.handles.files[this.#current], written, this.#size);
    const offset = this.#size + CHUNK_HEAD_BYTES;
    this.#places.push({ file: this.#current, offset, length: bytes.length, last, isIdle });
    this.#size += needed;
  }

  next(after: number, skipsIdle = false): TraceChunk | null {
    const place = findNext(this.#places, after, skipsIdle);
    if (place === undefined) return null;
    return { last: place.last, bytes: readAll(this.handles.files[place.file], place.offset, place.length) };
  }

  close(): void {
    const { head, files } = this.handles;
    for (const handle of [head, ...files]) handle.close();
  }

  /** Empties the other file, which has the older events, and continues there. */
  #turn(): void {
    this.#current = otherThan(this.#current);
    this.handles.files[this.#current].truncate(0);
    this.#size = 0;
    this.#places = this.#places.filter(({ file }) => file !== this.#current);
    this.#writeHead();
  }

  /**
   * Writes and flushes the header file. The run number must be durable, or a restarted node could reuse sequence
   * numbers that other nodes have already seen. A single write replaces the whole header, to avoid a partial update.
   */
  #writeHead(): void {
    const bytes = new Uint8Array(HEAD_BYTES);
    const view = new DataView(bytes.buffer);
    view.setFloat64(0, this.run);
    view.setUint8(8, this.#current);
    writeAll(this.handles.head, bytes, 0);
    this.handles.head.flush();
  }
}

function otherThan(file: 0 | 1): 0 | 1 {
  return file === 0 ? 1 : 0;
}

function readAll(handle: FileSystemSyncAccessHandle, at: number, length: number): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(length);
  const count = handle.read(bytes, { at });
  if (count !== length) throw new Error(`the browser returned ${count} for a read of ${length} bytes`);
  return bytes;
}

function readHead(head: FileSystemSyncAccessHandle): { run: number; file: 0 | 1 } {
  if (head.getSize() < HEAD_BYTES) return { run: 0, file: 0 };
  const bytes = new DataView(readAll(head, 0, HEAD_BYTES).buffer);
  const run = bytes.getFloat64(0);
  if (!Number.isSafeInteger(run) || run < 0) throw new Error('its head is damaged');
  return { run, file: bytes.getUint8(8) === 1 ? 1 : 0 };
}

function placesIn(handle: FileSystemSyncAccessHandle, file: 0 | 1): Iterable<Place> {
  return scan((at, length) => readAll(handle, at, length), handle.getSize(), file);
}

/** Yields the position of each chunk in a file of `size` bytes, stopping at an incomplete one. */
function* scan(
  read: (at: number, length: number) => Uint8Array<ArrayBuffer>,
  size: number,
  file: 0 | 1,
): Generator<Place> {
  let part = new DataView(new ArrayBuffer(0));
  let partAt = 0;
  for (let at = 0; at + CHUNK_HEAD_BYTES <= size;) {
    const offset = at + CHUNK_HEAD_BYTES;
    if (offset > partAt + part.byteLength) {
      const { buffer, byteOffset, byteLength } = read(at, Math.min(SCAN_BYTES, size - at));
      part = new DataView(buffer, byteOffset, byteLength);
      partAt = at;
    }
    const flagged = part.getUint32(at - partAt);
    const length = flagged % IDLE_FLAG;
    if (offset + length > size) return;
    yield { file, offset, length, last: part.getFloat64(at - partAt + 4), isIdle: flagged >= IDLE_FLAG };
    at = offset + length;
  }
}
