import type { TraceEvent } from '../../instruments/trace/events/event.ts';
import { firstAt } from '../../shared/base/first-at.ts';
import type { TimelineSpan } from '../model/view.ts';

/** How far before a win to search for the start of the election. */
const MAX_BEFORE_MS = 3000;
const AFTER_MS = 60;
const BEFORE_MS = 10;

/**
 * The last successful election in this time range, from the first candidacy until the winner has notified the others.
 * Null if there was none.
 */
export function electionIn(events: readonly TraceEvent[], { from, to }: TimelineSpan): TimelineSpan | null {
  let won: number | null = null;
  let begun: number | null = null;
  for (let at = firstAt(events, ({ time }) => time, to + 1e-6) - 1; at >= 0; at -= 1) {
    const event = events[at];
    if (event === undefined || event.time < (won === null ? from : won - MAX_BEFORE_MS)) break;
    if (event.kind !== 'role') continue;
    if (event.role === 'leader') {
      if (won !== null) break;
      won = event.time;
    } else if (won !== null && event.role !== 'follower') begun = event.time;
  }
  return won === null ? null : { from: (begun ?? won) - BEFORE_MS, to: won + AFTER_MS };
}
