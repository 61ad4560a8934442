import type { Setup } from '../../sim/steered/script.ts';
import { SAFETY_RULES } from './safety-rules.ts';
import * as text from './texts/free-play.ts';

/** Names the rule that is off in a run. A link can also bring a mutant that has no switch. Null: all rules are on. */
export function whatIsOff({ mutant }: Setup): string | null {
  if (mutant === null) return null;
  const off = SAFETY_RULES.find((rule) => rule.mutant === mutant);
  return off === undefined ? text.hasMutant(mutant) : text.ruleIsOff(off.rule);
}
