import type { MemberId } from '../../../core/common/ids.ts';
import { isEvidence } from '../../../instruments/trace/events/evidence.ts';
import { TraceInvariants } from '../../../instruments/check/traces/trace-invariants.ts';
import { countOf, RUN_LENGTH, type TraceEvent } from '../../../instruments/trace/events/event.ts';
import { parseTrace } from '../../../instruments/trace/events/lines.ts';
import type { TracePage } from '../../model/api.ts';

/** The sequence number of the first event of a node's first run. */
const FIRST_SEQ = RUN_LENGTH + 1;
/** The most pages that are read to fill one gap. This covers a full trace of the default size, unless it was busy. */
const MAX_PAGES = 500;
/** After this many failed reads in a row, the events of a gap count as lost, so that later ones are still checked. */
const MAX_FAILURES = 3;
/** How long the events of a gap wait for the other voters' events, so that all can be checked in order. */
const GATHER_MS = 3000;

/** One poll's events of a node, in page time. They cover the sequence numbers above `after`, up to `last`. */
export interface Batch {
  readonly events: readonly TraceEvent[];
  readonly after: number;
  readonly last: number;
  /** Converts the node's clock to page time. */
  readonly shiftMs: number;
}

export interface AuditDeps {
  /** Reads a node's stored trace, which may be reduced to its evidence. Resolves with null if the node does not answer. */
  read(memberId: string, after: number): Promise<TracePage | null>;
  /** The ids of the voters. */
  voters(): readonly string[];
  onChange(): void;
}

/** An event, or the place in a node's events at which some are lost. */
type Item = TraceEvent | { readonly kind: 'lost'; readonly node: MemberId; readonly time: number };

/** The progress in one node's trace. */
interface Trail {
  readonly node: MemberId;
  /** The sequence number up to which events have been queued or given up. */
  seq: number;
  /** The evidence that has not been checked yet, in the node's order. */
  queue: Item[];
  /** The batches that wait for a gap to be filled. Empty unless the stored trace is being read. */
  waiting: Batch[];
  /** How many reads of the stored trace have failed since the last batch was queued. */
  failures: number;
  /** True while polls deliver the node's newest events. */
  isPolled: boolean;
  hasLostEvents: boolean;
}

/**
 * Checks Raft's invariants on the whole history of each node. Polls deliver only recent events, so whatever they missed
 * is read from the nodes' stored traces. The verdicts therefore do not depend on when this tab was visible.
 */
export class Audit {
  readonly invariants = new TraceInvariants(true);
  readonly #trails = new Map<string, Trail>();
  /** When the wait for the other voters' events ends, or null if no gap has occurred since the last check. */
  #gathersUntil: number | null = null;

  constructor(private readonly deps: AuditDeps) {}

  take(memberId: string, batch: Batch): void {
    const trail = this.#trailOf(memberId);
    // A node that keeps no trace reports no events.
    trail.isPolled = batch.last > 0;
    if (trail.waiting.push(batch) === 1) void this.#follow(trail);
  }

  /** Call this when the page no longer receives the events of a node, or by default of all nodes. */
  loseSight(memberId?: string): void {
    for (const trail of this.#trails.values())
      if (memberId === undefined || trail.node === memberId) trail.isPolled = false;
  }

  /** Whether all of the node's events have been checked, from its first to its newest. */
  hasChecked(memberId: string): boolean {
    const trail = this.#trails.get(memberId);
    return trail !== undefined && isCurrent(trail) && !trail.hasLostEvents && trail.queue.length === 0;
  }

  #trailOf(memberId: string): Trail {
    const trail = this.#trails.get(memberId) ?? {
      node: memberId as MemberId,
      seq: 0,
      queue: [],
      waiting: [],
      failures: 0,
      isPolled: false,
      hasLostEvents: false,
    };
    this.#trails.set(memberId, trail);
    return trail;
  }

  /** Queues the waiting batches. It completes synchronously unless there is a gap. */
  async #follow(trail: Trail): Promise<void> {
    let hadGap = false;
    for (let batch = trail.waiting[0]; batch !== undefined; batch = trail.waiting[0]) {
      const gapEnd = gapEndOf(batch, trail.seq);
      if (gapEnd > trail.seq) {
        hadGap = true;
        this.#gathersUntil ??= performance.now() + GATHER_MS;
        if (!(await this.#fill(trail, gapEnd, batch.shiftMs))) break;
      }
      for (const event of batch.events)
        if (event.seq > trail.seq && isEvidence(event)) trail.queue.push(event);
      trail.seq = Math.max(trail.seq, batch.last);
      trail.failures = 0;
      trail.waiting.shift();
    }
    // After a failed read, the next batch reveals the gap again.
    trail.waiting = [];
    this.#check();
    if (hadGap) this.deps.onChange();
  }

  /** Queues the node's stored evidence up to `end`. Returns false if the node did not answer, and is worth a retry. */
  async #fill(trail: Trail, end: number, shiftMs: number): Promise<boolean> {
    for (let pages = 0; trail.seq < end && pages < MAX_PAGES; pages += 1) {
      const page = await this.#read(trail, trail.seq);
      if (page === null) trail.failures += 1;
      if (page === null && trail.failures < MAX_FAILURES) return false;
      if (page === null) break;
      if (page.next === null) break;
      const { events, problem } = parseTrace(page.lines);
      if (problem !== null || !(await this.#continues(trail, events[0]?.seq))) markLost(trail);
      for (const event of events)
        if (event.seq <= end && isEvidence(event)) trail.queue.push({ ...event, time: event.time + shiftMs });
      if (problem !== null) markLost(trail);
      trail.seq = Math.min(page.next, end);
    }
    if (trail.seq < end) markLost(trail);
    trail.seq = end;
    return true;
  }

  /** A damaged trace must not keep the other nodes' events from being checked. */
  #read({ node }: Trail, after: number): Promise<TracePage | null> {
    return this.deps.read(node, after).catch(() => null);
  }

  /** Whether the stored trace has dropped no event before `next`. A run that crashes at once stores no events. */
  async #continues(trail: Trail, next: number | undefined): Promise<boolean> {
    if (next === undefined) return false;
    if (next === trail.seq + 1 || next === FIRST_SEQ) return true;
    if (countOf(next) !== 1) return false;
    // Nothing marks the end of a run, but a trace drops its oldest events first.
    const [oldest] = parseTrace((await this.#read(trail, 0))?.lines ?? '').events;
    return oldest !== undefined && oldest.seq <= trail.seq;
  }

  /** Checks the queued events in the order of their times, once no more events of that period are expected. */
  #check(): void {
    const trails = [...this.#trails.values()];
    if (this.#gathersUntil !== null) {
      const isMissing = (id: string): boolean => !isCurrent(this.#trails.get(id));
      if (trails.some(({ waiting }) => waiting.length > 0)) return;
      if (performance.now() < this.#gathersUntil && this.deps.voters().some(isMissing)) return;
      this.#gathersUntil = null;
    }
    for (const item of inTimeOrder(trails.map(({ queue }) => queue.splice(0)))) {
      if (item.kind === 'lost') this.invariants.forget(item.node);
      else this.invariants.feed(item);
    }
  }
}

/** Whether the node's events have been queued up to its newest. */
function isCurrent(trail: Trail | undefined): boolean {
  return trail !== undefined && trail.isPolled && trail.waiting.length === 0 && trail.failures === 0;
}

/**
 * The sequence number up to which the stored trace must be read before `batch` can be used. A sampled batch has merged
 * events, so it cannot be entered in the middle.
 */
function gapEndOf({ events, after, last }: Batch, seq: number): number {
  if (after < seq) return events.length === last - after ? seq : last;
  // The first run has no earlier events.
  return after === seq || after + 1 === FIRST_SEQ ? seq : after;
}

function markLost(trail: Trail): void {
  trail.hasLostEvents = true;
  trail.queue.push({ kind: 'lost', node: trail.node, time: 0 });
}

/** Merges the nodes' queues by time. Each node's events keep their order, even if its clock was set back. */
function inTimeOrder(queues: readonly (readonly Item[])[]): Item[] {
  const timed = queues.flatMap((queue) => {
    let time = 0;
    return queue.map((item) => ({ item, time: (time = Math.max(time, item.time)) }));
  });
  return timed.sort((one, other) => one.time - other.time).map(({ item }) => item);
}
