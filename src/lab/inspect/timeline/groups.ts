import type { EventKind, TraceEvent } from '../../../instruments/trace/events/event.ts';
import { flightKind } from '../../playback/flights.ts';
import type { Landmark } from '../common/findings.ts';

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
] as const;
export type Group = (typeof GROUPS)[number];

/** The groups shown by default. Heartbeats are excluded, because they would outnumber all other events. */
export const MAIN_GROUPS: readonly Group[] = GROUPS.filter((group) => group !== 'heartbeats');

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
  };

export function groupOf(event: TraceEvent): Group {
  switch (event.kind) {
    case 'send':
    case 'receive':
    case 'proxy': {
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
