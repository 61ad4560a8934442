import type { Mutant } from '../common/mutant.ts';
import { COORDINATION_MUTANTS } from '../coordination/mutants.ts';
import { NODE_MUTANTS } from './node-mutants.ts';

/** The mutants that run in a `World`, and can therefore appear in the lab's links. */
export const WORLD_MUTANTS: readonly Mutant[] = [...NODE_MUTANTS, ...COORDINATION_MUTANTS];

export function findWorldMutant(name: string): Mutant | null {
  return WORLD_MUTANTS.find((mutant) => mutant.name === name) ?? null;
}
