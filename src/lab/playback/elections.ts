import type { TraceEvent } from '../../trace/events/event.ts';
import { firstAt } from '../../base/first-at.ts';
import type { TimelineSpan } from '../model/view.ts';

/** What belongs to an election before its winner is known, and after it (milliseconds). */
const MAX_BEFORE_MS = 3000;
const AFTER_MS = 60;
const BEFORE_MS = 10;

/**
 * The last election that was won in this part of the events: from the first candidate until the winner has told the
 * others. Null: none was won.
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
