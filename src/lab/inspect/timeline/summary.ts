import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import type { Span } from '../../model/api.ts';
import type { SpanSummary } from '../common/findings.ts';
import { placeAt, rowsOf, type Filter } from './rows.ts';

/** Summarizes the events that pass the filter. `events` must be sorted by time. */
export function summaryOf(events: readonly TraceEvent[], { from, to }: Span, filter: Filter): SpanSummary {
  const elected: string[] = [];
  let commitIndex: number | null = null;
  let lostMessages = 0;
  for (const event of rowsOf(events.slice(placeAt(events, from)), filter, to)) {
    if (event.kind === 'role' && event.role === 'leader') elected.push(event.name ?? event.node);
    if (event.kind === 'commit') commitIndex = Math.max(commitIndex ?? 0, event.to);
    if (event.kind !== 'proxy' || filter.leftOut.has(event.to)) continue;
    if (event.act === 'dropped' || event.act === 'lost') lostMessages += 1;
  }
  return { elected, commitIndex, lostMessages };
}
