import { factsAt } from '../../playback/flights.ts';
import { userTypeOf } from '../../../instruments/trace/events/describe.ts';
import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import { wasBlocked } from '../../../shared/config/fault-rule.ts';
import { groupOf, type Group } from './groups.ts';
import type { Span } from '../../model/api.ts';
import type { EventGap } from '../../model/view.ts';
import type { Crash } from '../../playback/moments.ts';
import { LaneSpans, type FaultSpan, type LaneRole, type RoleSpan } from './lane-spans.ts';

type Node = TraceEvent['node'];

/** One node's row in the timeline. */
export interface Lane {
  readonly node: Node;
  readonly name: string;
  /** The node's events, sorted by time. */
  readonly events: readonly TraceEvent[];
  readonly roles: readonly RoleSpan[];
  readonly faults: readonly FaultSpan[];
}

/** A message from lane to lane. A dropped or held message has no arrival. */
export interface Arrow {
  readonly event: TraceEvent;
  readonly group: Group;
  readonly from: number;
  readonly to: number;
  readonly sentAt: number;
  /** The arrival time, or null if the message did not arrive. */
  readonly arrivedAt: number | null;
  readonly isHeld: boolean;
  /** The message's type, if a user's module sent it. */
  readonly label: string | null;
}

export interface TimelineModel {
  readonly lanes: readonly Lane[];
  /** Sorted by arrival time, or by `sentAt` for messages that did not arrive. */
  readonly arrows: readonly Arrow[];
  readonly whole: Span;
}

/** The role of each node before its first event. */
export type FirstRoles = ReadonlyMap<string, LaneRole>;

/** The names of members, by node. Each has a lane even before its first event. */
export type TimelineMembers = ReadonlyMap<string, string>;

/** `events` must be sorted by time. The model extends at least to `until`. `away` lists the nodes not running now. */
export function timelineModel(
  events: readonly TraceEvent[],
  firstRoles: FirstRoles,
  until = Number.NEGATIVE_INFINITY,
  members: TimelineMembers = new Map(),
  away: ReadonlySet<string> = new Set(),
  gaps: readonly EventGap[] = [],
  crashes: readonly Crash[] = [],
): TimelineModel {
  const from = events[0]?.time ?? (Number.isFinite(until) ? until - 1000 : 0);
  const whole = { from, to: Math.max(until, events.at(-1)?.time ?? 0, crashes.at(-1)?.at ?? 0, from + 1) };
  const byNode = new Map<Node, TraceEvent[]>([...members.keys()].map((node) => [node as Node, []]));
  const names = new Map<string, string>(members);
  for (const event of events) {
    const own = byNode.get(event.node);
    if (own === undefined) byNode.set(event.node, [event]);
    else own.push(event);
    if (event.name !== null) names.set(event.node, event.name);
  }
  const lanes = [...byNode]
    .map(([node, own]): Lane => {
      const ownCrashes = crashes.filter(({ memberId }) => memberId === node).map(({ at }) => at);
      const spans = new LaneSpans(firstRoles.get(node) ?? 'unknown', whole.from, ownCrashes);
      const ownGaps = gaps.filter(({ memberId }) => memberId === node);
      addInOrder(spans, own, ownGaps);
      if (away.has(node)) spans.fallSilent();
      // A node without events has no known role.
      if (own.length > 0) spans.end(whole.to);
      const { roles, faults } = spans;
      return { node, name: names.get(node) ?? node.slice(0, 6), events: own, roles, faults };
    })
    .sort((a, b) => a.name.localeCompare(b.name));
  const at = new Map(lanes.map(({ node }, index) => [node, index]));
  const arrows = events.flatMap((event, place) => {
    const arrow = arrowOf(event, at);
    if (arrow === null) return [];
    const isOfModule = 'message' in event && event.message === 'custom';
    return { ...arrow, label: isOfModule ? userTypeOf('custom', factsAt(events, place)) : null };
  });
  return { lanes, arrows, whole };
}

/** Skips the events within a gap, because they are incomplete and the gap's final state reflects them. */
function addInOrder(spans: LaneSpans, events: readonly TraceEvent[], gaps: readonly EventGap[]): void {
  let next = 0;
  for (const event of events) {
    let gap = gaps[next];
    while (gap !== undefined && gap.seq < event.seq) {
      spans.addGap(gap);
      next += 1;
      gap = gaps[next];
    }
    if (gap === undefined || event.time <= gap.from) spans.addEvent(event);
  }
  for (const gap of gaps.slice(next)) spans.addGap(gap);
}

function arrowOf(event: TraceEvent, lanes: ReadonlyMap<Node, number>): Omit<Arrow, 'label'> | null {
  if (event.kind === 'receive') {
    const from = lanes.get(event.from);
    const to = lanes.get(event.node);
    if (from === undefined || to === undefined || event.sentAt === null) return null;
    const { sentAt, time } = event;
    return { event, group: groupOf(event), from, to, sentAt, arrivedAt: time, isHeld: false };
  }
  if (event.kind !== 'proxy' || (!wasBlocked(event.act) && event.act !== 'lost')) return null;
  const from = lanes.get(event.node);
  const to = lanes.get(event.to);
  if (from === undefined || to === undefined) return null;
  const isHeld = event.act === 'held';
  return { event, group: groupOf(event), from, to, sentAt: event.time, arrivedAt: null, isHeld };
}
