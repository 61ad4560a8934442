/** Compile-time checks of actions. Each yields a message if a declaration cannot be true, and `never` otherwise. */

import type { Schema, SchemaValue } from '../../index.ts';

/**
 * A `this` type that rejects a call with the message `Problem`, if there is one. In generic code, where the problem is
 * undecided, the compiler intersects both properties. That gives `any`, so the call is accepted.
 */
export type Unless<Problem> = {
  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- `unknown` would reject generic code
  accepted: any;
  rejected: { problem: Problem };
}[[Problem] extends [never] ? 'accepted' : 'rejected'];

export type UnknownAction<T extends string, N> = [T & N] extends [never] ? `There is no action ${T}` : never;

/**
 * Reports an unknown name only if it is one typo away from a name in `N`. Any other name may exist at run time, because
 * an object's type omits the actions that were spread into it from an `ActionMap`.
 */
export type MisspelledAction<T extends string, N extends string> = [Shortened<T> & Shortened<N>] extends [
  never,
]
  ? never
  : UnknownAction<T, N>;

/** A name, and each string that lacks one of its characters. */
export type Shortened<
  Rest extends string,
  Start extends string = '',
  Found = Rest,
> = Rest extends `${infer Next}${infer Tail}`
  ? Shortened<Tail, `${Start}${Next}`, Found | `${Start}${Tail}`>
  : Found;

/** The kinds of values in `T`. Only kinds are compared, because a schema may be looser or stricter than its parameter. */
export type KindsOf<T> =
  | {
      [Kind in keyof ValueKinds]: [Extract<T, ValueKinds[Kind]> | Extract<ValueKinds[Kind], T>] extends [
        never,
      ]
        ? never
        : Kind;
    }[keyof ValueKinds]
  | (T extends ValueKinds[keyof ValueKinds] ? never : 'object');

export interface ValueKinds {
  string: string;
  number: number;
  bigint: bigint;
  boolean: boolean;
  date: Date;
  array: readonly unknown[];
  nothing: null | undefined;
}

/** Checks the parameter type `P` against its schema, or against JSON if it has none. */
export type ParameterProblem<P, Given> = Given extends Schema
  ? [KindsOf<P> & KindsOf<SchemaValue<{ given: Given }, 'given'>>] extends [never]
    ? 'a schema in args contradicts its parameter'
    : never
  : [KindsOf<P>] extends ['date']
    ? 'a Date arrives as a string, unless a schema in args converts it'
    : never;

/** Checks the required parameters `P` against the schemas `L`. A list of unknown length is not checked. */
export type ListProblem<P, L> = P extends readonly [infer First, ...infer Rest]
  ? [First] extends [never]
    ? never
    : [L] extends [readonly [infer Given, ...infer Others]]
      ? ParameterProblem<First, Given> | ListProblem<Rest, Others>
      : [L] extends [readonly []]
        ? ParameterProblem<First, undefined> | ListProblem<Rest, []>
        : never
  : never;

/** Checks the actions `A` against the `args` option `G`. */
export type ActionsProblem<A, G> = {
  [N in keyof A & string]: A[N] extends (tx: never, ...args: infer P) => unknown
    ? `${N}: ${ListProblem<P, N extends keyof G ? G[N] : []>}`
    : never;
}[keyof A & string];

/** `N` is `string` if the action names are unknown, or if explicit type arguments have prevented inferring `G`. */
export type OptionsProblem<A, G, N> = string extends N
  ? never
  : ActionsProblem<A, G> | { [Name in keyof G & string]: UnknownAction<Name, N> }[keyof G & string];
