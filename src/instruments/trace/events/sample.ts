import type { TraceEvent } from './event.ts';

/** One batch of a node's events for a live view. */
export interface Sample {
  readonly events: TraceEvent[];
  /** The number of events that sampling dropped, excluding those that were merged into others. */
  readonly skipped: number;
}

type Kind = TraceEvent['kind'];

/** The kinds of event that sampling may drop, because they can occur thousands of times a second. */
const FREQUENT: ReadonlySet<Kind> = new Set<Kind>(['send', 'receive', 'proxy', 'write', 'invoke', 'result']);

export function isFrequent({ kind }: TraceEvent): boolean {
  return FREQUENT.has(kind);
}

/**
 * Reduces the events of one node to about `limit`, in order. It keeps all changes to the log, term and role, but merges
 * consecutive log changes. It keeps an even sample of the messages, writes and operations.
 */
export function sample(events: readonly TraceEvent[], limit: number): Sample {
  if (events.length <= limit) return { events: [...events], skipped: 0 };
  const merged = merge(events);
  const frequent = merged.filter(isFrequent).length;
  const room = Math.max(0, limit - (merged.length - frequent));
  let seen = 0;
  const kept = merged.filter((event) => {
    if (!isFrequent(event)) return true;
    seen += 1;
    // Keep `room` of the `frequent` events, at evenly spaced positions.
    return Math.floor((seen * room) / frequent) > Math.floor(((seen - 1) * room) / frequent);
  });
  return { events: kept, skipped: merged.length - kept.length };
}

/**
 * Merges `append`, `commit` and `apply` events with earlier ones of the same kind that cover adjacent log indexes. All
 * other events keep their order.
 */
function merge(events: readonly TraceEvent[]): TraceEvent[] {
  const merged: TraceEvent[] = [];
  /** For each kind, the index in `merged` of the event into which the next one may be merged. */
  const open = new Map<Kind, number>();
  for (const event of events) {
    const at = open.get(event.kind);
    const before = at === undefined ? undefined : merged[at];
    const joined = before === undefined ? null : join(before, event);
    if (joined !== null && at !== undefined) {
      merged[at] = { ...joined, mergedMs: event.time - joined.time };
      continue;
    }
    // A commit must not move ahead of the append of its entries, or the invariant checker would not see them committed.
    if (event.kind === 'append') open.delete('commit');
    if (event.kind === 'append' || event.kind === 'commit' || event.kind === 'apply')
      open.set(event.kind, merged.length);
    else if (!isFrequent(event)) open.clear();
    merged.push(event);
  }
  return merged;
}

/**
 * Merges two events that cover adjacent log indexes, or returns null if they cannot be merged. The result keeps the
 * header of `a`, so that sequence numbers stay in order.
 */
function join(a: TraceEvent, b: TraceEvent): TraceEvent | null {
  if (a.kind === 'append' && b.kind === 'append' && b.first === a.first + a.terms.length)
    return { ...a, terms: [...a.terms, ...b.terms], digests: [...a.digests, ...b.digests] };
  if (a.kind === 'commit' && b.kind === 'commit' && b.from === a.to && b.term === a.term)
    return { ...a, to: b.to };
  if (a.kind === 'apply' && b.kind === 'apply' && b.from === a.to + 1) return { ...a, to: b.to };
  return null;
}
