import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import { firstAt } from '../../../shared/base/first-at.ts';
import type { Notice } from '../../model/view.ts';
import { groupOf, type Group } from './groups.ts';

/** A line of the event list: an event that a node recorded, or something that this tab observed itself. */
export type Row = TraceEvent | Notice;

export function isEvent(row: Row): row is TraceEvent {
  return 'seq' in row;
}

/** Merges the notices into the events, sorted by time. */
export function withNotices(events: readonly TraceEvent[], notices: readonly Notice[]): readonly Row[] {
  return notices.length === 0 ? events : [...events, ...notices].sort((a, b) => a.time - b.time);
}

export function groupOfRow(row: Row): Group {
  if (isEvent(row)) return groupOf(row);
  if (row.level === 'error') return 'errors';
  return row.isFault === true ? 'faults' : 'status';
}

/** Selects the events that the timeline and its event list show. */
export interface Filter {
  readonly groups: ReadonlySet<Group>;
  /** The nodes that are left out. */
  readonly leftOut: ReadonlySet<string>;
  /** The search, which applies only to the list. */
  readonly matches?: (row: Row) => boolean;
}

/** The rows that pass the filter, up to time `until`. `all` must be sorted by time. */
export function rowsOf<R extends Row>(
  all: readonly R[],
  { groups, leftOut, matches }: Filter,
  until = Number.POSITIVE_INFINITY,
): R[] {
  const rows: R[] = [];
  for (const row of all) {
    if (row.time > until) break;
    if (!groups.has(groupOfRow(row)) || (isEvent(row) && leftOut.has(row.node))) continue;
    if (matches?.(row) !== false) rows.push(row);
  }
  return rows;
}

/** The index of an event in rows sorted by time, or -1 if it is absent. */
export function placeOf(rows: readonly Row[], event: Row): number {
  for (let at = placeAt(rows, event.time); rows[at]?.time === event.time; at += 1)
    if (rows[at] === event) return at;
  return -1;
}

/** The index of the first row at or after `time`. */
export function placeAt(rows: readonly Row[], time: number): number {
  return firstAt(rows, (row) => row.time, time);
}

/** Counts the events that pass the filter and are newer than every event in `held`. */
export function countNewer(events: readonly Row[], held: readonly Row[], filter: Filter): number {
  if (events === held) return 0;
  const last = held.at(-1)?.time ?? Number.NEGATIVE_INFINITY;
  const newer = events.slice(placeAt(events, last)).filter(({ time }) => time > last);
  return rowsOf(newer, filter).length;
}

/** Identifies a row among all nodes and runs. */
export function keyOf(row: Row): string {
  return isEvent(row) ? `${row.node}:${row.seq}` : `notice:${row.id}`;
}
