import type { MemberStatus, Role } from '../../model/api.ts';
import type { Moment } from '../../playback/moments.ts';
import {
  isAway,
  stateOf,
  stopped,
  type LiveNode,
  type Marks,
  type ShownNodeState,
} from '../../model/view.ts';
import type { Place } from './places.ts';

/** A member as the stage draws it. */
export interface Figure extends Pick<MemberStatus, 'id' | 'name' | 'kind'> {
  readonly place: Place;
  readonly state: ShownNodeState;
  readonly role: Role;
  /** The last report, or null if there is none. If the member is away, its role, timer and progress are cleared. */
  readonly live: LiveNode | null;
  /** Whether the member is involved in an invariant violation. */
  readonly isMarked: boolean;
  /** True if the page was not polling the member at the displayed time, so that its role is unknown. */
  readonly isUnobserved?: boolean;
}

/** Omits the learners whose tabs are closed or asleep. They stay members for a long time, but affect no quorum. */
export function withoutAbsentLearners(moment: Moment): Moment {
  const members = moment.members.filter(({ name, kind }) => {
    const state = stateOf(moment.states, name);
    return kind === 'voter' || (state !== 'gone' && state !== 'asleep');
  });
  return { ...moment, members };
}

export function figuresOf(
  { members, states, nodes, leader, unobserved = [] }: Moment,
  places: readonly Place[],
  marks?: Marks,
): readonly Figure[] {
  return members.flatMap(({ id, name, kind }, at) => {
    const state = stateOf(states, name);
    const place = places[at];
    const report = nodes.find(({ memberId }) => memberId === id) ?? null;
    const live = report !== null && isAway(state) ? stopped(report) : report;
    const isUnobserved = unobserved.includes(id);
    const assumed = name === leader && !isUnobserved ? 'leader' : kind === 'voter' ? 'follower' : 'learner';
    // Fall back to the assumed role, because a member that has just returned may not have reported one yet.
    const reported = live === null || live.role === 'stopped' ? assumed : live.role;
    const role = isAway(state) ? 'stopped' : reported;
    const isMarked = marks?.members.includes(name) === true;
    return place === undefined ? [] : { id, name, kind, place, state, role, live, isMarked, isUnobserved };
  });
}

/** The members that act as leaders, highest term first. A deposed leader may not know that it is deposed. */
export function leadersAmong(figures: readonly Figure[]): Figure[] {
  const leaders = figures.filter(({ role }) => role === 'leader');
  return leaders.sort((one, other) => (other.live?.term ?? 0) - (one.live?.term ?? 0));
}
