/** Types that 0.8.0 exported. The library no longer uses them, but programs may import them. */

/* oxlint-disable typescript/no-deprecated -- these types use each other */

import type { ActionsProblem } from './type-checks.ts';

/** @deprecated The types no longer check action names. */
export type UnknownAction<T extends string, N> = [T & N] extends [never] ? `There is no action ${T}` : never;

/**
 * Reports an unknown name only if it is one typo away from a name in `N`.
 *
 * @deprecated The types no longer check action names.
 */
export type MisspelledAction<T extends string, N extends string> = [Shortened<T> & Shortened<N>] extends [
  never,
]
  ? never
  : UnknownAction<T, N>;

/**
 * A name, and each string that lacks one of its characters.
 *
 * @deprecated The types no longer check action names.
 */
export type Shortened<
  Rest extends string,
  Start extends string = '',
  Found = Rest,
> = Rest extends `${infer Next}${infer Tail}`
  ? Shortened<Tail, `${Start}${Next}`, Found | `${Start}${Tail}`>
  : Found;

/**
 * `ActionsProblem`, and the names in `G` that are not among the action names `N`.
 *
 * @deprecated Use `ActionsProblem`.
 */
export type OptionsProblem<A, G, N> = string extends N
  ? never
  : ActionsProblem<A, G> | { [Name in keyof G & string]: UnknownAction<Name, N> }[keyof G & string];
