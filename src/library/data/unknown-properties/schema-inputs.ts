/**
 * Matches the objects in a schema's output to those in its input. Identity is not enough, because a schema copies
 * objects and may also sort, filter or change them.
 */

import {
  agrees,
  childOf,
  contains,
  groupBy,
  idOf,
  isContainer,
  isEqual,
  lengthOf,
  onlyOne,
  type Container,
  type Part,
} from './parts.ts';

/** The maximum number of `keepsOrder` checks, each of which parses the whole value. */
const MAX_PROBES = 32;
/** Limits the matching of array elements by content, which takes quadratic time. */
const MAX_COMPARISONS = 250_000;

/**
 * Maps each part of a schema's output to the object in `input` that it came from. Untraceable parts are omitted.
 * `parseAgain` runs the schema on `input`.
 */
export function inputsOf(
  parts: readonly Part[],
  input: unknown,
  parseAgain: () => unknown,
): Map<Part, Container> {
  const inputs = new Map<Part, Container>();
  let probes = 0;
  function pair(part: Part | undefined, source: unknown): void {
    if (isContainer(source) && part?.isArray === Array.isArray(source)) inputs.set(part, source);
  }
  function isInOrder(part: Part, source: unknown[]): boolean {
    if (source.length !== lengthOf(part.value)) return false;
    if (source.length === 1 || agrees(source, part.value)) return true;
    probes += 1;
    return probes <= MAX_PROBES && keepsOrder(part, source, parseAgain);
  }
  pair(parts[0], input);
  for (const part of parts) {
    const source = inputs.get(part);
    if (source === undefined || part.children.size === 0) continue;
    if (Array.isArray(source) && !isInOrder(part, source)) {
      for (const [child, element] of traceElements(part, source)) pair(child, element);
    } else {
      for (const [name, child] of part.children)
        if (part.isArray || !isFromSibling(child, source)) pair(child, childOf(source, name));
    }
  }
  return inputs;
}

/** Whether the schema preserves an array's order. If so, parsing the reversed input yields the reversed output. */
function keepsOrder(part: Part, source: unknown[], parseAgain: () => unknown): boolean {
  if (Object.isFrozen(source)) return false;
  const path: string[] = [];
  for (let step = part; step.parent !== undefined; step = step.parent) path.push(step.name);
  source.reverse();
  try {
    return contains(path.reduceRight(childOf, parseAgain()), Object.values(part.value).reverse());
  } catch {
    return false; // The schema rejected the reversed array, as a tuple schema may.
  } finally {
    source.reverse();
  }
}

/** Whether a transform has moved the object here from another property. */
function isFromSibling({ name, value, parent }: Part, source: Container): boolean {
  if (agrees(childOf(source, name), value)) return false;
  return Object.entries(source).some(
    ([other, sibling]) => contains(sibling, value) && !contains(childOf(parent?.value, other), value),
  );
}

/**
 * Matches the elements of a sorted or filtered array to those in `source`, first by `id` and then by content. If the
 * arrays have the same length and one element remains in each, those two are matched.
 */
function traceElements(array: Part, source: readonly unknown[]): Map<Part, unknown> {
  const traced = new Map<Part, unknown>();
  const untraced = new Set(array.children.values());
  const unused = new Set(source.filter(isContainer));
  function pair(part: Part | undefined, element: Container | undefined): void {
    if (part === undefined || element === undefined) return;
    traced.set(part, element);
    untraced.delete(part);
    unused.delete(element);
  }
  const byId = groupBy(unused, idOf);
  for (const [id, parts] of groupBy(untraced, (part) => part.id))
    if (id !== undefined) pair(onlyOne(parts), onlyOne(byId.get(id)));
  if (untraced.size * unused.size > MAX_COMPARISONS) return traced;
  for (const { value } of untraced) {
    const equals = [...untraced].filter((other) => isEqual(other.value, value));
    const elements = [...unused].filter((element) => agrees(element, value));
    // Pair equal elements in order, because a stable sort does not reorder them.
    if (equals.length === elements.length) equals.forEach((part, at) => pair(part, elements[at]));
  }
  if (source.length === lengthOf(array.value)) pair(onlyOne([...untraced]), onlyOne([...unused]));
  return traced;
}
