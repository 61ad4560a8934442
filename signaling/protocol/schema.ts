/**
 * Schemas for the messages that tabs and signaling servers exchange. The functions have the names, the results and the
 * messages of valibot's, and a test compares the two. Valibot collects every issue with its context, which made it 2 KB of
 * each app. These stop at the first issue.
 */

/** Why a value does not fit. `path` leads from the whole value to the part. */
class Issue {
  constructor(
    readonly message: string,
    readonly path: readonly (string | number)[] = [],
  ) {}

  under(key: string | number): Issue {
    return new Issue(this.message, [key, ...this.path]);
  }
}

/** A step of a `pipe`: a further check, or a conversion. */
type Step<In, Out = In> = (value: In) => Out | Issue;

export interface Parser<T = unknown> {
  readonly expects: string;
  readonly run: Step<unknown, T>;
  /** As a field of an object: it may be missing. It then gets `fallback`, if there is one. */
  readonly isOptional?: boolean;
  readonly fallback?: unknown;
}

type OptionalParser<T> = Parser<T> & { readonly isOptional: true };

export type InferOutput<S> = S extends Parser<infer T> ? T : never;

type Entries = Readonly<Record<string, Parser>>;
type OptionalKeys<E> = { [K in keyof E]: E[K] extends { isOptional: true } ? K : never }[keyof E];
type Flat<T> = { [K in keyof T]: T[K] } & {};
type ObjectOf<E> = Flat<
  { -readonly [K in Exclude<keyof E, OptionalKeys<E>>]: InferOutput<E[K]> } & {
    -readonly [K in OptionalKeys<E>]?: InferOutput<E[K]>;
  }
>;
type ObjectParser<E> = Parser<ObjectOf<E>> & { readonly entries: E };
type Literal<T> = Parser<T> & { readonly literal: T };

// Parsing

export type Result<T> = { success: true; output: T } | { success: false; reason: string };

export function safeParse<T>(schema: Parser<T>, input: unknown): Result<T> {
  const output = schema.run(input);
  if (!(output instanceof Issue)) return { success: true, output };
  const { path, message } = output;
  return { success: false, reason: path.length === 0 ? message : `${path.join('.')}: ${message}` };
}

export function parse<T>(schema: Parser<T>, input: unknown): T {
  const output = schema.run(input);
  if (output instanceof Issue) throw new Error(output.message);
  return output;
}

export function is<T>(schema: Parser<T>, input: unknown): input is T {
  return !(schema.run(input) instanceof Issue);
}

// Single values

export function custom<T>(fits: (input: unknown) => boolean, message: string): Parser<T> {
  return { expects: 'unknown', run: (input) => (fits(input) ? (input as T) : new Issue(message)) };
}

export function unknown(): Parser {
  return typed('unknown', () => true);
}

export function string(): Parser<string> {
  return typed('string', (input) => typeof input === 'string');
}

export function number(): Parser<number> {
  return typed('number', (input) => typeof input === 'number' && !Number.isNaN(input));
}

export function boolean(): Parser<boolean> {
  return typed('boolean', (input) => typeof input === 'boolean');
}

export function literal<const T extends string | number>(value: T): Literal<T> {
  return { ...picklist([value]), literal: value };
}

export function picklist<const T>(options: readonly T[]): Parser<T> {
  return typed(anyOf(options.map(describe)), (input) => options.includes(input as T));
}

// Missing values

/** The field may be missing, but not `undefined`. */
export function exactOptional<T>(schema: Parser<T>): OptionalParser<T> {
  return { ...schema, isOptional: true };
}

export function optional<T>(schema: Parser<T>): OptionalParser<T | undefined>;
export function optional<T>(schema: Parser<T>, fallback: T): Parser<T>;
export function optional<T>(schema: Parser<T>, fallback?: T): Parser<T | undefined> {
  const run = (input: unknown): T | undefined | Issue => (input === undefined ? fallback : schema.run(input));
  return { ...schema, isOptional: true, fallback, run };
}

export function nullable<T>(schema: Parser<T>): Parser<T | null> {
  return { ...schema, run: (input) => (input === null ? null : schema.run(input)) };
}

export function nullish<T>(schema: Parser<T>, fallback: null): Parser<T | null> {
  return optional(nullable(schema), fallback);
}

// Lists and objects

export function array<T>(item: Parser<T>): Parser<T[]> {
  return pipe(anyArray(), (input) => parseItems(input, input.length, () => item) as T[] | Issue);
}

/** Drops further items. */
export function tuple<const S extends readonly Parser[]>(
  items: S,
): Parser<{ -readonly [I in keyof S]: InferOutput<S[I]> }> {
  return pipe(
    anyArray(),
    (input) => parseItems(input, items.length, (at) => items[at] ?? unknown()) as never,
  );
}

/** Drops further fields, so that a later release can add some. */
export function object<E extends Entries>(entries: E): ObjectParser<E> {
  const fields = Object.entries(entries);
  const parseFields = (input: Fields): ObjectOf<E> | Issue => {
    const output: Fields = {};
    for (const [key, { run, isOptional, fallback }] of fields) {
      if (key in input) {
        const value = run(input[key]);
        if (value instanceof Issue) return value.under(key);
        output[key] = value;
      } else if (fallback !== undefined) output[key] = fallback;
      else if (isOptional !== true) return invalid('key', describe(key), undefined).under(key);
    }
    return output as ObjectOf<E>;
  };
  return { ...pipe(anyObject(), parseFields), entries };
}

/** Rejects further fields. */
export function strictObject<E extends Entries>(entries: E): Parser<ObjectOf<E>> {
  const { run } = object(entries);
  return pipe(anyObject(), (input) => {
    const output = run(input);
    const further = Object.keys(input).find((key) => !Object.hasOwn(entries, key));
    if (output instanceof Issue || further === undefined) return output;
    return invalid('key', 'never', further).under(further);
  });
}

/** An object with any fields. Drops those through which a copy could reach a prototype. */
export function looseRecord(): Parser<Fields> {
  const isSafe = ([key]: [string, unknown]): boolean =>
    !['__proto__', 'prototype', 'constructor'].includes(key);
  return pipe(anyObject(), (input) => Object.fromEntries(Object.entries(input).filter(isSafe)));
}

// Alternatives

/** The first option that fits gives the result. */
export function union<S extends Parser>(options: readonly S[]): Parser<InferOutput<S>> {
  const expects = anyOf(options.map((option) => option.expects));
  const run = (input: unknown): InferOutput<S> | Issue => {
    for (const option of options) {
      const output = option.run(input);
      if (!(output instanceof Issue)) return output as InferOutput<S>;
    }
    return invalid('type', expects, input);
  };
  return { expects, run };
}

/** Objects that differ in the literal of their field `key`. */
export function variant<K extends string, S extends Parser & { entries: Record<K, Literal<string>> }>(
  key: K,
  options: readonly S[],
): Parser<InferOutput<S>> & { readonly options: readonly S[] } {
  const expects = anyOf(options.map(({ entries }) => entries[key].expects));
  const parseOption = (input: Fields): InferOutput<S> | Issue => {
    const option = options.find(({ entries }) => entries[key].literal === input[key]);
    if (option === undefined) return invalid('type', expects, input[key]).under(key);
    return option.run(input) as InferOutput<S> | Issue;
  };
  return { ...pipe(anyObject(), parseOption), options };
}

// Pipes

export function pipe<A, B>(schema: Parser<A>, first: Step<A, B>): Parser<B>;
export function pipe<A, B, C>(schema: Parser<A>, first: Step<A, B>, second: Step<B, C>): Parser<C>;
export function pipe(schema: Parser, ...steps: Step<unknown>[]): Parser {
  const run = (input: unknown): unknown =>
    steps.reduce((value, step) => (value instanceof Issue ? value : step(value)), schema.run(input));
  return { expects: schema.expects, run };
}

export function maxLength<T extends { length: number }>(max: number, message?: string): Step<T> {
  return (value) => (value.length <= max ? value : invalid('length', `<=${max}`, value.length, message));
}

export function minValue(min: number): Step<number> {
  return (value) => (value >= min ? value : invalid('value', `>=${min}`, value));
}

export function safeInteger(): Step<number> {
  return (value) =>
    Number.isSafeInteger(value) ? value : new Issue(`Invalid safe integer: Received ${value}`);
}

export function regex(pattern: RegExp, message?: string): Step<string> {
  return (value) => (pattern.test(value) ? value : invalid('format', String(pattern), value, message));
}

export function transform<In, Out>(convert: (value: In) => Out): Step<In, Out> {
  return convert;
}

export function readonly<T>(): Step<T, Readonly<T>> {
  return (value) => value;
}

// Helpers

type Fields = Record<string, unknown>;

function typed<T>(expects: string, fits: (input: unknown) => boolean): Parser<T> {
  return { expects, run: (input) => (fits(input) ? (input as T) : invalid('type', expects, input)) };
}

function anyArray(): Parser<unknown[]> {
  return typed('Array', Array.isArray);
}

function anyObject(): Parser<Fields> {
  return typed('Object', (input) => typeof input === 'object' && input !== null);
}

function parseItems(input: unknown[], count: number, schemaAt: (at: number) => Parser): unknown[] | Issue {
  const output = [];
  for (let at = 0; at < count; at += 1) {
    const item = schemaAt(at).run(input[at]);
    if (item instanceof Issue) return item.under(at);
    output.push(item);
  }
  return output;
}

function invalid(what: string, expected: string, received: unknown, message?: string): Issue {
  return new Issue(message ?? `Invalid ${what}: Expected ${expected} but received ${describe(received)}`);
}

/** Never converts an object to a string, because its sender may have replaced `toString`. */
function describe(value: unknown): string {
  if (typeof value === 'string') return `"${value}"`;
  if (typeof value !== 'object' || value === null) return String(value);
  return Array.isArray(value) ? 'Array' : 'Object';
}

function anyOf(names: readonly string[]): string {
  const distinct = [...new Set(names)];
  return distinct.length === 1 ? distinct.join() : `(${distinct.join(' | ')})`;
}
