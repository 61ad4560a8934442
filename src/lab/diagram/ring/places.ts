import type { MemberStatus } from '../../api.ts';

/** In percent of the stage. */
export interface Place {
  readonly x: number;
  readonly y: number;
  /** There is room for a name only. */
  readonly isSmall: boolean;
}

/** So many members have room for their words. */
const FEW_MEMBERS = 6;
const RADIUS = 36;
/** A little above the middle, because there are words below the badges. */
const CENTRE_Y = 46;
/** In a large cluster, the voters stand in the middle, and the others around them. */
const VOTERS_RADIUS = 19;
const LEARNERS_RADIUS = 48;

/** Whether the members without a vote are drawn small, around the voters. */
export function isCrowd(members: readonly Pick<MemberStatus, 'kind'>[]): boolean {
  return members.length > FEW_MEMBERS && members.some(({ kind }) => kind !== 'voter');
}

/** Where each member stands: the first at the top, and the others clockwise. */
export function placesOf(members: readonly Pick<MemberStatus, 'kind'>[]): readonly Place[] {
  if (!isCrowd(members)) return members.map((_, at) => onCircle(at, members.length, RADIUS, CENTRE_Y));
  const voters = members.filter(({ kind }) => kind === 'voter').length;
  const next = { voter: 0, learner: 0 };
  return members.map(({ kind }) => {
    if (kind === 'voter') return onCircle(next.voter++, voters, VOTERS_RADIUS, 50);
    return { ...onCircle(next.learner++, members.length - voters, LEARNERS_RADIUS, 50), isSmall: true };
  });
}

function onCircle(at: number, count: number, radius: number, centreY: number): Place {
  if (count === 1) return { x: 50, y: 50, isSmall: false };
  const angle = (2 * Math.PI * at) / count - Math.PI / 2;
  return { x: 50 + radius * Math.cos(angle), y: centreY + radius * Math.sin(angle), isSmall: false };
}
