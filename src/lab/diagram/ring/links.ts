import type { FaultRule } from '../../api.ts';
import { linkState } from '../../../faults/rules.ts';
import { isAway, stateOf, type IndirectPath } from '../../view.ts';
import type { Moment } from '../../common/playback/moments.ts';
import type { Place } from './places.ts';

/** A line between two members. */
export interface DrawnLink {
  readonly ends: readonly [string, string];
  readonly a: Place;
  readonly b: Place;
  readonly state: 'open' | 'cut' | 'disturbed' | 'absent';
  /** Null: the link is direct, or absent. */
  readonly path: IndirectPath | null;
}

/** So many members have all their links drawn. */
const MAX_FULLY_LINKED = 6;

/**
 * All links between voters. In a larger cluster, a learner has only the link to the leader, from which it gets its
 * entries, and those to other voters that rules disturb.
 */
export function drawnLinks(
  { members, states, rules, leader }: Moment,
  places: readonly Place[],
): readonly DrawnLink[] {
  const away = new Set(members.filter(({ name }) => isAway(stateOf(states, name))).map(({ name }) => name));
  const paths = new Map(states.map((node) => [node.name, node.paths]));
  return members.flatMap((one, at) =>
    members.slice(at + 1).flatMap((other, offset): DrawnLink[] => {
      const a = places[at];
      const b = places[at + 1 + offset];
      const learners =
        members.length > MAX_FULLY_LINKED ? [one, other].filter(({ kind }) => kind !== 'voter').length : 0;
      if (a === undefined || b === undefined || learners === 2) return [];
      const ends = [one.name, other.name] as const;
      const state = ends.some((name) => away.has(name)) ? 'absent' : stateBetween(rules, ...ends);
      const isLess = learners === 1 && (state === 'open' || state === 'absent');
      const told = paths.get(one.name)?.[other.id] ?? paths.get(other.name)?.[one.id] ?? null;
      const path = state === 'absent' ? null : told;
      return isLess && !ends.some((name) => name === leader) ? [] : [{ ends, a, b, state, path }];
    }),
  );
}

/** The worse of both directions. */
function stateBetween(rules: readonly FaultRule[], one: string, other: string): DrawnLink['state'] {
  if (rules.length === 0) return 'open';
  const states = [linkState(rules, one, other).state, linkState(rules, other, one).state];
  if (states.includes('cut')) return 'cut';
  return states.every((state) => state === 'open') ? 'open' : 'disturbed';
}
