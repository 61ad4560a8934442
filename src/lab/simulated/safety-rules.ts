import { rules } from './texts/safety-rules.ts';

/** The mutants that the Raft paper explains. */
export const SAFETY_RULES = (Object.keys(rules) as (keyof typeof rules)[]).map((mutant) => ({
  mutant,
  ...rules[mutant],
}));
