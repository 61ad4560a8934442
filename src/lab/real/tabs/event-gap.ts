import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import type { EventGap, LiveNode } from '../../model/view.ts';

export type NodeFaults = Pick<EventGap, 'isPaused' | 'rules'>;

/**
 * Describes the gap before a report whose `events` do not continue those of the previous report. Returns null if the
 * node only restarted while the page was polling. `faults` are the node's faults according to the page.
 */
export function gapBefore(
  { memberId, at, seq, role }: LiveNode,
  events: readonly TraceEvent[],
  previous: LiveNode | undefined,
  faults: NodeFaults,
): EventGap | null {
  const isFirst = previous === undefined || previous.isRemembered === true;
  if (events[0]?.kind === 'start' && (isFirst || previous.isStale !== true)) return null;
  let { isPaused, rules } = faults;
  // Prefer the node's own events, which may include a fault change that this page has not learned of yet.
  for (const event of events) {
    if (event.kind === 'faults') rules = event.own;
    if (event.kind === 'paused' || event.kind === 'resumed') isPaused = event.kind === 'paused';
  }
  return { memberId, from: isFirst ? at : previous.at, to: at, seq, role, isPaused, rules };
}
