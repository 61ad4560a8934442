import type { DrawnLink } from './links.ts';
import { between, type Point } from './places.ts';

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
