import type { Role } from '../../api.ts';
import type { Moment } from '../../common/playback/moments.ts';
import { isAway, stateOf, type LiveNode, type Marks, type NodeState } from '../../view.ts';
import { placesOf, type Place } from './places.ts';

/** A member as the ring draws it. */
export interface Figure {
  readonly name: string;
  readonly place: Place;
  readonly state: NodeState;
  readonly role: Role;
  /** Its last report. Null: there is none that still holds. */
  readonly live: LiveNode | null;
  /** It is involved in a violated invariant. */
  readonly isMarked: boolean;
}

export function figuresOf({ members, states, nodes, leader }: Moment, marks?: Marks): readonly Figure[] {
  const places = placesOf(members);
  return members.flatMap(({ id, name, kind }, at) => {
    const state = stateOf(states, name);
    const place = places[at];
    // The last report of a member that is gone says nothing about its present state. It may explain a violation.
    const isStale = isAway(state) && marks === undefined;
    const live = isStale ? null : (nodes.find(({ memberId }) => memberId === id) ?? null);
    const assumed = name === leader ? 'leader' : kind === 'voter' ? 'follower' : 'learner';
    const role = isAway(state) ? 'stopped' : (live?.role ?? assumed);
    const isMarked = marks?.members.includes(name) === true;
    return place === undefined ? [] : { name, place, state, role, live, isMarked };
  });
}
