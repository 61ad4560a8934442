import {
  hasPropertiesOf,
  isMarked,
  type ReadObject,
  type ReadValue,
  type WrittenObject,
  type WrittenValue,
} from './history.ts';
import { contentOf, groupBy, onlyOne, type Container, type Part } from './parts.ts';

/** Relates the parts of a written value to the objects that were read. `former` is the key's value before the write. */
export function writtenObjectsOf(
  owner: WrittenValue,
  parts: readonly Part[],
  inputs: ReadonlyMap<Part, Container>,
  originsOf: (input: unknown) => readonly ReadObject[],
  former: ReadValue | undefined,
): WrittenObject[] {
  const [root] = former?.objects.values() ?? [];
  const places = new Map([[parts[0], root]]);
  /** The `template` of each part that was read under another prefix, or is within one. */
  const imports = new Map<Part | undefined, ReadValue | undefined>();
  // An object from another prefix counts as a new one, because it may be a copy that is written back.
  const localOriginOf = (part: Part): ReadObject | undefined =>
    originsOf(inputs.get(part)).find((origin) => origin.owner.prefix === owner.prefix);
  // A copy that this library has made has no unknown properties. A value with some is complete, and inherits nothing.
  const isComplete = [...inputs.values()].some((input) =>
    originsOf(input).some((origin) => isMarked(origin) && origin.owner.prefix !== owner.prefix),
  );
  return parts.map((part) => {
    const input = inputs.get(part) ?? {};
    const given = new Set(Object.keys(input));
    const removed = [...given].filter((name) => input[name] === undefined);
    const origins = originsOf(input);
    const local = localOriginOf(part);
    const isImported = local === undefined && (origins.length > 0 || imports.has(part.parent));
    const source = imports.has(part.parent) ? imports.get(part.parent) : origins[0]?.owner;
    if (isImported) imports.set(part, part.id === undefined ? source : undefined);
    const replaced = local === undefined ? places.get(part) : undefined;
    const isSameKind = replaced?.part.isArray === part.isArray && replaced.part.id === part.id;
    // New objects inherit nothing from another prefix, because rebuilding an object is a way to redact it.
    const parent = isSameKind ? replaced : local;
    if (
      parent !== undefined &&
      [...part.children.values()].some((child) => localOriginOf(child) === undefined)
    )
      for (const [child, place] of placesIn(parent.part, part))
        places.set(child, place && parent.owner.objects.get(place));
    const isRewrite =
      isSameKind &&
      !(isImported && isComplete) &&
      (part.id !== undefined || hasPropertiesOf(part, replaced.part, removed));
    return { owner, part, given, removed, origins, replaced, isRewrite, template: imports.get(part) };
  });
}

/** Maps the children of a written object to those of its stored version, by id, content or property name. */
function placesIn(stored: Part, written: Part): Map<Part, Part | undefined> {
  const places = written.isArray ? equalRowsIn(stored, written) : new Map<Part, Part | undefined>();
  const storedById = groupBy(stored.children.values(), ({ id }) => id);
  for (const [id, children] of groupBy(written.children.values(), (child) => child.id)) {
    const sameId = id !== undefined && children.length === 1 ? onlyOne(storedById.get(id)) : undefined;
    for (const part of children) {
      // Outside arrays, require matching properties too, because different types can share an id (user 1 and team 1).
      const isSame = sameId !== undefined && (written.isArray || hasPropertiesOf(part, sameId));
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
