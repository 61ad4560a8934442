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

/** An object that was read under one prefix and written under another. */
export interface Transfer {
  readonly object: WrittenObject;
  readonly origin: ReadObject;
  /** A `redaction` is a copy that omits a known property, and whose source stays. It needs no warning. */
  readonly kind: 'move' | 'copy' | 'redaction';
}

/**
 * An object moves if it has left its prefix, and arrives with all of its known properties. Everything else is a copy,
 * which is how apps publish private data to guests. So is everything within a copied object or array.
 */
export function transfersIn(write: WrittenValue, stays: (object: ReadObject) => boolean): Transfer[] {
  const imports = write.objects.flatMap((object) =>
    object.origins.filter(({ owner }) => owner.prefix !== write.prefix).map((origin) => ({ object, origin })),
  );
  const copied = new Set<Part>();
  const redacted = new Set<Part>();
  for (const { object, origin } of imports) {
    if (!stays(origin)) continue;
    copied.add(origin.part.parent?.isArray === true ? origin.part.parent : origin.part);
    if (!origin.part.isArray && !hasPropertiesOf(object.part, origin.part)) redacted.add(origin.part);
  }
  return imports.map(({ object, origin }) => {
    if (stays(origin) && isWithin(origin.part, redacted)) return { object, origin, kind: 'redaction' };
    const isMove = !isWithin(origin.part, copied) && hasPropertiesOf(object.part, origin.part);
    return { object, origin, kind: isMove ? 'move' : 'copy' };
  });
}

/** Returns a test of whether a read object, or a clone of it, is still under its prefix when the callback has ended. */
export function staysIn(history: History): (object: ReadObject) => boolean {
  const staying = new Set<ReadObject>();
  for (const prefix of prefixesOf(history))
    for (const object of ancestorsOf(history, prefix, keptBy))
      if (object.owner.prefix === prefix) staying.add(object);
  const stays = (object: ReadObject): boolean =>
    !isGone(object.owner, history.changed) || staying.has(object);
  // A bundle moves only if all of its members do.
  for (const bundle of history.bundles) if (bundle.written.origins.some(stays)) staying.add(bundle);
  return stays;
}

/** Returns the read objects that a written one was made from, or is a clone of. */
export function keptBy(object: WrittenObject): readonly ReadObject[] {
  return object.replaced !== undefined && isClone(object)
    ? [object.replaced, ...object.origins]
    : object.origins;
}

/** Whether a new object has the `id` or the content of the one that it replaces. */
export function isClone({ part, replaced, isRewrite, template }: WrittenObject): boolean {
  if (!isRewrite || template !== undefined) return false;
  return part.id !== undefined || isEqual(part.value, replaced?.part.value);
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
