import type { Setup } from '../../sim/steered/script.ts';
import { SAFETY_RULES } from './safety-rules.ts';
import * as text from './texts/free-play.ts';

/** Describes the run's disabled rule, or returns null. A link can also name a mutant that has no switch in the UI. */
export function whatIsOff({ mutant }: Setup): string | null {
  if (mutant === null) return null;
  const off = SAFETY_RULES.find((rule) => rule.mutant === mutant);
  return off === undefined ? text.hasMutant(mutant) : text.ruleIsOff(off.rule);
}
