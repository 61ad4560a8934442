import { rules } from './texts/safety-rules.ts';

export interface SafetyRule {
  readonly mutant: keyof typeof rules;
  readonly rule: string;
  readonly without: string;
  readonly source: string;
  /** Absent: the mutant changes nothing but the rule. */
  readonly also?: string;
}

/** The mutants that the Raft paper explains. */
export const SAFETY_RULES: readonly SafetyRule[] = (Object.keys(rules) as (keyof typeof rules)[]).map(
  (mutant) => ({
    mutant,
    ...rules[mutant],
  }),
);
