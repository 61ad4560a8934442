import type { TraceEvent, EventKind } from '../../../instruments/trace/events/event.ts';
import { firstAt } from '../../../shared/base/first-at.ts';
import { exchangeOf } from '../../model/module-events.ts';
import type { Notice } from '../../model/view.ts';
import { flightKind } from '../../playback/flights.ts';
import type { Landmark } from '../../model/findings.ts';

/** The event categories that the user can filter by. */
export const GROUPS = [
  'elections',
  'log',
  'clients',
  'storage',
  'status',
  'faults',
  'errors',
  'votes',
  'appends',
  'heartbeats',
  'other messages',
  'states',
  'console',
] as const;
/** Each message type of a user's module is a group of its own. */
export type Group = (typeof GROUPS)[number] | `custom:${string}`;

/** The groups shown by default. Heartbeats are excluded, because they would outnumber all other events. */
export const MAIN_GROUPS: readonly Group[] = GROUPS.filter((group) => group !== 'heartbeats');

/** The groups that a view of a user's module has, besides its message types. */
export const MODULE_GROUPS: readonly Group[] = ['states', 'console', 'clients', 'status', 'faults', 'errors'];

const OF_KIND: Readonly<Record<Exclude<EventKind, 'send' | 'receive' | 'proxy' | 'faults' | 'link'>, Group>> =
  {
    role: 'elections',
    leader: 'elections',
    vote: 'elections',
    campaign: 'elections',
    'quorum-lost': 'elections',
    transfer: 'elections',
    append: 'log',
    truncate: 'log',
    commit: 'log',
    apply: 'log',
    snapshot: 'log',
    configuration: 'log',
    write: 'storage',
    invoke: 'clients',
    result: 'clients',
    start: 'status',
    stop: 'faults',
    paused: 'faults',
    resumed: 'status',
    gap: 'status',
    removed: 'status',
    refused: 'errors',
    error: 'errors',
    state: 'states',
    log: 'console',
  };

export function groupOf(event: TraceEvent): Group {
  switch (event.kind) {
    case 'send':
    case 'receive':
    case 'proxy': {
      const type = exchangeOf(event.message, event.facts);
      if (type !== null) return `custom:${type}`;
      // Group pings with heartbeats, because both only check liveness.
      if (event.message === 'ping' || event.message === 'pong') return 'heartbeats';
      const kind = flightKind(event.message);
      if (kind === 'vote') return 'votes';
      if (kind === 'append') return 'appends';
      return kind === 'heartbeat' ? 'heartbeats' : 'other messages';
    }
    case 'faults':
      return event.rules.length > 0 ? 'faults' : 'status';
    case 'link':
      return event.state === 'closed' ? 'faults' : 'status';
    default:
      return OF_KIND[event.kind];
  }
}

/** The events that the timeline's Previous and Next buttons jump to. */
export const LANDMARKS = {
  election: (event: TraceEvent) =>
    event.kind === 'quorum-lost' || (event.kind === 'role' && event.role !== 'follower'),
  error: ({ kind }: TraceEvent) => kind === 'error' || kind === 'refused',
} as const satisfies Record<Landmark, (event: TraceEvent) => boolean>;

/** The happened-before relation between two events (Lamport 1978). */
export type Relation = 'self' | 'past' | 'future' | 'concurrent';

export function relationTo(chosen: TraceEvent, event: TraceEvent): Relation {
  if (event.node === chosen.node && event.seq === chosen.seq) return 'self';
  if ((chosen.clock[event.node] ?? 0) >= event.seq) return 'past';
  return (event.clock[chosen.node] ?? 0) >= chosen.seq ? 'future' : 'concurrent';
}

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
