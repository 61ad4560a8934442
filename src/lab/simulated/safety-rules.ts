import { rules } from './texts/safety-rules.ts';

export interface SafetyRule {
  readonly mutant: keyof typeof rules;
  readonly rule: string;
  readonly without: string;
  readonly source: string;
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
