import type { MemberStatus } from '../../api.ts';

/** In percent of the stage. */
export interface Place {
  readonly x: number;
  readonly y: number;
  /** There is room for a name only. */
  readonly isSmall: boolean;
}

const FEW: readonly (readonly (readonly [x: number, y: number])[])[] = [
  [],
  [[50, 50]],
  [
    [15, 50],
    [85, 50],
  ],
  [
    [50, 12],
    [85, 88],
    [15, 88],
  ],
];
/** So many members have room on one circle. */
const MAX_ON_CIRCLE = 9;
const RADIUS = 42;
/** In a large cluster, the voters stand in the middle, and the others around them. */
const VOTERS_RADIUS = 27;
const LEARNERS_RADIUS = 47;

type Members = readonly Pick<MemberStatus, 'kind'>[];

/** Whether the members without a vote are drawn small, around the voters. */
export function isCrowd(members: Members): boolean {
  return members.length > MAX_ON_CIRCLE && members.some(({ kind }) => kind !== 'voter');
}

/** Where each member stands: the first at the top, and the others clockwise. Two stand side by side. */
export function placesOf(members: Members): readonly Place[] {
  const few = FEW[members.length];
  if (few !== undefined) return few.map(([x, y]) => ({ x, y, isSmall: false }));
  if (!isCrowd(members)) return members.map((_, at) => onCircle(at, members.length, RADIUS));
  const voters = members.filter(({ kind }) => kind === 'voter').length;
  const next = { voter: 0, learner: 0 };
  return members.map(({ kind }) => {
    if (kind === 'voter') return onCircle(next.voter++, voters, VOTERS_RADIUS);
    return { ...onCircle(next.learner++, members.length - voters, LEARNERS_RADIUS), isSmall: true };
  });
}

function onCircle(at: number, count: number, radius: number): Place {
  if (count === 1) return { x: 50, y: 50, isSmall: false };
  const angle = (2 * Math.PI * at) / count - Math.PI / 2;
  return { x: 50 + radius * Math.cos(angle), y: 50 + radius * Math.sin(angle), isSmall: false };
}
