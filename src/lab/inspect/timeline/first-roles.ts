import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import type { Moments } from '../../playback/moments.ts';
import type { EventGap } from '../../model/view.ts';
import type { LaneRole } from './lane-spans.ts';
import type { FirstRoles } from './model.ts';

const CHANGES: ReadonlySet<TraceEvent['kind']> = new Set(['role', 'start', 'stop', 'removed']);

/**
 * Infers each node's initial role, because the election that gave it that role may be missing from the events. Uses the
 * role that the page showed just before the node's first recorded role change or first gap in events.
 */
export function firstRolesOf(
  events: readonly TraceEvent[],
  moments: Moments,
  gaps: readonly EventGap[] = [],
): FirstRoles {
  const changed = new Set<string>();
  const steadyUntil = new Map<string, number>();
  for (const { node, kind, time } of events) {
    if (CHANGES.has(kind)) changed.add(node);
    if (!changed.has(node) || !steadyUntil.has(node)) steadyUntil.set(node, time);
  }
  for (const { memberId, from } of gaps)
    steadyUntil.set(memberId, Math.min(from, steadyUntil.get(memberId) ?? from));
  const roles = new Map<string, LaneRole>();
  for (const [node, time] of steadyUntil) {
    const seen = moments.before(time)?.nodes.find(({ memberId }) => memberId === node);
    if (seen !== undefined && !seen.isRemembered && !seen.isStale && seen.role !== 'joining')
      roles.set(node, seen.role);
  }
  return roles;
}
