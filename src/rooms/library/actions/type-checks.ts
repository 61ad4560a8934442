/** Compile-time checks of actions. Each yields a message if a declaration cannot be true, and `never` otherwise. */

import type { Schema, SchemaValue } from '../index.ts';
import type { SchemaInput } from './types.ts';

/**
 * A `this` type that rejects a call with the message `Problem`, if there is one. In generic code, where the problem is
 * undecided, the compiler intersects both properties. That gives `any`, so the call is accepted.
 */
export type Unless<Problem> = {
  // oxlint-disable-next-line typescript/no-explicit-any -- `unknown` would reject generic code
  accepted: any;
  rejected: { problem: Problem };
}[[Problem] extends [never] ? 'accepted' : 'rejected'];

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

/** All objects are one kind, because an array or a date can implement an interface. */
export interface ValueKinds {
  string: string;
  number: number;
  bigint: bigint;
  boolean: boolean;
  nothing: null | undefined;
}

/** What a schema receives if the caller passes a `T`. */
export type AsJson<T> = T extends { toJSON(): infer J } ? J : T;

/** A schema contradicts the parameter type `P` if it neither accepts nor returns any value of that type. */
export type ParameterProblem<P, Given> = Given extends Schema
  ? [
      | (KindsOf<AsJson<P>> & KindsOf<SchemaInput<Given>>)
      | (KindsOf<P> & KindsOf<SchemaValue<{ given: Given }, 'given'>>),
    ] extends [never]
    ? 'a schema in args contradicts its parameter'
    : never
  : never;

/** Checks the required parameters `P` against the schemas `L`. A list of unknown length is not checked. */
export type ListProblem<P, L> = P extends readonly [infer First, ...infer Rest]
  ? [First] extends [never]
    ? never
    : [L] extends [readonly [infer Given, ...infer Others]]
      ? ParameterProblem<First, Given> | ListProblem<Rest, Others>
      : never
  : never;

/** Checks the actions `A` against the `args` option `G`. */
export type ActionsProblem<A, G> = {
  [N in keyof A & keyof G & string]: A[N] extends (tx: never, ...args: infer P) => unknown
    ? `${N}: ${ListProblem<P, G[N]>}`
    : never;
}[keyof A & keyof G & string];
