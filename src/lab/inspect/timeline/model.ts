import { factsAt } from '../../playback/flights.ts';
import { userTypeOf } from '../../../instruments/trace/events/describe.ts';
import type { ModuleState, TraceEvent } from '../../../instruments/trace/events/event.ts';
import { wasBlocked } from '../../../shared/config/fault-rule.ts';
import { groupOf, placeAt, rowsOf, type Group, type Filter } from './rows.ts';
import type { Span } from '../../model/api.ts';
import type { EventGap } from '../../model/view.ts';
import type { Crash, Moments } from '../../playback/moments.ts';
import type { SpanSummary } from '../../model/findings.ts';
import { faultName } from '../../notices/fault-notices.ts';
import * as text from '../../texts/timeline.ts';

type RoleChange = Extract<TraceEvent, { readonly kind: 'role' }>;

export type LaneRole = RoleChange['role'] | 'learner' | 'stopped' | 'unknown';

/** A period during which a node kept the same role. */
interface RoleSpan extends Span {
  readonly role: LaneRole;
}

/** A period during which a fault affected a node or its messages, or the page missed its events. */
export interface FaultSpan extends Span {
  readonly kind: 'rules' | 'paused' | 'asleep' | 'unobserved';
  readonly label: string;
}

/** A period during which the first field of a module's `state()` kept the value `label`. */
interface StateSpan extends Span {
  readonly label: string;
}

/** Derives a node's roles and faults over time from its events and gaps, which must be added in order. */
class LaneSpans {
  readonly roles: RoleSpan[] = [];
  readonly faults: FaultSpan[] = [];
  readonly states: StateSpan[] = [];
  readonly #open = new Map<FaultSpan['kind'] | 'state', { readonly from: number; readonly label: string }>();
  #role: LaneRole;
  #since: number;
  /** The last time at which the node's state is known. */
  #knownAt: number;

  /** `crashes` are the times at which the page learned that the node had crashed, oldest first. */
  constructor(
    role: LaneRole,
    from: number,
    private readonly crashes: readonly number[],
  ) {
    this.#role = role;
    this.#since = from;
    this.#knownAt = from;
  }

  addEvent(event: TraceEvent): void {
    const { time } = event;
    if (event.kind === 'role') this.#become(event.role, time);
    if (event.kind === 'start') {
      this.fallSilent(time);
      this.#become('follower', time);
    }
    // Detect a promotion from the configuration. It has no role event, because traces record learners as followers.
    if (event.kind === 'configuration' && this.#role === 'learner' && event.voters.includes(event.name ?? ''))
      this.#become('follower', time);
    this.#knownAt = time;
    if (event.kind === 'stop' || event.kind === 'removed') this.#become('stopped', time);
    if (event.kind === 'paused' || event.kind === 'resumed') this.#setPaused(event.kind === 'paused', time);
    if (event.kind === 'gap')
      this.faults.push({ kind: 'asleep', from: time - event.ms, to: time, label: text.asleep });
    if (event.kind === 'faults') this.#setRules(event.own, time);
    if (event.kind === 'state') this.#setState(event.fields, time);
  }

  /** Ends all spans at the start of the gap, and resumes with the state that the node reported after it. */
  addGap({ from, to, role, isPaused, rules, state }: EventGap): void {
    this.#become('unknown', from);
    this.#closeAll(from);
    if (to > from) this.faults.push({ kind: 'unobserved', from, to, label: text.unobserved });
    this.#become(role === 'joining' ? 'unknown' : role, to);
    this.#setPaused(isPaused, to);
    this.#setRules(rules, to);
    this.#setState(state ?? {}, to);
    this.#knownAt = to;
  }

  /**
   * Ends the role and fault spans at the node's last event. A crash records no event, so the role is unknown until the
   * page has learned of one.
   */
  fallSilent(until = Infinity): void {
    if (this.#role !== 'stopped') this.#become('unknown', this.#knownAt);
    this.#closeAll(this.#knownAt);
    const crash = this.crashes.find((at) => at >= this.#knownAt && at < until);
    if (crash !== undefined) this.#become('stopped', crash);
  }

  end(to: number): void {
    this.#closeAll(to);
    if (to >= this.#since) this.roles.push({ from: this.#since, to, role: this.#role });
  }

  #become(role: LaneRole, at: number): void {
    if (role === 'stopped') this.#close('state', at);
    if (role === this.#role) return;
    if (at > this.#since) this.roles.push({ from: this.#since, to: at, role: this.#role });
    this.#since = at;
    this.#role = role;
  }

  #setPaused(isPaused: boolean, at: number): void {
    this.#close('paused', at);
    if (isPaused) this.#open.set('paused', { from: at, label: text.paused });
  }

  #setRules(ids: readonly string[], at: number): void {
    this.#close('rules', at);
    if (ids.length > 0) this.#open.set('rules', { from: at, label: rulesText(ids) });
  }

  #setState(state: ModuleState, at: number): void {
    const [label] = Object.values(state);
    if (label === this.#open.get('state')?.label) return;
    this.#close('state', at);
    if (label !== undefined) this.#open.set('state', { from: at, label });
  }

  #closeAll(to: number): void {
    for (const kind of this.#open.keys()) this.#close(kind, to);
  }

  #close(kind: FaultSpan['kind'] | 'state', to: number): void {
    const begun = this.#open.get(kind);
    this.#open.delete(kind);
    if (begun === undefined || to < begun.from) return;
    if (kind === 'state') this.states.push({ ...begun, to });
    else this.faults.push({ kind, ...begun, to });
  }
}

/** Lists the faults' names without duplicates, so that a preset with several rules appears once. */
function rulesText(ids: readonly string[]): string {
  return [...new Set(ids.map(faultName))].join(', ');
}

type Node = TraceEvent['node'];

/** One node's row in the timeline. */
export interface Lane {
  readonly node: Node;
  readonly name: string;
  /** The node's events, sorted by time. */
  readonly events: readonly TraceEvent[];
  readonly roles: readonly RoleSpan[];
  readonly faults: readonly FaultSpan[];
  readonly states: readonly StateSpan[];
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
      const { roles, faults, states } = spans;
      return { node, name: names.get(node) ?? node.slice(0, 6), events: own, roles, faults, states };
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

/** Summarizes the events that pass the filter. `events` must be sorted by time. */
export function summaryOf(events: readonly TraceEvent[], { from, to }: Span, filter: Filter): SpanSummary {
  const elected: string[] = [];
  let commitIndex: number | null = null;
  let lostMessages = 0;
  let stateChanges = 0;
  for (const event of rowsOf(events.slice(placeAt(events, from)), filter, to)) {
    if (event.kind === 'role' && event.role === 'leader') elected.push(event.name ?? event.node);
    if (event.kind === 'commit') commitIndex = Math.max(commitIndex ?? 0, event.to);
    if (event.kind === 'state') stateChanges += 1;
    if (event.kind !== 'proxy' || filter.leftOut.has(event.to)) continue;
    if (event.act === 'dropped' || event.act === 'lost') lostMessages += 1;
  }
  return { elected, commitIndex, lostMessages, stateChanges };
}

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
