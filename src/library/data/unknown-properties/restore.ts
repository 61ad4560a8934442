import type { ReadableData } from '../../../tab/data/reads/readable-data.ts';
import { contains, groupBy, type Container } from './parts.ts';

/**
 * If restoring all unknown properties together fails, they are tried one name at a time, up to this many names. Each
 * attempt parses the whole value.
 */
const MAX_TRIED_NAMES = 32;

/** An unknown property, and the written object that should keep it. */
export interface Addition {
  readonly target: Container;
  readonly name: string;
  readonly value: unknown;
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
      Reflect.defineProperty(target, name, { value, enumerable: true, configurable: true }),
    );
    if (isAdded && isIntact()) return true;
    remove(tried);
    return false;
  }
  const isComplete = tryToAdd(additions);
  if (!isComplete) {
    const byName = [...groupBy(additions, ({ name }) => name).values()];
    for (const tried of byName.slice(0, MAX_TRIED_NAMES)) tryToAdd(tried);
  }
  const text = codec.encode(root);
  remove(additions);
  return { text, isComplete };
}

function remove(additions: readonly Addition[]): void {
  for (const { target, name } of additions) Reflect.deleteProperty(target, name);
}
