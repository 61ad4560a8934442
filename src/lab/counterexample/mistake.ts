import type { RecordedMistake } from './recording.ts';
import * as text from '../texts/counterexample.ts';

/** Describes the call and both of its results, for the page and for the terminal. */
export function describeMistake(mistake: RecordedMistake): [call: string, results: string] {
  const { step, member, rule, edited, shipped } = mistake;
  const call = `${rule}(${mistake.arguments.map(({ name, value }) => `${name} = ${value}`).join(', ')})`;
  const results = mistake.throws ? text.ruleThrows(edited, shipped) : text.ruleReturns(edited, shipped);
  if (member === null) return [text.mistakeAfterCrash(step, call), results];
  return [step === 0 ? text.mistakeAtStart(member, call) : text.mistakeInStep(step, member, call), results];
}
