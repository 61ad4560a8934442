import type { MemberId } from '../common/ids.ts';
import { isVoter } from './configuration.ts';
import type { Configuration } from './log-entry.ts';

/** Up to this number of learners, the leader sends them entries and heartbeats as promptly as it does to voters. */
const FEW_LEARNERS = 2;

/** Caches each learner's position among the learners of a configuration. Configurations are immutable. */
const places = new WeakMap<Configuration, ReadonlyMap<MemberId, number>>();

/**
 * Returns a learner's index among the configuration's learners. The leader staggers messages by this index. Returns
 * null if `id` is not a learner, or if there are at most `FEW_LEARNERS` learners.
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
