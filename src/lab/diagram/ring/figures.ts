import type { Role } from '../../api.ts';
import type { Moment } from '../../common/playback/moments.ts';
import { isAway, stateOf, stopped, type LiveNode, type Marks, type NodeState } from '../../view.ts';
import { placesOf, type Place } from './places.ts';

/** A member as the diagram draws it. */
export interface Figure {
  readonly id: string;
  readonly name: string;
  readonly place: Place;
  readonly state: NodeState;
  readonly role: Role;
  /** Its last report. Of a member that is away, this is what its disk holds. Null: it has never reported. */
  readonly live: LiveNode | null;
  /** It is involved in a violated invariant. */
  readonly isMarked: boolean;
}

export function figuresOf({ members, states, nodes, leader }: Moment, marks?: Marks): readonly Figure[] {
  const places = placesOf(members);
  return members.flatMap(({ id, name, kind }, at) => {
    const state = stateOf(states, name);
    const place = places[at];
    const report = nodes.find(({ memberId }) => memberId === id) ?? null;
    const live = report !== null && isAway(state) ? stopped(report) : report;
    const assumed = name === leader ? 'leader' : kind === 'voter' ? 'follower' : 'learner';
    const role = isAway(state) ? 'stopped' : (live?.role ?? assumed);
    const isMarked = marks?.members.includes(name) === true;
    return place === undefined ? [] : { id, name, place, state, role, live, isMarked };
  });
}
