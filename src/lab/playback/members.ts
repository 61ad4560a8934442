import type { MemberStatus, Role } from '../model/api.ts';
import { isAway, stateOf, stopped, type LiveNode, type Marks, type ShownNodeState } from '../model/view.ts';
import type { Moment } from './moments.ts';

/** A member at one moment, as every view shows it. */
export interface ShownMember extends Pick<MemberStatus, 'id' | 'name' | 'kind'> {
  readonly state: ShownNodeState;
  readonly role: Role;
  /** The last report, or null if there is none. If the member is away, its role, timer and progress are cleared. */
  readonly live: LiveNode | null;
  /** Whether the member is involved in an invariant violation. */
  readonly isMarked: boolean;
  /** True if the page was not polling the member at the displayed time, so that its role is unknown. */
  readonly isUnobserved?: boolean;
}

/** Combines each member's last report with the state of its node, which may have crashed since. */
export function membersOf(
  { members, states, nodes, leader, unobserved = [] }: Moment,
  marks?: Marks,
): ShownMember[] {
  return members.map(({ id, name, kind }) => {
    const state = stateOf(states, name);
    const report = nodes.find(({ memberId }) => memberId === id) ?? null;
    const live = report !== null && isAway(state) ? stopped(report) : report;
    const isUnobserved = unobserved.includes(id);
    const assumed = name === leader && !isUnobserved ? 'leader' : kind === 'voter' ? 'follower' : 'learner';
    // Fall back to the assumed role, because a member that has just returned may not have reported one yet.
    const reported = live === null || live.role === 'stopped' ? assumed : live.role;
    const role = isAway(state) ? 'stopped' : reported;
    const isMarked = marks?.members.includes(name) === true;
    return { id, name, kind, state, role, live, isMarked, isUnobserved };
  });
}

/** The members that act as leaders, highest term first. A deposed leader may not know that it is deposed. */
export function leadersAmong<T extends ShownMember>(members: readonly T[]): T[] {
  const leaders = members.filter(({ role }) => role === 'leader');
  return leaders.sort((one, other) => (other.live?.term ?? 0) - (one.live?.term ?? 0));
}
