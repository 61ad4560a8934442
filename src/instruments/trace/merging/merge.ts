import type { MemberId } from '../../../core/common/ids.ts';
import type { TraceEvent } from '../events/event.ts';

/** The events of one node, in `seq` order. */
export type EventStream = Iterator<TraceEvent>;

export interface MergeOptions {
  /** Returns an event's time on a clock shared by all nodes. The merge orders concurrent events by this time. */
  readonly timeOf: (event: TraceEvent) => number;
  /**
   * Called if the vector clocks are contradictory, so that every remaining event depends on another one. The merge
   * continues with the event that has the earliest time.
   */
  readonly onContradiction: (event: TraceEvent) => void;
}

interface Head {
  readonly node: MemberId;
  readonly stream: EventStream;
  event: TraceEvent;
  time: number;
}

/**
 * Merges the nodes' events into one sequence that respects the happened-before relation. Concurrent events are ordered
 * by time. Only the next event of each node is held in memory.
 */
export function* mergeByCausality(
  streams: ReadonlyMap<MemberId, EventStream>,
  { timeOf, onContradiction }: MergeOptions,
): Generator<TraceEvent> {
  let heads: Head[] = [];
  for (const [node, stream] of streams) {
    const next = stream.next();
    if (next.done !== true) heads.push({ node, stream, event: next.value, time: timeOf(next.value) });
  }
  while (heads.length > 0) {
    let first = earliest(heads.filter((head) => isFree(head, heads)));
    if (first === null) {
      first = earliest(heads);
      if (first === null) return;
      onContradiction(first.event);
    }
    yield first.event;
    const next = first.stream.next();
    if (next.done === true) heads = heads.filter((head) => head !== first);
    else {
      first.event = next.value;
      first.time = timeOf(next.value);
    }
  }
}

/** Whether the event can be next: no other node's next event happened before it. */
function isFree({ node, event }: Head, heads: readonly Head[]): boolean {
  for (const other of heads)
    if (other.node !== node && (event.clock[other.node] ?? 0) >= other.event.seq) return false;
  return true;
}

function earliest(heads: readonly Head[]): Head | null {
  let best: Head | null = null;
  for (const head of heads) if (best === null || head.time < best.time) best = head;
  return best;
}

export interface StreamProblems {
  /** Called for each skipped duplicate event, as occurs when files overlap. */
  readonly onRepeated: (event: TraceEvent) => void;
  /** Called for each event that is skipped because it follows one with a higher `seq`. */
  readonly onMisplaced: (event: TraceEvent) => void;
}

/** Merges one node's events from several files. Each file must be in `seq` order. */
export function* joinStreams(
  streams: readonly EventStream[],
  { onRepeated, onMisplaced }: StreamProblems,
): Generator<TraceEvent> {
  const heads = streams.flatMap((stream) => {
    const event = nextOf(stream);
    return event === null ? [] : [{ stream, event }];
  });
  let last = 0;
  while (heads.length > 0) {
    let at = 0;
    for (let other = 1; other < heads.length; other += 1)
      if ((heads[other]?.event.seq ?? 0) < (heads[at]?.event.seq ?? 0)) at = other;
    const head = heads[at];
    if (head === undefined) return;
    const { event } = head;
    if (event.seq > last) {
      last = event.seq;
      yield event;
    } else if (event.seq === last) onRepeated(event);
    else onMisplaced(event);
    const next = nextOf(head.stream);
    if (next === null) heads.splice(at, 1);
    else head.event = next;
  }
}

function nextOf(stream: EventStream): TraceEvent | null {
  const next = stream.next();
  return next.done === true ? null : next.value;
}
