import { createRandom, nextFraction } from '../../core/common/random.ts';
import type { ProfileName } from '../../core/raft/profiles.ts';
import { isOfTabs } from './schedule.ts';

/** The profiles of a sweep. With `shipped`, each seed chooses between the lab's and a room's. */
export const SWEEP_PROFILES = ['shipped', 'lab', 'room'] as const;
export type SweepProfile = (typeof SWEEP_PROFILES)[number];

/**
 * `drawn`: the seed draws the room's shape. `own`: the workload forms a room that suits its faults. Such rooms
 * more often have several voters, and can have four or six browsers.
 */
export const ROOM_CHOICES = ['drawn', 'own'] as const;
export type RoomChoice = (typeof ROOM_CHOICES)[number];

/**
 * Chooses a seed's profile. Whole-tab runs never use `lab`, and register runs never use `room`, because only the lab
 * has registers. The profile is a separate parameter, because reserving a range of seeds for each profile would change
 * the runs of those seeds.
 */
export function profileOf(seed: number, algorithm: string, wanted: SweepProfile): ProfileName {
  if (isOfTabs(algorithm)) return 'room';
  if (algorithm === 'abd') return 'lab';
  if (wanted !== 'shipped') return wanted;
  // Use a random draw, because `seed % n` would correlate with the other features that depend on the seed's remainder.
  return nextFraction(createRandom(seed ^ 0x9f0f)) < 0.6 ? 'room' : 'lab';
}
