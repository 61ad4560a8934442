import type { ReadableData } from '../../../tab/data/reads/readable-data.ts';
import type { Property } from './history.ts';
import { contains, groupBy, type Part } from './parts.ts';

/**
 * If restoring all unknown properties together fails, they are tried in smaller groups, up to this many. Each attempt
 * parses the whole value.
 */
const MAX_ATTEMPTS = 64;

/** An unknown property, and the written object that should keep it. */
export interface Addition extends Property {
  readonly target: Part;
}

/**
 * Encodes `root` with the unknown properties in `additions` restored. A property is left out if the schema rejects it,
 * or if it changes how the rest of the value parses, which means that a schema transform reads it. `isComplete` is
 * false if the properties could not all be restored together.
 */
export function encodeWith<V>(
  data: ReadableData<V>,
  key: string,
  root: V,
  additions: readonly Addition[],
): { readonly text: string; readonly isComplete: boolean } {
  const { codec } = data.deps;
  const parse = (): string => codec.encode(data.decode(key, codec.encode(root)));
  const expected = parse();
  function isIntact(): boolean {
    try {
      const text = parse();
      if (text === expected) return true;
      // Also accept an output that includes the additions: an object may have moved to a key whose schema knows them.
      const parsed = codec.decode(text);
      return contains(parsed, codec.decode(expected)) && contains(root, parsed);
    } catch {
      return false;
    }
  }
  function tryToAdd(tried: readonly Addition[]): boolean {
    // Use `defineProperty`, because assigning to a property named `__proto__` would set the prototype instead.
    const isAdded = tried.every(({ target, name, value }) =>
      Reflect.defineProperty(target.value, name, { value, enumerable: true, configurable: true }),
    );
    if (isAdded && isIntact()) return true;
    remove(tried);
    return false;
  }
  const isComplete = tryToAdd(additions);
  const groups = isComplete ? [] : split(additions);
  for (const [attempt, group] of groups.entries()) {
    if (attempt === MAX_ATTEMPTS) break;
    if (!tryToAdd(group)) groups.push(...split(group).slice(0, MAX_ATTEMPTS));
  }
  const text = codec.encode(root);
  remove(additions);
  return { text, isComplete };
}

/**
 * Divides a group that the schema rejected, so that one rejected property does not cost the others. A transform rejects
 * a name, whereas a strict object rejects what was moved or copied into it.
 */
function split(group: readonly Addition[]): Addition[][] {
  const criteria: ((addition: Addition) => unknown)[] = [
    isInPlace,
    ({ name }) => name,
    ({ target }) => target,
  ];
  for (const criterion of criteria) {
    const groups = groupBy(group, criterion);
    if (groups.size > 1) return [...groups.values()];
  }
  return [];
}

/** Whether the property is written at the path from which it was read, ignoring array indexes. */
function isInPlace({ home, target }: Addition): boolean {
  let from = home.part;
  let to = target;
  while (from.parent !== undefined && to.parent !== undefined) {
    if (from.name !== to.name && !from.parent.isArray) return false;
    from = from.parent;
    to = to.parent;
  }
  return from.parent === to.parent;
}

function remove(additions: readonly Addition[]): void {
  for (const { target, name } of additions) Reflect.deleteProperty(target.value, name);
}
