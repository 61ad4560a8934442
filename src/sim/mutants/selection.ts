import type { Mutant } from '../common/mutant.ts';
import type { SweepProfile } from '../common/seed-profiles.ts';

/** The mutants that seeds must catch. */
export function sweptMutants(mutants: readonly Mutant[]): Mutant[] {
  return mutants.filter(({ needsExplorer }) => needsExplorer !== true);
}

/** The algorithm whose runs can reveal the bug. */
export function algorithmOfMutant(mutant: Mutant): string {
  const { registerRules, storedRegisters, lockRules, assembled } = mutant;
  if (mutant.patchTabs !== undefined) return mutant.runs ?? 'tabs';
  if (lockRules !== undefined || assembled !== undefined) return 'coordination';
  return registerRules === undefined && storedRegisters === undefined ? 'raft' : 'abd';
}

export function profileOfMutant(mutant: Mutant): SweepProfile {
  return mutant.profile ?? 'shipped';
}
