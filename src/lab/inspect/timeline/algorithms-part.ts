import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import { belongsTo } from '../../model/module-events.ts';
import type { EventGap, Notice, PageView } from '../../model/view.ts';
import { factsAt } from '../../playback/flights.ts';
import type { Moments } from '../../playback/moments.ts';
import { firstRolesOf, type FirstRoles } from './model.ts';

interface Part {
  readonly events: readonly TraceEvent[];
  readonly firstRoles: FirstRoles;
  readonly gaps: readonly EventGap[];
  readonly notices: readonly Notice[];
}

/** Each event is copied only once, because the timeline finds the selected one by identity. */
const copies = new WeakMap<TraceEvent, TraceEvent>();

/** What the timeline shows of the user's module, or else of the built-in algorithms. Both run in the same nodes. */
export function algorithmsPart(
  { live, notices, algorithmFile }: PageView,
  moments: Moments,
  isOfModule: boolean,
): Part {
  const { events, gaps = [] } = live;
  const firstRoles = firstRolesOf(events, moments, gaps);
  if (!isOfModule) {
    const own = algorithmFile === undefined ? events : events.filter((event) => belongsTo(event, false));
    return { events: own, firstRoles, gaps: gaps.map((gap) => ({ ...gap, state: undefined })), notices };
  }
  // A running node has the plain lane of a follower, whatever its role in the built-in Raft.
  const plain = (role: string): 'stopped' | 'follower' => (role === 'stopped' ? role : 'follower');
  return {
    events: events.flatMap((event, place) => (belongsTo(event, true) ? forModule(event, events, place) : [])),
    firstRoles: new Map([...firstRoles].map(([node, role]) => [node, plain(role)])),
    gaps: gaps.map((gap) => ({ ...gap, role: plain(gap.role) })),
    notices: notices.filter(({ isFault, level }) => isFault === true || level === 'error'),
  };
}

function forModule(event: TraceEvent, events: readonly TraceEvent[], place: number): TraceEvent {
  if (event.kind !== 'start' && event.kind !== 'proxy') return event;
  const copy =
    copies.get(event) ??
    (event.kind === 'start' ? { ...event, isBare: true } : { ...event, facts: factsAt(events, place) });
  copies.set(event, copy);
  return copy;
}
