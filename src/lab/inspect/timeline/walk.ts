import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import type { Landmark } from '../common/findings.ts';
import { groupOf, LANDMARKS } from './groups.ts';
import type { Lane } from './model.ts';
import type { Filter } from './rows.ts';

/** The next landmark in `direction` from the selected event, or else from time `start`. Wraps around at the ends. */
export function nextLandmark(
  events: readonly TraceEvent[],
  landmark: Landmark,
  direction: 1 | -1,
  chosen: TraceEvent | null,
  start: number,
  leftOut: ReadonlySet<string>,
): TraceEvent | undefined {
  const found = events.filter((event) => LANDMARKS[landmark](event) && !leftOut.has(event.node));
  const at = chosen?.time ?? start;
  const next =
    direction === 1
      ? found.find((event) => event !== chosen && event.time > at)
      : found.findLast((event) => event !== chosen && event.time < at);
  return next ?? found.at(direction === 1 ? 0 : -1);
}

/**
 * Moves the selection by `step.events` along its lane, or by `step.rows` to the nearest event in another lane. Without
 * a selection, returns the event nearest to `time` in the first lane. Skips lanes without events.
 */
export function neighbour(
  all: readonly Lane[],
  { groups, leftOut }: Filter,
  step: { readonly rows: number; readonly events: number },
  chosen: TraceEvent | null,
  time: number,
): TraceEvent | undefined {
  const lanes = all
    .filter(({ node }) => !leftOut.has(node))
    .map(({ node, events }) => ({ node, events: events.filter((event) => groups.has(groupOf(event))) }))
    .filter(({ node, events }) => events.length > 0 || node === chosen?.node);
  const row = Math.max(
    0,
    lanes.findIndex(({ node }) => node === chosen?.node),
  );
  const lane = lanes[Math.min(Math.max(row + (chosen === null ? 0 : step.rows), 0), lanes.length - 1)];
  const events = lane?.events ?? [];
  const at = events.findIndex((event) => event === chosen);
  return at >= 0 ? events[at + step.events] : nearest(events, chosen?.time ?? time);
}

function nearest(events: readonly TraceEvent[], time: number): TraceEvent | undefined {
  return events.reduce<TraceEvent | undefined>(
    (best, event) =>
      best === undefined || Math.abs(event.time - time) < Math.abs(best.time - time) ? event : best,
    undefined,
  );
}
