import { between, type Point, type Size } from '../places.ts';

export type Area = Point & Size;

/** Where a tag may stand on its link, from 0 at one end to 1 at the other. The best comes first. */
const SHARES = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8, 0.12, 0.88];
/** On a phone, the words of a link may not fit between two cards. They then stand so much higher or lower, in em. */
const SHIFTS = [-1.9, 1.9, -4.2, 4.2];

/** The best spot for a tag on the link from `a` to `b` that covers nothing, or else the spot that covers least. */
export function freeSpot(a: Point, b: Point, tag: Size, taken: readonly Area[], room: Size): Area {
  const middle = between(a, b, 0.5);
  const points = [
    ...SHARES.map((share) => between(a, b, share)),
    ...SHIFTS.map((shift) => ({ x: middle.x, y: middle.y + shift })),
  ];
  const whole = { ...room, x: room.width / 2, y: room.height / 2 };
  let best = { area: { ...tag, ...middle }, covered: Infinity };
  for (const point of points) {
    const area = { ...tag, ...point };
    const outside = tag.width * tag.height - overlapOf(area, whole);
    const covered = taken.reduce((sum, other) => sum + overlapOf(area, other), outside);
    // Rounding errors must not decide between two free spots.
    if (covered < best.covered - 1e-6) best = { area, covered };
  }
  return best.area;
}

function overlapOf(one: Area, other: Area): number {
  const shared = (centre: 'x' | 'y', extent: 'width' | 'height'): number => {
    const end = Math.min(one[centre] + one[extent] / 2, other[centre] + other[extent] / 2);
    const start = Math.max(one[centre] - one[extent] / 2, other[centre] - other[extent] / 2);
    return Math.max(0, end - start);
  };
  return shared('x', 'width') * shared('y', 'height');
}
