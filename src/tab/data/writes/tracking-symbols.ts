/**
 * Transactions add a tracking symbol (a *mark*) to objects that have unknown properties. An app can keep a copy of such
 * an object and write it later, so every write removes the marks, which a schema or a codec might reject.
 */

/** An object or an array. */
export type Container = Record<string | symbol, unknown>;

interface Reference {
  readonly parent: Container;
  readonly name: string;
}

const DESCRIPTION = 'tabraft: unknown properties';

/** Lets writes skip the search in pages that have never met an unknown property. */
let hasCreatedMark = false;

export function createMark(): symbol {
  hasCreatedMark = true;
  return Symbol(DESCRIPTION);
}

export function marksOf(object: object): symbol[] {
  return Object.getOwnPropertySymbols(object).filter(({ description }) => description === DESCRIPTION);
}

export function isContainer(value: unknown): value is Container {
  if (typeof value !== 'object') return false;
  return Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]';
}

/**
 * Returns `value` with copies in place of the objects that have marks, and of their ancestors. The originals keep their
 * marks, because the transaction that read them may still be running. A class instance cannot be copied, so it is
 * changed in place.
 */
export function withoutMarks<T>(value: T): T {
  if (!hasCreatedMark) return value;
  const top = { value };
  const references = referencesIn(top);
  const copies = new Map<Container, Container>([[top, top]]);
  const copyOf = (object: Container): Container => {
    const copy = copies.get(object) ?? shallowCopy(object);
    copies.set(object, copy);
    return copy;
  };
  for (const object of references.keys())
    for (const mark of marksOf(object)) Reflect.deleteProperty(copyOf(object), mark);
  // This loop also visits the parents that it copies.
  for (const [object, copy] of copies)
    for (const { parent, name } of references.get(object) ?? []) Reflect.set(copyOf(parent), name, copy);
  for (const [object, copy] of copies) if (Object.isFrozen(object)) Object.freeze(copy);
  return top.value;
}

/** Maps each object within `root` to the properties that hold it. Getters are not called. */
export function referencesIn(root: Container): Map<Container, Reference[]> {
  const references = new Map<Container, Reference[]>([[root, []]]);
  for (const parent of references.keys()) {
    for (const name of Object.keys(parent)) {
      const value: unknown = Array.isArray(parent)
        ? parent[name]
        : Object.getOwnPropertyDescriptor(parent, name)?.value;
      if (!isContainer(value)) continue;
      const found = references.get(value) ?? [];
      found.push({ parent, name });
      references.set(value, found);
    }
  }
  return references;
}

/** Copies an array or a plain object. A class instance is returned as is, because a copy would lose private fields. */
export function shallowCopy(object: Container): Container {
  if (Array.isArray(object)) return object.slice() as unknown as Container;
  const prototype = Object.getPrototypeOf(object) as object | null;
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null) return object;
  return Object.setPrototypeOf({ ...object }, prototype) as Container;
}
