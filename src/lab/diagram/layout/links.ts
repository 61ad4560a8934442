import type { FaultRule } from '../../model/api.ts';
import { linkState } from '../../../instruments/proxy/rules.ts';
import { isAway, type IndirectPath } from '../../model/view.ts';
import type { Moment } from '../../playback/moments.ts';
import { edgeOf, type Figure, type Point } from './places.ts';

/** A line between two members. */
export interface DrawnLink {
  readonly ends: readonly [string, string];
  /** `a` and `b` are the endpoints, on the edges of the two members' cards. */
  readonly a: Point;
  readonly b: Point;
  readonly state: 'open' | 'cut' | 'disturbed' | 'absent';
  /** The link's network path. Null if the link is simulated or absent, or if neither end has reported a path. */
  readonly path: IndirectPath | 'direct' | null;
}

/** The largest cluster in which all links are drawn. */
const MAX_FULLY_LINKED = 6;

/**
 * The links to draw. Links between voters are always included. In a large cluster, a learner shows only its link to the
 * leader, which sends it entries, and any faulty links to other voters.
 */
export function drawnLinks({ states, rules, leader }: Moment, figures: readonly Figure[]): DrawnLink[] {
  const reports = new Map(states.map((node) => [node.name, node]));
  const indirect = (from: Figure, to: Figure): IndirectPath | undefined =>
    reports.get(from.name)?.paths?.[to.id];
  const isDirect = (from: Figure, to: Figure): boolean =>
    reports.get(from.name)?.direct?.includes(to.id) === true;
  return figures.flatMap((one, at) =>
    figures.slice(at + 1).flatMap((other): DrawnLink[] => {
      const learners =
        figures.length > MAX_FULLY_LINKED ? [one, other].filter(({ kind }) => kind !== 'voter').length : 0;
      if (learners === 2) return [];
      const ends = [one.name, other.name] as const;
      const state = isAway(one.state) || isAway(other.state) ? 'absent' : stateBetween(rules, ...ends);
      const isLess = learners === 1 && (state === 'open' || state === 'absent');
      if (isLess && !ends.some((name) => name === leader)) return [];
      const direct = isDirect(one, other) || isDirect(other, one) ? 'direct' : null;
      const told = indirect(one, other) ?? indirect(other, one) ?? direct;
      const path = state === 'absent' ? null : told;
      return [{ ends, a: edgeOf(one.place, other.place), b: edgeOf(other.place, one.place), state, path }];
    }),
  );
}

/** A link is cut only if nothing passes in either direction. */
function stateBetween(rules: readonly FaultRule[], one: string, other: string): DrawnLink['state'] {
  if (rules.length === 0) return 'open';
  const states = [linkState(rules, one, other).state, linkState(rules, other, one).state];
  if (states.every((state) => state === 'cut')) return 'cut';
  return states.every((state) => state === 'open') ? 'open' : 'disturbed';
}
