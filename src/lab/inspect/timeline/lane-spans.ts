import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import type { Span } from '../../model/api.ts';
import { faultName } from '../../model/fault-name.ts';
import type { EventGap } from '../../model/view.ts';
import * as text from '../../texts/timeline.ts';

type RoleChange = Extract<TraceEvent, { readonly kind: 'role' }>;

export type LaneRole = RoleChange['role'] | 'learner' | 'stopped' | 'unknown';

/** A period during which a node kept the same role. */
export interface RoleSpan extends Span {
  readonly role: LaneRole;
}

/** A period during which a fault affected a node or its messages, or the page missed its events. */
export interface FaultSpan extends Span {
  readonly kind: 'rules' | 'paused' | 'asleep' | 'unobserved';
  readonly label: string;
}

/** Derives a node's roles and faults over time from its events and gaps, which must be added in order. */
export class LaneSpans {
  readonly roles: RoleSpan[] = [];
  readonly faults: FaultSpan[] = [];
  readonly #open = new Map<FaultSpan['kind'], { readonly from: number; readonly label: string }>();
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
  }

  /** Ends all spans at the start of the gap, and resumes with the state that the node reported after it. */
  addGap({ from, to, role, isPaused, rules }: EventGap): void {
    this.#become('unknown', from);
    this.#closeAll(from);
    if (to > from) this.faults.push({ kind: 'unobserved', from, to, label: text.unobserved });
    this.#become(role === 'joining' ? 'unknown' : role, to);
    this.#setPaused(isPaused, to);
    this.#setRules(rules, to);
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

  #closeAll(to: number): void {
    for (const kind of this.#open.keys()) this.#close(kind, to);
  }

  #close(kind: FaultSpan['kind'], to: number): void {
    const begun = this.#open.get(kind);
    this.#open.delete(kind);
    if (begun !== undefined && to >= begun.from) this.faults.push({ kind, ...begun, to });
  }
}

/** Lists the faults' names without duplicates, so that a preset with several rules appears once. */
function rulesText(ids: readonly string[]): string {
  return [...new Set(ids.map(faultName))].join(', ');
}
