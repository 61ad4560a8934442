import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import { belongsTo } from '../../model/module-events.ts';
import type { EventGap, Notice, PageView } from '../../model/view.ts';
import type { Moments } from '../../playback/moments.ts';
import { causeOf } from './event-details.ts';
import { firstRolesOf, type FirstRoles } from './model.ts';

interface Part {
  readonly events: readonly TraceEvent[];
  readonly firstRoles: FirstRoles;
  readonly gaps: readonly EventGap[];
  readonly notices: readonly Notice[];
}

/** Each event is copied only once, because the timeline finds the selected one by identity. */
const copies = new WeakMap<TraceEvent, readonly TraceEvent[]>();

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
    events: events.flatMap((event) => (belongsTo(event, true) ? forModule(event, events) : [])),
    firstRoles: new Map([...firstRoles].map(([node, role]) => [node, plain(role)])),
    gaps: gaps.map((gap) => ({ ...gap, role: plain(gap.role) })),
    notices: notices.filter(({ isFault, level }) => isFault === true || level === 'error'),
  };
}

/** A dropped message is left out if sampling has skipped its `send` event, because its type may be a hidden one. */
function forModule(event: TraceEvent, events: readonly TraceEvent[]): readonly TraceEvent[] {
  if (event.kind !== 'start' && event.kind !== 'proxy') return [event];
  const copy =
    copies.get(event) ?? (event.kind === 'start' ? [{ ...event, isBare: true }] : withFacts(event, events));
  copies.set(event, copy);
  return copy;
}

function withFacts(event: TraceEvent & { kind: 'proxy' }, events: readonly TraceEvent[]): TraceEvent[] {
  const send = causeOf(event, events);
  return send?.kind === 'send' ? [{ ...event, facts: send.facts }] : [];
}
