import { readBlock } from './block.ts';
import { formatEvent } from '../events/event.ts';

/** Consecutive events of one node, as a block (block.ts). */
export interface TraceChunk {
  /** The `seq` of the chunk's last event. */
  readonly last: number;
  readonly bytes: Uint8Array<ArrayBuffer>;
}

/** Stores a node's trace events across restarts. When its size limit is reached, it drops the oldest events. */
export interface TraceStore {
  /** The number of this run, which is higher than that of any earlier run of this node. */
  readonly run: number;
  /** Adds a chunk. A crash of the machine may lose it, which leaves a gap. Throws if the chunk cannot be stored. */
  append(chunk: TraceChunk): void;
  /** Returns the oldest chunk with an event whose `seq` is greater than `after`, or null if there is none. */
  next(after: number): TraceChunk | null;
  close(): void;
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

  next(after: number): TraceChunk | null {
    return this.#chunks.find(({ last }) => last > after) ?? null;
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
