import { JSON_CODEC, type Codec } from './codec.ts';

/** A part of a stored value that the schema's output lacks. Writing that output back would erase it. */
export interface ParseLoss {
  /** `dropped`: the output lacks a property. `replaced`: it has another value there, or a shorter array. */
  readonly kind: 'dropped' | 'replaced';
  /** The property's name. For an array's element, this is the name of the array. */
  readonly name: string;
  /** Where the value has it, such as `value.rows.0.due`. */
  readonly path: string;
}

/** Encodes a schema's output. Returns null if the codec cannot. */
export function encodeOutput<V>(output: V, codec: Codec<V>): string | null {
  try {
    // Members check every value that they read, and the JSON codec's own checks would triple that cost.
    const text: unknown = codec === JSON_CODEC ? JSON.stringify(output) : codec.encode(output);
    return typeof text === 'string' ? text : null;
  } catch {
    return null;
  }
}

/**
 * Compares the stored `text` with `output`, the value that its schema returned. A schema may add properties, and
 * removes one on purpose by returning it as `undefined`.
 *
 * Standard Schema cannot list a schema's properties or fallbacks, so only its output shows what it does not know.
 */
export function findLoss<V>(
  text: string,
  output: V,
  codec: Codec<V>,
  encoded = encodeOutput(output, codec),
): ParseLoss | null {
  if (encoded === text) return null;
  const outputs: unknown[] = [output];
  try {
    // The output may contain an instance that encodes to the stored value.
    if (encoded !== null) outputs.push(codec.decode(encoded));
  } catch {
    // An output that cannot be read back is compared as it is.
  }
  // Decode again, because a schema may change its input in place.
  return firstLoss(codec.decode(text), outputs);
}

/** Finds a part that none of `outputs` has. Recursion would overflow the stack for a deeply nested value. */
function firstLoss(stored: unknown, outputs: readonly unknown[]): ParseLoss | null {
  const places = [{ input: stored, outputs, name: 'value', path: 'value' }];
  const visited = new Set<unknown>();
  for (const { input, outputs: candidates, ...place } of places) {
    const matches = candidates.filter((candidate) => isAlike(input, candidate));
    if (matches.length === 0) return { kind: 'replaced', ...place };
    // A custom codec may decode a cycle.
    if (!isObject(input) || visited.has(input)) continue;
    visited.add(input);
    const parents = matches.map(propertiesOf);
    const properties = propertiesOf(input);
    const isList = Array.isArray(properties);
    for (const [name, child] of Object.entries(properties)) {
      const children = parents.filter((each) => Object.hasOwn(each, name)).map((each) => each[name]);
      const property = { name: isList ? place.name : name, path: `${place.path}.${name}` };
      if (children.length === 0)
        return isList ? { kind: 'replaced', ...place } : { kind: 'dropped', ...property };
      // In an array, `undefined` removes nothing, and JSON would store it as null.
      if (isList || !children.includes(undefined))
        places.push({ input: child, outputs: children, ...property });
    }
  }
  return null;
}

/** Whether two values are equal, apart from the content that `propertiesOf` lists. */
function isAlike(one: unknown, other: unknown): boolean {
  return isObject(one) && isObject(other) ? outlineOf(one) === outlineOf(other) : Object.is(one, other);
}

/** A custom codec may decode types whose content is not in properties, such as a date, a URL or bytes. */
function outlineOf(value: object): string {
  const tag = Object.prototype.toString.call(value);
  if (value instanceof Date) return `${tag}${value.getTime()}`;
  const hasProperties = Array.isArray(value) || tag === '[object Object]';
  // oxlint-disable-next-line typescript/no-base-to-string -- the default text is as good as the tag
  return hasProperties ? tag : `${tag}${String(value)}`;
}

/** A custom codec may decode maps and sets, whose elements a schema can change too. */
function propertiesOf(value: unknown): Readonly<Record<string, unknown>> {
  if (ArrayBuffer.isView(value)) return {};
  const isCollection = value instanceof Map || value instanceof Set;
  return (isCollection ? [...value] : value) as Record<string, unknown>;
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}
