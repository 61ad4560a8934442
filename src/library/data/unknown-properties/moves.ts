/** Decides which objects take their unknown properties to another schema prefix (docs/decisions/views.md). */

import {
  hasPropertiesOf,
  isGone,
  type History,
  type ReadObject,
  type WrittenObject,
  type WrittenValue,
} from './history.ts';
import { isEqual, type Part } from './parts.ts';

/** The origins that each written object moves from another prefix. It copies its other origins from there. */
export type Moves = ReadonlyMap<WrittenObject, ReadonlySet<ReadObject>>;

/**
 * An object moves if it has left its prefix, and arrives with all of its known properties. Everything else is a copy,
 * which is how apps publish private data to guests. So is everything within a copied object or array.
 */
export function movesIn(history: History): Moves {
  const movedInto = new Map<WrittenObject, Set<ReadObject>>();
  let staying: ReadonlySet<ReadObject> | undefined;
  const stays = (object: ReadObject): boolean =>
    !isGone(object.owner, history) || (staying ??= stayingIn(history)).has(object);
  for (const write of history.writes) {
    const imports = write.objects.flatMap((object) =>
      object.origins
        .filter(({ owner }) => owner.prefix !== write.prefix)
        .map((origin) => ({ object, origin })),
    );
    const copied = new Set<Part>();
    for (const { origin } of imports)
      if (stays(origin)) copied.add(origin.part.parent?.isArray === true ? origin.part.parent : origin.part);
    for (const { object, origin } of imports) {
      if (isWithin(origin.part, copied) || !hasPropertiesOf(object.part, origin.part)) continue;
      movedInto.set(object, (movedInto.get(object) ?? new Set()).add(origin));
    }
  }
  return movedInto;
}

/** Returns the read objects that a final write under their own prefix contains, or contains a clone of. */
function stayingIn(history: History): Set<ReadObject> {
  const staying = new Set<ReadObject>();
  const linksOf = (object: WrittenObject): readonly ReadObject[] =>
    object.replaced !== undefined && isClone(object) ? [object.replaced] : object.origins;
  for (const prefix of prefixesOf(history))
    for (const object of ancestorsOf(history, prefix, linksOf))
      if (object.owner.prefix === prefix) staying.add(object);
  // A bundle moves only if all of its members do.
  const stays = (member: ReadObject): boolean => !isGone(member.owner, history) || staying.has(member);
  for (const bundle of history.bundles) if (bundle.written.origins.some(stays)) staying.add(bundle);
  return staying;
}

/** Whether a new object has the content of the one that it replaces, or its `id` and more than just that property. */
export function isClone({ part, replaced, isRewrite, isImported }: WrittenObject): boolean {
  if (replaced === undefined || !isRewrite || isImported) return false;
  if (part.id === undefined) return isEqual(part.value, replaced.part.value);
  const names = Object.keys(replaced.part.value).filter((name) => name !== 'id');
  return names.length === 0 || names.some((name) => Object.hasOwn(part.value, name));
}

export function prefixesOf({ writes }: History): Set<WrittenValue['prefix']> {
  return new Set(writes.filter(({ state }) => state === 'final').map(({ prefix }) => prefix));
}

/** Returns the read objects that the final writes under `prefix` come from, through any number of read-backs. */
export function ancestorsOf(
  { writes }: History,
  prefix: WrittenValue['prefix'],
  linksOf: (object: WrittenObject) => readonly ReadObject[],
): Set<ReadObject> {
  const finals = writes.filter((write) => write.state === 'final' && write.prefix === prefix);
  const found = new Set(finals.flatMap(({ objects }) => objects.flatMap(linksOf)));
  for (const { written } of found)
    if (written !== undefined) for (const link of linksOf(written)) found.add(link);
  return found;
}

function isWithin(part: Part, ancestors: ReadonlySet<Part>): boolean {
  for (let step: Part | undefined = part; step !== undefined; step = step.parent)
    if (ancestors.has(step)) return true;
  return false;
}
