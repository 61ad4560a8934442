import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import { firstAt } from '../../../shared/base/first-at.ts';
import { groupOf, type Group } from './groups.ts';

/** Selects the events that the timeline and its event list show. */
export interface Filter {
  readonly groups: ReadonlySet<Group>;
  /** The nodes that are left out. */
  readonly leftOut: ReadonlySet<string>;
}

/** The events that pass the filter, up to time `until`. `events` must be sorted by time. */
export function rowsOf(
  events: readonly TraceEvent[],
  { groups, leftOut }: Filter,
  until = Number.POSITIVE_INFINITY,
): TraceEvent[] {
  const rows: TraceEvent[] = [];
  for (const event of events) {
    if (event.time > until) break;
    if (groups.has(groupOf(event)) && !leftOut.has(event.node)) rows.push(event);
  }
  return rows;
}

/** The index of an event in rows sorted by time, or -1 if it is absent. */
export function placeOf(rows: readonly TraceEvent[], event: TraceEvent): number {
  for (let at = placeAt(rows, event.time); rows[at]?.time === event.time; at += 1)
    if (rows[at] === event) return at;
  return -1;
}

/** The index of the first row at or after `time`. */
export function placeAt(rows: readonly TraceEvent[], time: number): number {
  return firstAt(rows, (row) => row.time, time);
}

/** Counts the events that pass the filter and are newer than every event in `held`. */
export function countNewer(
  events: readonly TraceEvent[],
  held: readonly TraceEvent[],
  filter: Filter,
): number {
  if (events === held) return 0;
  const last = held.at(-1)?.time ?? Number.NEGATIVE_INFINITY;
  const newer = events.slice(placeAt(events, last)).filter(({ time }) => time > last);
  return rowsOf(newer, filter).length;
}

/** Identifies an event among all nodes and runs. */
export function keyOf({ node, seq }: TraceEvent): string {
  return `${node}:${seq}`;
}
