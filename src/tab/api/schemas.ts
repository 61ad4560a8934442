import type { Codec, Json } from './codec.ts';

/** The part of Standard Schema (https://standardschema.dev) that tabraft uses. Schemas of zod and valibot fit it. */
export interface Schema<T = unknown> {
  readonly '~standard': {
    readonly validate: (value: unknown) => SchemaResult<T> | Promise<SchemaResult<T>>;
  };
}

export type SchemaResult<T> =
  | { readonly value: T; readonly issues?: undefined }
  | {
      readonly issues: readonly {
        readonly message: string;
        readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
      }[];
    };

/** Maps key prefixes to schemas. If several prefixes match a key, the longest one applies. */
export type Schemas = Readonly<Record<string, Schema>>;

/** The schemas of a cluster that has none. */
// oxlint-disable-next-line typescript/no-generated-empty-object-type -- only its keys are used
export type NoSchemas = Readonly<Record<never, Schema>>;

/** The union of the output types of the schemas that `S` defines for the prefixes in `P`. */
export type SchemaValue<S extends Schemas, P extends keyof S> = P extends unknown
  ? Extract<Awaited<ReturnType<S[P]['~standard']['validate']>>, { readonly value: unknown }>['value']
  : never;

/** The members of `P` that are prefixes of `K`. */
export type PrefixesOf<K extends string, P> = P extends string
  ? K extends `${P}${string}`
    ? P
    : never
  : never;

/** The prefixes in `P` that are not a prefix of another one. */
export type LongestPrefix<P extends string, All extends string = P> = P extends unknown
  ? [Extract<Exclude<All, P>, `${P}${string}`>] extends [never]
    ? P
    : never
  : never;

/**
 * A key that starts with `P`. The prefix is recorded in an optional property that exists only at compile time, and is
 * used to infer the key's value type. A template literal type would reject working code, such as looking up a plain
 * string in a `Map` of these keys.
 */
export type KeyUnder<P extends string> = string & Partial<Readonly<Record<`prefix:${P}`, never>>>;

/** Extracts `P` from `KeyUnder<P>`. The result is `never` for any other key type. */
export type MarkedPrefix<K, Name = K extends unknown ? keyof K : never> = Name extends `prefix:${infer P}`
  ? P
  : never;

/** The type of the keys under `P`. It is a plain string unless a schema covers them. */
export type EntryKey<S extends Schemas, P extends string> = [keyof S] extends [never]
  ? string
  : // Without the arrays, the compiler infers `P` from the next line's `string`. Assigning a result to a typed variable
    // would then widen `{ prefix: 'a/' }` to any string.
    string[] extends (P | keyof S)[]
    ? string
    : [PrefixesOf<P, keyof S>] extends [never]
      ? string
      : KeyUnder<P>;

/** The type of the value of the key `K`: the type of its schema, or else `V`. */
export type ValueAt<V, S extends Schemas, K extends string> = [keyof S] extends [never]
  ? V
  : string extends K
    ? [MarkedPrefix<K>] extends [never]
      ? V | SchemaValue<S, keyof S>
      : ValueAt<V, S, MarkedPrefix<K>> | SchemaValue<S, Extract<keyof S, `${MarkedPrefix<K>}${string}`>>
    : K extends unknown
      ? [PrefixesOf<K, keyof S>] extends [never]
        ? V
        : SchemaValue<S, LongestPrefix<PrefixesOf<K, keyof S>> & keyof S>
      : never;

/** The types of the values of all keys that start with `P`. */
export type ValueUnder<V, S extends Schemas, P extends string> = [keyof S] extends [never]
  ? V
  : ValueAt<V, S, P> | SchemaValue<S, Extract<keyof S, `${P}${string}`>>;

/**
 * The types that may be written as a `V`. If `V` is `Json`, any object is allowed, because TypeScript does not consider
 * interfaces assignable to `Json`. The codec checks such objects at run time.
 */
export type Writable<V> = V | (Json extends V ? object : never);

/** The value that a reader gets for a stored string. Throws if the codec or the key's schema rejects it. */
export function readValue<V>(key: string, text: string, codec: Codec<V>, schemas: Schemas | undefined): V {
  const value = codec.decode(text);
  return schemas === undefined ? value : validate(schemas, key, value);
}

/** The prefix whose schema applies to the key, if any. */
export function prefixOf(schemas: Schemas | undefined, key: string): string | undefined {
  return Object.keys(schemas ?? {})
    .filter((each) => key.startsWith(each))
    .sort((a, b) => b.length - a.length)[0];
}

/** Returns the value as its schema parses it. Throws a `TypeError` with the first issue. */
export function validate<V>(schemas: Schemas, key: string, value: V): V {
  const prefix = prefixOf(schemas, key);
  const schema = prefix === undefined ? undefined : schemas[prefix];
  if (schema === undefined) return value;
  const result = validateNow(schema, value);
  // The message names two causes, because Zod also returns a promise if a synchronous check throws.
  if (result === null)
    throw new TypeError(
      `the schema of "${prefix}" returned a promise: either a refinement or transform threw an exception, or the schema has an asynchronous step, which is not supported`,
    );
  if (!result.issues) return result.value as V;
  const { message = 'the schema rejects it', path = [] } = result.issues[0] ?? {};
  const steps = path.map((step) => `.${String(typeof step === 'object' ? step.key : step)}`);
  throw new TypeError(`value${steps.join('')}: ${message}`);
}

const TOO_DEEP = { issues: [{ message: 'it is nested too deeply for its schema, or contains itself' }] };

/** Reports a recursive schema's stack overflow as a validation issue. Rethrows any other error. */
export function overflowAsIssue(error: unknown): SchemaResult<never> {
  if (isOverflow(error)) return TOO_DEEP;
  throw error;
}

/** Runs a schema. Returns null if it is asynchronous, because waiting would let later calls overtake this one. */
export function validateNow(schema: Schema, value: unknown): SchemaResult<unknown> | null {
  try {
    const result = schema['~standard'].validate(value);
    if (!('then' in result)) return result;
    result.catch(() => undefined); // The caller reports the promise itself.
  } catch (error) {
    return overflowAsIssue(error);
  }
  // Zod hides any exception in a promise, but its own method throws it.
  try {
    (schema as { safeParse?(value: unknown): unknown }).safeParse?.(value);
  } catch (error) {
    if (isOverflow(error)) return TOO_DEEP;
  }
  return null;
}

/** Engines have no common class for this error. Firefox says "too much recursion". */
function isOverflow(error: unknown): boolean {
  return error instanceof Error && /^Maximum call stack size|^too much recursion/.test(error.message);
}
