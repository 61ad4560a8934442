import { contentOf, groupBy, isEqual, onlyOne, type Container, type Part } from './parts.ts';
import type { StoredObject, StoredValue } from './stored-value.ts';

/** An object or an array of a written value, as it was at the time of the write. */
export interface WrittenObject {
  readonly key: string;
  readonly part: Part;
  /** The properties that the callback set to `undefined`. */
  readonly removed: readonly string[];
  /** The stored objects that this object is identical to, or was spread from. Empty for a new object. */
  readonly origins: readonly StoredObject[];
  /** The `origins` that were read under another schema. */
  readonly exports: readonly StoredObject[];
  /** The stored object that was previously at this position. Set only if this object is new (has no `origins`). */
  readonly replaced: StoredObject | undefined;
  /** True if this object's id or property names identify it as a new version of `replaced`. */
  readonly isRewrite: boolean;
  /** True if it is a rewrite with an id, or with the same content. */
  readonly isClone: boolean;
}

/**
 * Relates the parts of a written value to the objects that were read. `former` is the key's value before the write.
 * `isForeign` tells whether an object was read under another schema.
 */
export function writtenObjectsOf(
  key: string,
  parts: readonly Part[],
  inputs: ReadonlyMap<Part, Container>,
  originsOf: (input: unknown) => readonly StoredObject[],
  isForeign: (origin: StoredObject) => boolean,
  former: StoredValue | undefined,
): WrittenObject[] {
  const [root] = former?.objects.values() ?? [];
  const places = new Map([[parts[0], root]]);
  return parts.map((part) => {
    const input = inputs.get(part) ?? {};
    const removed = Object.keys(input).filter((name) => input[name] === undefined);
    const origins = originsOf(input);
    const replaced = origins.length === 0 ? places.get(part) : undefined;
    const isSameKind = replaced?.part.isArray === part.isArray && replaced.part.id === part.id;
    // New objects inherit nothing from another schema, because rebuilding an object is a way to redact it.
    const parent = isSameKind ? replaced : origins.find((origin) => !isForeign(origin));
    const isNew = (child: Part): boolean => originsOf(inputs.get(child)).length === 0;
    if (parent !== undefined && [...part.children.values()].some(isNew))
      for (const [child, place] of placesIn(parent.part, part))
        places.set(child, place && parent.owner.objects.get(place));
    const isRewrite =
      isSameKind && (part.id !== undefined || hasPropertiesOf({ part, removed }, replaced.part));
    const isClone = isRewrite && (part.id !== undefined || isEqual(part.value, replaced.part.value));
    const exports = origins.filter(isForeign);
    return { key, part, removed, origins, exports, replaced, isRewrite, isClone };
  });
}

export function hasPropertiesOf(
  { part, removed }: Pick<WrittenObject, 'part' | 'removed'>,
  stored: Part,
): boolean {
  return Object.keys(stored.value).every((name) => Object.hasOwn(part.value, name) || removed.includes(name));
}

/** Maps the children of a written object to those of its stored version, by id, content or property name. */
function placesIn(stored: Part, written: Part): Map<Part, Part | undefined> {
  const places = written.isArray ? equalRowsIn(stored, written) : new Map<Part, Part | undefined>();
  const storedById = groupBy(stored.children.values(), ({ id }) => id);
  for (const [id, children] of groupBy(written.children.values(), (child) => child.id)) {
    const sameId = id !== undefined && children.length === 1 ? onlyOne(storedById.get(id)) : undefined;
    for (const part of children) {
      // Outside arrays, require matching properties too, because different types can share an id (user 1 and team 1).
      const isSame =
        sameId !== undefined && (written.isArray || hasPropertiesOf({ part, removed: [] }, sameId));
      const sameName = written.isArray ? undefined : stored.children.get(part.name);
      const place = isSame ? sameId : sameName;
      if (place !== undefined) places.set(part, place);
    }
  }
  return places;
}

/** Matches the elements whose content is unique in both arrays. Duplicates match only if none has changed its index. */
function equalRowsIn(stored: Part, written: Part): Map<Part, Part | undefined> {
  const places = new Map<Part, Part | undefined>();
  const storedRows = groupBy(stored.children.values(), contentOf);
  for (const [content, rows] of groupBy(written.children.values(), contentOf)) {
    const formers = storedRows.get(content) ?? [];
    const isMatch = rows.length === 1 || rows.every(({ name }, at) => name === formers[at]?.name);
    if (!isMatch || formers.length !== rows.length) continue;
    for (const [at, row] of rows.entries()) places.set(row, formers[at]);
  }
  return places;
}
