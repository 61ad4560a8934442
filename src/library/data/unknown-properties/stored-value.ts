import { validate } from '../../../tab/api/schemas.ts';
import type { ReadableData } from '../../../tab/data/reads/readable-data.ts';
import { createMark } from '../../../tab/data/writes/tracking-symbols.ts';
import { contains, lengthOf, partsOf, type Container, type Part } from './parts.ts';
import { inputsOf } from './schema-inputs.ts';

type Property = readonly [name: string, value: unknown];

/** A value that a callback has read. */
export interface StoredValue {
  readonly key: string;
  readonly text: string;
  /** The value's objects and arrays, parents first. */
  readonly objects: Map<Part, StoredObject>;
  /** True if the schema changed or omitted stored data other than unknown properties, for example with a fallback. */
  readonly isLossy: boolean;
  /** Whether the callback has overwritten or deleted the key since reading this value. */
  fate: 'kept' | 'overwritten' | 'deleted';
}

export interface StoredObject {
  readonly owner: StoredValue;
  readonly part: Part;
  /** The stored properties that the schema strips. */
  readonly unknown: readonly Property[];
  /** The symbol that identifies this object in spread copies. Null if it has no unknown properties. */
  mark: symbol | null;
  /** How many times the writes contain this object, or a spread copy that carries its `mark`. */
  uses: number;
  /** How many of those uses are under the prefix of another schema. */
  exports: number;
  /** How many written objects are recognized as new versions of this one. */
  rewrites: number;
  /** How many of those versions have its `id` or its content, and so are not replacements. */
  clones: number;
  /** The keys of another schema to which a move has taken its unknown properties. */
  readonly movedTo: string[];
  /** Its uses and clones under the same schema that the callback has read back. */
  readonly heirs: StoredObject[];
  /** If it was read back from a copy, the originals from another schema, which a later write can still move. */
  readonly sources: StoredObject[];
}

/** Finds the data that a schema stripped or changed, by comparing the stored `text` with its output, `parsed`. */
export function storedValueOf<V>(data: ReadableData<V>, key: string, text: string, parsed: V): StoredValue {
  const { codec } = data.deps;
  const raw = codec.decode(text);
  const isComplete = contains(parsed, raw);
  let known = raw;
  try {
    if (!isComplete) known = codec.decode(codec.encode(parsed));
  } catch {
    // The codec cannot encode the schema's output. Allow the read, but treat the value as lossy.
    return { key, text, objects: new Map(), isLossy: true, fate: 'kept' };
  }
  const parts = partsOf(known);
  const inputs = inputsOf(isComplete ? [] : parts, raw, () => validate(data.schemas ?? {}, key, raw));
  const isLossy =
    inputs.size === 0
      ? !contains(known, raw)
      : [...inputs].some(([part, input]) => losesData(part, input, inputs));
  const owner: StoredValue = { key, text, objects: new Map(), isLossy, fate: 'kept' };
  for (const part of parts) {
    const stored = part.isArray ? [] : Object.entries(inputs.get(part) ?? {});
    const unknown = stored.filter(([name]) => !Object.hasOwn(part.value, name));
    const mark = unknown.length === 0 ? null : createMark();
    const counts = { uses: 0, exports: 0, rewrites: 0, clones: 0 };
    owner.objects.set(part, { owner, part, unknown, mark, ...counts, movedTo: [], heirs: [], sources: [] });
  }
  return owner;
}

/** Whether the schema changed or dropped data in this part. Children in `inputs` are checked separately. */
function losesData(part: Part, input: Container, inputs: ReadonlyMap<Part, Container>): boolean {
  if ((lengthOf(input) ?? 0) > (lengthOf(part.value) ?? 0)) return true;
  const kept = new Set<unknown>([...part.children.values()].map((child) => inputs.get(child)));
  if (part.isArray) for (const element of Object.values(part.value)) kept.add(element);
  return Object.entries(input).some(
    ([name, value]) =>
      !kept.has(value) && Object.hasOwn(part.value, name) && !contains(part.value[name], value),
  );
}
