import type { Mutant } from '../common/mutant.ts';
import type { SimAlgorithm } from '../common/schedule.ts';
import type { SweepProfile } from '../common/seed-profiles.ts';
import { ADVICE_MUTANTS } from '../scenarios/advice/mutants.ts';
import { COPY_MUTANTS } from '../scenarios/copies/mutants.ts';
import { DAY_MUTANTS } from '../scenarios/days/mutants.ts';
import { GUEST_MUTANTS } from '../scenarios/guests/mutants.ts';
import { IDLE_MUTANTS } from '../scenarios/rest/mutants.ts';
import { TAB_MUTANTS } from '../scenarios/tabs/mutants.ts';
import { UPLINK_MUTANTS } from '../scenarios/uplink/mutants.ts';
import { WAIT_MUTANTS } from '../scenarios/waits/mutants.ts';
import { WORLD_MUTANTS } from './world-mutants.ts';

export const MUTANTS: readonly Mutant[] = [
  ...WORLD_MUTANTS,
  ...TAB_MUTANTS,
  ...DAY_MUTANTS,
  ...GUEST_MUTANTS,
  ...WAIT_MUTANTS,
  ...COPY_MUTANTS,
  ...ADVICE_MUTANTS,
  ...IDLE_MUTANTS,
  ...UPLINK_MUTANTS,
];

/** The mutants that seeds must catch. */
export const SWEPT_MUTANTS = MUTANTS.filter(({ needsExplorer }) => needsExplorer !== true);

/** The algorithm whose runs can reveal the bug. */
export function algorithmOfMutant(mutant: Mutant): SimAlgorithm {
  const { registerRules, storedRegisters, lockRules, assembled } = mutant;
  if (mutant.patchTabs !== undefined) return mutant.runs ?? 'tabs';
  if (lockRules !== undefined || assembled !== undefined) return 'coordination';
  return registerRules === undefined && storedRegisters === undefined ? 'raft' : 'abd';
}

export function profileOfMutant(mutant: Mutant): SweepProfile {
  return mutant.profile ?? 'shipped';
}

export function findMutant(name: string): Mutant | null {
  return MUTANTS.find((mutant) => mutant.name === name) ?? null;
}
