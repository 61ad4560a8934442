import { membersOf, type ShownMember } from '../../playback/members.ts';
import type { Moment } from '../../playback/moments.ts';
import { stateOf, type Marks } from '../../model/view.ts';
import type { Place } from './places.ts';

/** A member, and its place on the stage. */
export interface Figure extends ShownMember {
  readonly place: Place;
}

/** Omits the learners whose tabs are closed or asleep. They stay members for a long time, but affect no quorum. */
export function withoutAbsentLearners(moment: Moment): Moment {
  const members = moment.members.filter(({ name, kind }) => {
    const state = stateOf(moment.states, name);
    return kind === 'voter' || (state !== 'gone' && state !== 'asleep');
  });
  return { ...moment, members };
}

export function figuresOf(moment: Moment, places: readonly Place[], marks?: Marks): readonly Figure[] {
  return membersOf(moment, marks).flatMap((member, at) => {
    const place = places[at];
    return place === undefined ? [] : { ...member, place };
  });
}
