import type { FaultRule, MemberStatus } from '../model/api.ts';
import { firstAt } from '../../shared/base/first-at.ts';
import { stateOf, type LiveNode, type PageView, type Picture } from '../model/view.ts';

/** The state of the cluster, as this page knew it. */
export interface Moment {
  /** Milliseconds since the epoch. */
  readonly at: number;
  readonly members: readonly MemberStatus[];
  readonly rules: readonly FaultRule[];
  readonly states: PageView['nodes'];
  readonly nodes: readonly LiveNode[];
  readonly leader: string | null;
  /** The reports come from polling real tabs. */
  readonly isObserved?: boolean;
  /** The ids of the members that the page was not polling at this past moment. They have no report. */
  readonly unobserved?: readonly string[];
}

/** The time from which the page showed a member as crashed. */
export interface Crash {
  readonly memberId: string;
  readonly at: number;
}

/** Moments that are less than this far apart are merged. */
const LEAST_MS = 100;
/** The number of moments to retain, which covers more than five minutes. */
const MAX_MOMENTS = 4000;

export function momentOf({ status, rules, nodes, live }: Picture, at: number): Moment {
  return {
    at,
    members: status.members,
    rules,
    states: nodes,
    nodes: live.nodes,
    leader: status.leader,
    isObserved: live.isObserved === true,
  };
}

function statesOf(moment: Moment | null): string {
  return String(moment?.states.map(({ state }) => state));
}

/** The history of displayed states, for rewinding. The newest moment is the current state. */
export class Moments {
  readonly #moments: Moment[] = [];
  /** Oldest first. Each change creates a new array. */
  crashes: readonly Crash[] = [];

  constructor(private readonly most = MAX_MOMENTS) {}

  add(moment: Moment): void {
    for (const { id, name } of moment.members)
      if (stateOf(moment.states, name) === 'stopped' && stateOf(this.last?.states ?? [], name) !== 'stopped')
        this.crashes = [...this.crashes, { memberId: id, at: moment.at }].slice(-this.most);
    const before = this.#moments.at(-2);
    const isClose = before !== undefined && moment.at - before.at < LEAST_MS;
    // A crash records no event, so only its moment tells when it happened.
    if (isClose && statesOf(before) === statesOf(this.last)) this.#moments.pop();
    this.#moments.push(moment);
    if (this.#moments.length > this.most) this.#moments.shift();
  }

  get first(): number | null {
    return this.#moments[0]?.at ?? null;
  }

  get last(): Moment | null {
    return this.#moments.at(-1) ?? null;
  }

  /** The newest moment that is no later than `at`, or else the oldest one. */
  before(at: number): Moment | null {
    const place = firstAt(this.#moments, (moment) => moment.at, at + 1e-6);
    return this.#moments[Math.max(0, place - 1)] ?? null;
  }
}
