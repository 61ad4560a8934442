import { createRandom, nextFraction } from '../../core/common/random.ts';
import type { ProfileName } from '../../core/raft/profiles.ts';
import { isOfTabs, type SimAlgorithm } from './schedule.ts';

/** The profiles of a sweep. With `shipped`, each seed chooses between the lab's and a room's. */
export const SWEEP_PROFILES = ['shipped', 'lab', 'room'] as const;
export type SweepProfile = (typeof SWEEP_PROFILES)[number];

/**
 * Chooses a seed's profile. Whole-tab runs never use `lab`, and register runs never use `room`, because only the lab
 * has registers.
 */
export function profileOf(seed: number, algorithm: SimAlgorithm, wanted: SweepProfile): ProfileName {
  if (isOfTabs(algorithm)) return 'room';
  if (algorithm === 'abd') return 'lab';
  if (wanted !== 'shipped') return wanted;
  // Use a random draw, because `seed % n` would correlate with the other features that depend on the seed's remainder.
  return nextFraction(createRandom(seed ^ 0x9f0f)) < 0.6 ? 'room' : 'lab';
}
