import type { MemberId } from '../../../core/common/ids.ts';
import {
  openPrivateFiles,
  privateDirectory,
  removePrivateEntry,
  whyNoPrivateFiles,
  writeAll,
} from '../../../node/storage/common/private-files.ts';
import type { TraceChunk, TraceStore } from './store.ts';

/** The position of a chunk's bytes. */
interface Place {
  readonly file: 0 | 1;
  readonly offset: number;
  readonly length: number;
  readonly last: number;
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

export async function deleteStoredTrace(clusterId: string, memberId: MemberId): Promise<void> {
  if ((await whyNoPrivateFiles()) === null) await removePrivateEntry([ROOT, clusterId], memberId);
}

/**
 * Opens or creates a node's trace in OPFS, and starts a new run. The trace alternates between two files of up to
 * `maxBytes / 2` each. When one is full, the other is emptied and reused, which drops the oldest events. The caller
 * must first check that OPFS is available (`whyNoPrivateFiles`).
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

  append({ last, bytes }: TraceChunk): void {
    const needed = CHUNK_HEAD_BYTES + bytes.length;
    if (this.#size > 0 && this.#size + needed > this.maxFileBytes) this.#turn();
    const written = new Uint8Array(needed);
    const head = new DataView(written.buffer);
    head.setUint32(0, bytes.length);
    head.setFloat64(4, last);
    written.set(bytes, CHUNK_HEAD_BYTES);
    writeAll(this.handles.files[this.#current], written, this.#size);
    const offset = this.#size + CHUNK_HEAD_BYTES;
    this.#places.push({ file: this.#current, offset, length: bytes.length, last });
    this.#size += needed;
  }

  next(after: number): TraceChunk | null {
    const place = this.#places.find(({ last }) => last > after);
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

/** Yields the position of each chunk in a file, stopping at an incomplete one. */
function* placesIn(handle: FileSystemSyncAccessHandle, file: 0 | 1): Generator<Place> {
  const size = handle.getSize();
  for (let at = 0; at + CHUNK_HEAD_BYTES <= size;) {
    const head = new DataView(readAll(handle, at, CHUNK_HEAD_BYTES).buffer);
    const length = head.getUint32(0);
    const offset = at + CHUNK_HEAD_BYTES;
    if (offset + length > size) return;
    yield { file, offset, length, last: head.getFloat64(4) };
    at = offset + length;
  }
}
