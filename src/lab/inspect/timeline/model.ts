import type { TraceEvent } from '../../../trace/events/event.ts';
import { wasBlocked } from '../../../faults/rule.ts';
import { groupOf, type Group } from './groups.ts';
import type { Span } from '../../model/api.ts';
import * as text from '../texts/timeline/model.ts';

type Node = TraceEvent['node'];
type RoleChange = Extract<TraceEvent, { readonly kind: 'role' }>;

export type LaneRole = RoleChange['role'] | 'learner' | 'stopped' | 'unknown';

/** A period during which a node kept the same role. */
export interface RoleSpan extends Span {
  readonly role: LaneRole;
}

/** A period during which a fault affected a node or its messages. */
export interface FaultSpan extends Span {
  readonly kind: 'rules' | 'paused' | 'asleep';
  readonly label: string;
}

/** One node's row in the timeline. */
export interface Lane {
  readonly node: Node;
  readonly name: string;
  /** Sorted by time. */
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
  /** Null: it did not arrive. */
  readonly arrivedAt: number | null;
  readonly isHeld: boolean;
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
): TimelineModel {
  const from = events[0]?.time ?? (Number.isFinite(until) ? until - 1000 : 0);
  const whole = { from, to: Math.max(until, events.at(-1)?.time ?? 0, from + 1) };
  const byNode = new Map<Node, TraceEvent[]>([...members.keys()].map((node) => [node as Node, []]));
  const names = new Map<string, string>(members);
  for (const event of events) {
    const own = byNode.get(event.node);
    if (own === undefined) byNode.set(event.node, [event]);
    else own.push(event);
    if (event.name !== null) names.set(event.node, event.name);
  }
  const lanes = [...byNode]
    .map(([node, own]) =>
      laneOf(node, names.get(node) ?? node.slice(0, 6), own, firstRoles, whole, away.has(node)),
    )
    .sort((a, b) => a.name.localeCompare(b.name));
  const at = new Map(lanes.map(({ node }, index) => [node, index]));
  const arrows = events.flatMap((event) => arrowOf(event, at) ?? []);
  return { lanes, arrows, whole };
}

function laneOf(
  node: Node,
  name: string,
  events: readonly TraceEvent[],
  firstRoles: FirstRoles,
  whole: Span,
  isAway: boolean,
): Lane {
  const roles: RoleSpan[] = [];
  const faults: FaultSpan[] = [];
  let since = whole.from;
  let role: LaneRole = firstRoles.get(node) ?? 'unknown';
  const become = (next: LaneRole, at: number): void => {
    if (next === role) return;
    if (at > since) roles.push({ from: since, to: at, role });
    since = at;
    role = next;
  };
  let heardAt = whole.from;
  // A crash leaves no event, so the role is known only until the last event before it.
  const fallSilent = (): void => {
    if (role !== 'stopped') become('unknown', heardAt);
  };
  const open = new Map<FaultSpan['kind'], { readonly from: number; readonly label: string }>();
  const close = (kind: FaultSpan['kind'], to: number): void => {
    const begun = open.get(kind);
    open.delete(kind);
    if (begun !== undefined) faults.push({ kind, ...begun, to });
  };
  for (const event of events) {
    const { time } = event;
    if (event.kind === 'role') become(event.role, time);
    if (event.kind === 'start') {
      fallSilent();
      become('follower', time);
    }
    heardAt = time;
    if (event.kind === 'stop' || event.kind === 'removed') become('stopped', time);
    if (event.kind === 'paused') open.set('paused', { from: time, label: text.paused });
    if (event.kind === 'resumed') close('paused', time);
    if (event.kind === 'gap')
      faults.push({ kind: 'asleep', from: time - event.ms, to: time, label: text.asleep });
    if (event.kind === 'faults') {
      close('rules', time);
      if (event.own.length > 0) open.set('rules', { from: time, label: rulesText(event.own) });
    }
  }
  if (isAway) fallSilent();
  for (const kind of [...open.keys()]) close(kind, whole.to);
  // A node without events has no known role.
  if (events.length > 0) roles.push({ from: since, to: whole.to, role });
  return { node, name, events, roles, faults };
}

/** A preset's rules for both directions count as one. */
function rulesText(ids: readonly string[]): string {
  return [...new Set(ids.map(faultName))].join(', ');
}

const FAULT_NAMES = new Map(Object.entries(text.faultNames));

/**
 * Derives a label from a rule id, which is all that a trace records. Tests prefix preset ids with `test:`. A user's own
 * rule is labelled with its id.
 */
function faultName(id: string): string {
  const [source = '', detail] = id.split(':');
  if (detail === undefined) return text.rule(id);
  const preset = source === 'test' ? FAULT_NAMES.get(detail) : undefined;
  return preset ?? FAULT_NAMES.get(source) ?? text.rule(id);
}

function arrowOf(event: TraceEvent, lanes: ReadonlyMap<Node, number>): Arrow | null {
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
