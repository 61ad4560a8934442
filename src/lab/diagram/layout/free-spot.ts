import { between, type Point, type Size } from './places.ts';
import type { DrawnLink } from './links.ts';

export type Area = Point & Size;

/** Candidate positions for a tag along its link, from 0 to 1, in order of preference. */
const SHARES = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8, 0.12, 0.88];
/** Offsets from the link's midpoint for a tag that does not fit on the link, in em, nearest first. */
const SHIFTS = [0, -1.1, 1.1, -2.2, 2.2, -3.3, 3.3, -4.4, 4.4, -6.6, 6.6]
  .flatMap((x, _, all) => all.map((y) => ({ x, y })))
  .sort((one, other) => Math.hypot(one.x, one.y) - Math.hypot(other.x, other.y));
/** The gap between a card and its recovery button, in em. */
const CARD_GAP = 0.3;
/** How far a message's label may be from its place, and its gap to anything else, in em. */
const NUDGE = { reach: 5, gap: 0.1 };

/** Candidate positions for the tag of the link from `a` to `b`. */
export function alongLink(a: Point, b: Point): Point[] {
  const middle = between(a, b, 0.5);
  return [
    ...SHARES.map((share) => between(a, b, share)),
    ...SHIFTS.map(({ x, y }) => ({ x: middle.x + x, y: middle.y + y })),
  ];
}

/** Candidate positions for a button next to a card. Sides that face the centre of the stage come first. */
export function aroundCard(card: Area, button: Size, room: Size): Point[] {
  const dx = ((card.width + button.width) / 2 + CARD_GAP) * (card.x > room.width / 2 ? -1 : 1);
  const dy = ((card.height + button.height) / 2 + CARD_GAP) * (card.y > room.height / 2 + 1 ? -1 : 1);
  return [
    { x: card.x, y: card.y + dy },
    { x: card.x + dx, y: card.y },
    { x: card.x, y: card.y - dy },
    { x: card.x - dx, y: card.y },
    { x: card.x + dx, y: card.y + dy },
  ];
}

/** Picks the first point where the tag is in bounds and overlaps nothing, or else the one with the least overlap. */
export function freeSpot(points: readonly Point[], tag: Size, taken: readonly Area[], room: Size): Area {
  const whole = { ...room, x: room.width / 2, y: room.height / 2 };
  let best = { area: { ...whole, ...tag }, covered: Infinity };
  for (const point of points) {
    const area = { ...tag, ...point };
    const outside = tag.width * tag.height - overlapOf(area, whole);
    const covered = taken.reduce((sum, other) => sum + overlapOf(area, other), outside);
    if (covered < best.covered) best = { area, covered };
    // Allow for rounding errors.
    if (covered < 1e-6) break;
  }
  return best.area;
}

/** The nearest place within reach of `wanted` that overlaps nothing, if any. A moving label slides along what it meets. */
export function nudged(wanted: Area, taken: readonly Area[], room: Size): Area | undefined {
  const { width, height } = wanted;
  const reach = { ...wanted, width: width + 2 * NUDGE.reach, height: height + 2 * NUDGE.reach };
  const near = taken.filter((other) => overlapOf(reach, other) > 0);
  const sides = (centre: 'x' | 'y', extent: 'width' | 'height'): number[] =>
    near.flatMap((other) =>
      [-1, 1].map((side) => other[centre] + side * ((other[extent] + wanted[extent]) / 2 + NUDGE.gap)),
    );
  const distanceOf = ({ x, y }: Point): number => Math.hypot(x - wanted.x, y - wanted.y);
  const ys = [wanted.y, ...sides('y', 'height')];
  return [wanted.x, ...sides('x', 'width')]
    .map((x) => Math.max(width / 2, Math.min(x, room.width - width / 2)))
    .flatMap((x) => ys.map((y) => ({ x, y, width, height })))
    .filter((area) => distanceOf(area) <= NUDGE.reach)
    .sort((one, other) => distanceOf(one) - distanceOf(other))
    .find((area) => near.every((other) => overlapOf(area, other) === 0));
}

function overlapOf(one: Area, other: Area): number {
  const shared = (centre: 'x' | 'y', extent: 'width' | 'height'): number => {
    const end = Math.min(one[centre] + one[extent] / 2, other[centre] + other[extent] / 2);
    const start = Math.max(one[centre] - one[extent] / 2, other[centre] - other[extent] / 2);
    return Math.max(0, end - start);
  };
  return shared('x', 'width') * shared('y', 'height');
}

/** The minimum number of cut links that is drawn as a partition. With fewer, each link gets its own tag. */
const LEAST_LINKS = 3;
/** The dividing line extends past the outer links by this fraction of its length. */
const OVERHANG = 0.1;

/** Two groups of members, with only cut links between them. */
export interface Partition {
  readonly smaller: readonly string[];
  readonly larger: readonly string[];
  readonly links: readonly DrawnLink[];
  /** A dividing line that crosses all the cut links. Null if the groups are interleaved around the ring. */
  readonly line: readonly [Point, Point] | null;
}

/** Finds a partition, if any. `names` must be in ring order. Members that are away belong to neither group. */
export function partitionOf(names: readonly string[], all: readonly DrawnLink[]): Partition | null {
  const present = all.filter(({ state }) => state !== 'absent');
  const ring = names.filter((name) => present.some(({ ends }) => ends.includes(name)));
  const group = new Set(ring.slice(0, 1));
  // Collect all members connected to the first one. Iterating over a Set also visits items added during the loop.
  for (const name of group)
    for (const { ends, state } of present)
      if (state !== 'cut' && ends.includes(name)) group.add(ends[0]).add(ends[1]);
  const links = present.filter(({ ends }) => group.has(ends[0]) !== group.has(ends[1]));
  if (links.length < LEAST_LINKS) return null;
  const inside = ring.filter((name) => group.has(name));
  const outside = ring.filter((name) => !group.has(name));
  const isSmaller = inside.length <= outside.length;
  return {
    smaller: isSmaller ? inside : outside,
    larger: isSmaller ? outside : inside,
    links,
    line: lineThrough(ring, links),
  };
}

function lineThrough(ring: readonly string[], links: readonly DrawnLink[]): Partition['line'] {
  const joinsNeighbours = ({ ends }: DrawnLink): boolean =>
    [1, ring.length - 1].includes(Math.abs(ring.indexOf(ends[0]) - ring.indexOf(ends[1])));
  const [one, other, third] = links.filter(joinsNeighbours).map(({ a, b }) => between(a, b, 0.5));
  if (one === undefined || other === undefined || third !== undefined) return null;
  return [between(one, other, -OVERHANG), between(other, one, -OVERHANG)];
}
