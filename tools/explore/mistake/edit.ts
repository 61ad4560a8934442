import { isDeepStrictEqual } from 'node:util';
import { REGISTER_RULES } from '../../../src/core/abd/rules.ts';
import { RULES } from '../../../src/core/raft/rules.ts';
import type { Mutant } from '../../../src/sim/common/mutant.ts';
import { SHIPPED_REGISTER_RULES } from '../shipped/abd.ts';
import { ABD_PARAMETERS, RAFT_PARAMETERS } from '../shipped/parameters.ts';
import { SHIPPED_RULES } from '../shipped/raft.ts';

export type Rule = (this: unknown, ...args: unknown[]) => unknown;

type Outcome = { readonly value: unknown } | { readonly error: unknown };

/** A call in which an edited rule does not return what the shipped one does. */
export interface Difference {
  readonly rule: string;
  readonly parameters: readonly string[];
  readonly args: readonly unknown[];
  readonly edited: Outcome;
  readonly shipped: unknown;
}

/** Receives each difference. If it returns true, the node gets the shipped result. */
export type Corrector = (difference: Difference) => boolean;

/** The rules under test, in a form whose wrong results can be observed and corrected. */
export interface Edit {
  mutantWith(corrects: Corrector): Mutant;
  /** The cluster starts with the shipped rules. */
  readonly skipsSetup?: boolean;
}

/** The shipped version of a rule. */
export interface Reference extends Pick<Difference, 'rule' | 'parameters'> {
  readonly shipped: Rule;
  accepts(result: unknown, shipped: unknown, args: unknown[]): boolean;
}

/** The rules as they are in the working tree, with the mutant's on top. */
export function editOf(mutant: Mutant | null): Edit {
  return {
    mutantWith: (corrects) => ({
      ...(mutant ?? { name: 'edit', breaks: 'any invariant', bug: 'The rules in the working tree.' }),
      rules: (raft) =>
        compareAll({ ...RULES, ...mutant?.rules?.(raft) }, SHIPPED_RULES, RAFT_PARAMETERS, corrects),
      registerRules: compareAll(
        { ...REGISTER_RULES, ...mutant?.registerRules },
        SHIPPED_REGISTER_RULES,
        ABD_PARAMETERS,
        corrects,
      ),
    }),
  };
}

/**
 * Returns a rule that calls both versions. They get the same `this`, so if a rule differs only because it calls an edited
 * one, the difference belongs to that one.
 */
export function compare(edited: Rule, reference: Reference, corrects: Corrector): Rule {
  const { rule, parameters } = reference;
  return function (...args) {
    const expected = outcomeOf(() => reference.shipped.apply(this, args));
    const actual = outcomeOf(() => edited.apply(this, args));
    if ('value' in expected) {
      const shipped = expected.value;
      const isRight = 'value' in actual && reference.accepts(actual.value, shipped, args);
      if (!isRight && corrects({ rule, parameters, args, edited: actual, shipped })) return shipped;
    }
    if ('error' in actual) throw actual.error;
    return actual.value;
  };
}

function compareAll<All extends object>(
  edited: All,
  shipped: All,
  parameters: Record<keyof All, readonly string[]>,
  corrects: Corrector,
): All {
  const rules = { ...edited };
  for (const rule of Object.keys(shipped) as (keyof All & string)[]) {
    const reference = { rule, parameters: parameters[rule], shipped: shipped[rule] as Rule, accepts: isSame };
    Object.assign(rules, { [rule]: compare(edited[rule] as Rule, reference, corrects) });
  }
  return rules;
}

/** A rule that returns a map chooses which one the core changes, so an equal map is not the same result. */
function isSame(result: unknown, shipped: unknown): boolean {
  return shipped instanceof Map ? result === shipped : isDeepStrictEqual(result, shipped);
}

function outcomeOf(call: () => unknown): Outcome {
  try {
    return { value: call() };
  } catch (error) {
    return { error };
  }
}
