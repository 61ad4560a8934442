import type { Setup } from '../../sim/steered/script.ts';
import { rules } from '../texts/simulated.ts';
import * as text from '../texts/simulated.ts';

export interface SafetyRule {
  readonly mutant: keyof typeof rules;
  readonly rule: string;
  readonly without: string;
  readonly source: string;
  /** The steps that lead to a violation in a new free play run. A test performs these sentences. */
  readonly recipe: string;
  /** Describes the mutant's side effects, if it changes more than this rule. */
  readonly also?: string;
}

/** The safety rules from the Raft paper, each with the mutant that disables it. */
export const SAFETY_RULES: readonly SafetyRule[] = (Object.keys(rules) as (keyof typeof rules)[]).map(
  (mutant) => ({
    mutant,
    ...rules[mutant],
  }),
);

/** Describes the run's disabled rule, or returns null. A link can also name a mutant that has no switch in the UI. */
export function whatIsOff({ mutant }: Setup): string | null {
  if (mutant === null) return null;
  const off = SAFETY_RULES.find((rule) => rule.mutant === mutant);
  return off === undefined ? text.hasMutant(mutant) : text.ruleIsOff(off.rule);
}
