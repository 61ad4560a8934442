import type { MemberId } from '../common/ids.ts';
import { isVoter } from './configuration.ts';
import type { Configuration } from './log-entry.ts';

/** Up to this many learners are served like voters. */
const FEW_LEARNERS = 2;

/** Caches the learners of a configuration, which never changes, and their places. */
const places = new WeakMap<Configuration, ReadonlyMap<MemberId, number>>();

/**
 * The position of a learner in a configuration with many learners. Null: it is a voter, or there are only a few
 * learners.
 */
export function learnerPosition(configuration: Configuration, id: MemberId): number | null {
  const { members } = configuration;
  if (members.length <= FEW_LEARNERS || isVoter(configuration, id)) return null;
  let known = places.get(configuration);
  if (known === undefined) {
    const learners = members.filter(({ kind }) => kind === 'learner');
    known = new Map(learners.map((learner, place) => [learner.id, place]));
    places.set(configuration, known);
  }
  return known.size > FEW_LEARNERS ? (known.get(id) ?? null) : null;
}
