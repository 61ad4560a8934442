import type { Mutant } from '../../src/sim/common/mutant.ts';
import { ADVICE_MUTANTS } from './scenarios/advice/mutants.ts';
import { COPY_MUTANTS } from './scenarios/copies/mutants.ts';
import { DAY_MUTANTS } from './scenarios/days/mutants.ts';
import { GUEST_MUTANTS } from './scenarios/guests/mutants.ts';
import { IDLE_MUTANTS } from './scenarios/rest/mutants.ts';
import { TAB_MUTANTS } from './scenarios/tabs/mutants.ts';
import { UPLINK_MUTANTS } from './scenarios/uplink/mutants.ts';
import { WAIT_MUTANTS } from './scenarios/waits/mutants.ts';
import { WORLD_MUTANTS } from '../../src/sim/mutants/world-mutants.ts';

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

export function findMutant(name: string): Mutant | null {
  return MUTANTS.find((mutant) => mutant.name === name) ?? null;
}
