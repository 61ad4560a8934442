import type { MemberId } from '../common/ids.ts';
import { isVoter } from './configuration.ts';
import type { Configuration } from './log-entry.ts';

/** With at most this many learners, they get entries and heartbeats as promptly as voters do. */
const FEW_LEARNERS = 2;

/** Caches each learner's position among the learners of a configuration. Configurations are immutable. */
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
