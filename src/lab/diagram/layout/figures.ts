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
  /** Its last report. Of a member that is away, this is what its disk held then. Null: it has never reported. */
  readonly live: LiveNode | null;
  /** It is involved in a violated invariant. */
  readonly isMarked: boolean;
}

export function figuresOf(
  { members, states, nodes, leader }: Moment,
  places: readonly Place[],
  marks?: Marks,
): readonly Figure[] {
  return members.flatMap(({ id, name, kind }, at) => {
    const state = stateOf(states, name);
    const place = places[at];
    const report = nodes.find(({ memberId }) => memberId === id) ?? null;
    const live = report !== null && isAway(state) ? stopped(report) : report;
    const assumed = name === leader ? 'leader' : kind === 'voter' ? 'follower' : 'learner';
    // A member that is back has not reported yet, and its last report is from before.
    const reported = live === null || live.role === 'stopped' ? assumed : live.role;
    const role = isAway(state) ? 'stopped' : reported;
    const isMarked = marks?.members.includes(name) === true;
    return place === undefined ? [] : { id, name, kind, place, state, role, live, isMarked };
  });
}

/** The members that act as leaders, that of the highest term first. A deposed leader may not know that it is deposed. */
export function leadersAmong(figures: readonly Figure[]): Figure[] {
  const leaders = figures.filter(({ role }) => role === 'leader');
  return leaders.sort((one, other) => (other.live?.term ?? 0) - (one.live?.term ?? 0));
}
