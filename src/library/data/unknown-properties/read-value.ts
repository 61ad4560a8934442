import { prefixOf, validate } from '../../../tab/api/schemas.ts';
import type { ReadableData } from '../../../tab/data/reads/readable-data.ts';
import { createMark } from '../../../tab/data/writes/tracking-symbols.ts';
import { isMarked, type ReadValue, type WrittenObject } from './history.ts';
import { childOf, contains, lengthOf, partsOf, type Container, type Part } from './parts.ts';
import type { Arrivals } from './read-backs.ts';
import { inputsOf } from './schema-inputs.ts';

/**
 * Finds the data that a schema stripped or changed, by comparing the stored `text` with its output, `parsed`. `arrivals`
 * is empty unless the callback has read its own write.
 */
export function readValueOf<V>(
  data: ReadableData<V>,
  source: Pick<ReadValue, 'key' | 'write' | 'isLate'>,
  text: string,
  parsed: V,
  arrivals: Arrivals,
): ReadValue {
  const { key, write } = source;
  const { codec } = data.deps;
  const prefix = prefixOf(data.schemas, key);
  const raw = write === undefined ? codec.decode(text) : write.root;
  const isComplete = contains(parsed, raw);
  let known = raw;
  try {
    if (!isComplete) known = codec.decode(codec.encode(parsed));
  } catch {
    // The codec cannot encode the schema's output. Allow the read, but treat the value as lossy.
    return { ...source, prefix, objects: new Map(), isLossy: true, fate: 'kept' };
  }
  const parts = partsOf(known);
  const inputs = inputsOf(isComplete ? [] : parts, raw, () => validate(data.schemas ?? {}, key, raw));
  const isLossy =
    inputs.size === 0
      ? !contains(known, raw)
      : [...inputs].some(([part, input]) => losesData(part, input, inputs));
  const owner: ReadValue = { ...source, prefix, objects: new Map(), isLossy, fate: 'kept' };
  const writtenByValue = new Map(write?.objects.map((object) => [object.part.value, object]));
  const outputs = new Map<Part, unknown>();
  for (const part of parts) {
    const output = part.parent === undefined ? parsed : childOf(outputs.get(part.parent), part.name);
    outputs.set(part, output);
    const stored = part.isArray ? [] : Object.entries(inputs.get(part) ?? {});
    const unknown = new Map(stored.filter(([name]) => !Object.hasOwn(part.value, name)));
    const written = writtenByValue.get(inputs.get(part) ?? part.value);
    const mark = unknown.size > 0 || (written !== undefined && mayHaveUnknown(written)) ? createMark() : null;
    const arrived = arrivals.get(written) ?? new Map<string, never>();
    const shown = new Set([...arrived.keys()].filter((name) => childOf(output, name) !== undefined));
    owner.objects.set(part, { owner, part, unknown, arrived, shown, mark, written });
  }
  return owner;
}

function mayHaveUnknown({ origins, replaced, isRewrite }: WrittenObject): boolean {
  return origins.some(isMarked) || (isRewrite && replaced?.mark !== null);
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
