import type { EventKind, TraceEvent } from '../events/event.ts';
import type { EventFilter } from '../log/pages.ts';
import { CELL_MS, PAUSE_MS } from '../merging/offsets.ts';

/** The kinds that a story needs, apart from the log events of its entry. Their number does not grow with the load. */
const KINDS: ReadonlySet<EventKind> = new Set<EventKind>([
  'start',
  'role',
  'leader',
  'truncate',
  'configuration',
  'faults',
  'paused',
  'resumed',
  'gap',
  'quorum-lost',
]);

/**
 * Selects an outline of one node's events: what a story needs before its entry is known. It has a few events a second,
 * which align the clocks and show when the node was silent. It also has the event `seq`, and the appends of `digest`.
 */
export function outlineFilter(seq: number | null, digest: number | null): EventFilter {
  /** The time of the last selected message from each sender. */
  const heard = new Map<string, number>();
  let selectedAt = Number.NEGATIVE_INFINITY;
  const isNeeded = (event: TraceEvent): boolean => {
    if (event.kind === 'result') return event.outcome === 'unknown';
    if (event.kind === 'append') return digest !== null && event.digests.includes(digest);
    if (event.kind !== 'receive') return KINDS.has(event.kind);
    if (event.time - (heard.get(event.from) ?? Number.NEGATIVE_INFINITY) < CELL_MS) return false;
    heard.set(event.from, event.time);
    return true;
  };
  return (event, next) => {
    // Omitting an event must not make a running node look paused.
    const isSignOfLife = next === undefined || next.time - selectedAt > PAUSE_MS;
    if (!isNeeded(event) && !isSignOfLife && event.seq !== seq) return false;
    selectedAt = event.time;
    return true;
  };
}

/** Selects the events that append or commit any of the log entries `first` to `last`. */
export function entriesFilter(first: number, last: number): EventFilter {
  return (event) =>
    event.kind === 'append'
      ? event.first <= last && event.first + event.terms.length > first
      : event.kind === 'commit' && event.from < last && event.to >= first;
}
