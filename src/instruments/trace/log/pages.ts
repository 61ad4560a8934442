import { formatEvent, type TraceEvent } from '../events/event.ts';
import { isReadable, readBlock } from './block.ts';
import type { TraceChunk } from './store.ts';

/** The maximum number of characters in a `TracePage`, chosen so that it fits into a data channel message. */
const MAX_PAGE_LENGTH = 24_000;

/** A page of JSON lines. `next` is the `seq` to continue after, or null if no later events are stored yet. */
export interface TracePage {
  lines: string;
  next: number | null;
  /**
   * The `seq` of the node's latest event. A reader should stop at the value in its first page, because a running node
   * may record events faster than they are read.
   */
  newest?: number;
}

/** Whether a page includes an event. It is called in order. `next` is undefined at the end of a block. */
export type EventFilter = (event: TraceEvent, next: TraceEvent | undefined) => boolean;

/** Decodes one node's stored chunks into pages. It runs outside the node's worker, which it would otherwise stall. */
export class TracePager {
  /** Caches the last decoded block, because consecutive pages usually come from the same block. */
  #opened: { readonly last: number; readonly events: readonly TraceEvent[] } | null = null;

  /**
   * Returns the first page of the events in `chunks` whose `seq` is greater than `after`. `filter` applies to all
   * events but the first, from which a reader can tell whether earlier events were dropped.
   */
  page(chunks: readonly TraceChunk[], after: number, filter: EventFilter = () => true): TracePage {
    let next: number | null = null;
    let lines = '';
    for (const { last, bytes } of chunks) {
      // Skip a block in another release's format, so that the later ones can still be read.
      if (!isReadable(bytes)) return { lines, next: next ?? last };
      if (this.#opened?.last !== last) this.#opened = { last, events: readBlock(bytes) };
      const { events } = this.#opened;
      for (const [at, event] of events.entries()) {
        if (event.seq <= after) continue;
        const line = filter(event, events[at + 1]) || next === null ? `${formatEvent(event)}\n` : '';
        if (lines.length > 0 && lines.length + line.length > MAX_PAGE_LENGTH) return { lines, next };
        lines += line;
        next = event.seq;
      }
    }
    return { lines, next };
  }
}
