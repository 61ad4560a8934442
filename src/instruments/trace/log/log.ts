import type { MemberId } from '../../../core/common/ids.ts';
import { messageOf } from '../../../core/common/error-text.ts';
import { BlockWriter, readBlock } from './block.ts';
import { countsOf, type ClockReading } from '../events/clock.ts';
import type { TraceDetail, TraceEvent } from '../events/event.ts';
import { millis } from '../events/fields.ts';
import { chunksAfter, type ChunkUse, type TraceChunk, type TraceStore } from './store.ts';

/** The longest time that an event is buffered before it is stored. Buffered events are lost in a crash. */
const FLUSH_PERIOD_MS = 250;
/** Once this many events are buffered, a separate task is scheduled to encode them. */
const ENOUGH_WAITING = 32;
/**
 * Once this many events are buffered, they are encoded synchronously, because a busy node may not get to the scheduled
 * task.
 */
const MAX_WAITING = 1000;
const MAX_BLOCK_BYTES = 48 * 1024;
/** How many of the newest blocks stay in memory for live views. */
const MAX_RECENT_BLOCKS = 8;
/** Limits on the number and age of the events buffered for a live view, which normally polls much sooner. */
const MAX_WATCHED = 20_000;
const MAX_WATCHED_MS = 5000;

export interface TraceLogDeps {
  after(delayMs: number, callback: () => void): () => void;
  onFailure(reason: string): void;
}

/** An event waiting to be encoded. `clock` is an immutable copy of the vector clock. */
interface Waiting {
  readonly seq: number;
  readonly name: string | null;
  readonly time: number;
  readonly clock: ClockReading;
  readonly detail: TraceDetail;
}

/**
 * A node's newest events. They are encoded to bytes in small batches: keeping them as objects would burden the garbage
 * collector, while encoding each one immediately would delay the node's next step and use the CPU's caches poorly.
 */
export class TraceLog {
  #waiting: Waiting[] = [];
  #block: BlockWriter | null = null;
  #recent: TraceChunk[] = [];
  /**
   * The events buffered for a live view, or null if no view is polling. `next` is the `seq` of the first event that the
   * view has not received.
   */
  #watched: { readonly events: TraceEvent[]; readonly next: number; readonly since: number } | null = null;
  /** The time of the newest event. */
  #time = 0;
  #cancelFlush: (() => void) | null = null;
  #hasFailed = false;

  constructor(
    private readonly node: MemberId,
    private readonly store: TraceStore,
    private readonly deps: TraceLogDeps,
  ) {}

  push(event: Waiting): void {
    this.#waiting.push(event);
    this.#flushSoon();
    if (this.#waiting.length === ENOUGH_WAITING) this.deps.after(0, () => this.#settle());
    else if (this.#waiting.length >= MAX_WAITING) this.#settle();
  }

  #flushSoon(): void {
    this.#cancelFlush ??= this.deps.after(FLUSH_PERIOD_MS, () => this.flush());
  }

  /** Encodes all waiting events. */
  #settle(): void {
    const waiting = this.#waiting;
    if (waiting.length === 0) return;
    this.#waiting = [];
    for (const event of waiting) this.#encode(event);
  }

  #encode({ seq, name, time, clock, detail }: Waiting): void {
    if (this.#block !== null && !this.#block.fits(name, clock)) this.#store();
    if (this.#block === null) {
      this.#block = new BlockWriter(this.node, name, seq, time, clock);
      this.#flushSoon();
    }
    this.#block.add(time, clock, detail);
    if (this.#block.length >= MAX_BLOCK_BYTES) this.#store();
    this.#time = time;
    this.#keep(seq, name, time, clock, detail);
  }

  /** Returns the events in memory whose `seq` is greater than `after`, oldest first. It does not read the store. */
  recent(after: number): TraceEvent[] {
    this.#settle();
    const kept = this.#watched;
    // A live view usually resumes after its last event, in which case nothing needs to be decoded.
    const isAtHand = kept !== null && (kept.events[0]?.seq ?? kept.next) <= after + 1;
    const events = isAtHand ? kept.events.filter(({ seq }) => seq > after) : this.#decode(after);
    this.#watched = { events: [...events], next: (events.at(-1)?.seq ?? after) + 1, since: this.#time };
    return events;
  }

  #decode(after: number): TraceEvent[] {
    return [...this.#recent, ...this.#current()]
      .filter(({ last }) => last > after)
      .flatMap(({ bytes }) => readBlock(bytes))
      .filter(({ seq }) => seq > after);
  }

  /** Buffers an event for the live view, in decoded form. Drops the buffer if the view has stopped polling. */
  #keep(seq: number, name: string | null, time: number, clock: ClockReading, detail: TraceDetail): void {
    if (this.#watched === null) return;
    const { events, since } = this.#watched;
    if (events.length >= MAX_WATCHED || time - since > MAX_WATCHED_MS) {
      this.#watched = null;
      return;
    }
    events.push({ seq, node: this.node, name, time: millis(time), clock: countsOf(clock), ...detail });
  }

  /** Stores all waiting events. Events that cannot be stored are lost. */
  flush(): void {
    this.#settle();
    this.#store();
  }

  #store(): void {
    this.#cancelFlush?.();
    this.#cancelFlush = null;
    const [chunk] = this.#current();
    this.#block = null;
    if (chunk === undefined) return;
    this.#recent.push(chunk);
    if (this.#recent.length > MAX_RECENT_BLOCKS) this.#recent.shift();
    if (this.#hasFailed) return;
    try {
      this.store.append(chunk);
    } catch (error) {
      this.#hasFailed = true;
      this.deps.onFailure(messageOf(error));
    }
  }

  /** Returns the stored chunks for the page of events after `after`. See `chunksAfter`. */
  chunks(after: number, use: ChunkUse = 'lines'): TraceChunk[] {
    return chunksAfter(this.store, after, use);
  }

  close(): void {
    this.flush();
    this.store.close();
  }

  #current(): TraceChunk[] {
    if (this.#block === null || this.#block.count === 0) return [];
    return [{ last: this.#block.lastSeq, bytes: this.#block.finish(), isIdle: !this.#block.hasEvidence }];
  }
}
