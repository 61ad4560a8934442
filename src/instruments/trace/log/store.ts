import { firstAt } from '../../../shared/base/first-at.ts';
import { readBlock } from './block.ts';
import { formatEvent } from '../events/event.ts';

/**
 * What a reader takes from the chunks. `lines`: every event as JSON. `bulk`: a few events, or the chunks themselves.
 * `evidence`: like `bulk`, but without the idle chunks.
 */
export type ChunkUse = 'lines' | 'bulk' | 'evidence';

/** About how many stored bytes fill a page of all events as JSON lines, and any other page. */
const PAGE_BYTES = 4 * 1024;
const BULK_PAGE_BYTES = 48 * 1024;

/** Consecutive events of one node, as a block (block.ts). */
export interface TraceChunk {
  /** The `seq` of the chunk's last event. */
  readonly last: number;
  readonly bytes: Uint8Array<ArrayBuffer>;
  /** True if no event is evidence (evidence.ts). Chunks that 1.0.0 or earlier stored never say so. */
  readonly isIdle?: boolean;
}

/** Stores a node's trace events across restarts. When its size limit is reached, it drops the oldest events. */
export interface TraceStore {
  /** The number of this run, which is higher than that of any earlier run of this node. */
  readonly run: number;
  /** Adds a chunk. A crash of the machine may lose it, which leaves a gap. Throws if the chunk cannot be stored. */
  append(chunk: TraceChunk): void;
  /**
   * Returns the oldest chunk with an event whose `seq` is greater than `after`, or null if there is none. `skipsIdle`
   * skips idle chunks, except the newest one, so that a reader reaches the end.
   */
  next(after: number, skipsIdle?: boolean): TraceChunk | null;
  close(): void;
}

/** Finds the chunk that `TraceStore.next` returns. */
export function findNext<C extends Omit<TraceChunk, 'bytes'>>(
  chunks: readonly C[],
  after: number,
  skipsIdle: boolean,
): C | undefined {
  let at = firstAt(chunks, ({ last }) => last, after + 1);
  if (skipsIdle) while (at < chunks.length - 1 && chunks[at]?.isIdle === true) at += 1;
  return chunks[at];
}

/**
 * Returns enough chunks for one page of the events after `after`. Even a quiet node stores four small chunks a second,
 * so a reader on a slow link could never catch up at one chunk per request. The first chunk is never skipped, because
 * it tells the reader whether earlier events were dropped.
 */
export function chunksAfter(store: TraceStore, after: number, use: ChunkUse): TraceChunk[] {
  const chunks: TraceChunk[] = [];
  let room = use === 'lines' ? PAGE_BYTES : BULK_PAGE_BYTES;
  let chunk = store.next(after);
  while (chunk !== null) {
    chunks.push(chunk);
    room -= chunk.bytes.length;
    chunk = room > 0 ? store.next(chunk.last, use === 'evidence') : null;
  }
  return chunks;
}

/** An in-memory trace store, for nodes with in-memory storage and for browsers without OPFS. */
export class MemoryTrace implements TraceStore {
  #chunks: TraceChunk[];
  #length: number;

  /** If `earlier`, the previous run's trace, is given, this trace starts with a copy of its events. */
  constructor(
    private readonly maxBytes: number,
    earlier: MemoryTrace | null = null,
    readonly run: number = (earlier?.run ?? 0) + 1,
  ) {
    this.#chunks = earlier === null ? [] : earlier.#chunks.slice();
    this.#length = this.#chunks.reduce((sum, { bytes }) => sum + bytes.length, 0);
  }

  append(chunk: TraceChunk): void {
    this.#chunks.push(chunk);
    this.#length += chunk.bytes.length;
    while (this.#length > this.maxBytes && this.#chunks.length > 1)
      this.#length -= this.#chunks.shift()?.bytes.length ?? 0;
  }

  next(after: number, skipsIdle = false): TraceChunk | null {
    return findNext(this.#chunks, after, skipsIdle) ?? null;
  }

  /** All events as JSON lines. */
  text(): string {
    return this.#chunks
      .flatMap(({ bytes }) => readBlock(bytes).map((event) => `${formatEvent(event)}\n`))
      .join('');
  }

  /** Keeps the events, so that the next run can continue the trace. */
  close(): void {
    // There is nothing to release.
  }
}
