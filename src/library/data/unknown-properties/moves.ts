import type { Part } from './parts.ts';
import type { StoredObject } from './stored-value.ts';
import { hasPropertiesOf, type WrittenObject } from './written-value.ts';

/**
 * Returns, for each object of a write, the origins that it moves from another schema. The other exports lose their
 * unknown properties, because apps publish private data to guests this way: copies, everything within a copied object
 * or array, and objects that lack a known property.
 */
export function movesIn(objects: readonly WrittenObject[]): [WrittenObject, StoredObject[]][] {
  const copied = new Set<Part>();
  for (const origin of objects.flatMap(({ exports }) => exports)) {
    const { parent } = origin.part;
    if (!hasLeftSchema(origin)) copied.add(parent?.isArray === true ? parent : origin.part);
  }
  function isMove({ part }: WrittenObject, origin: StoredObject): boolean {
    let step: Part | undefined = origin.part;
    while (step !== undefined && !copied.has(step)) step = step.parent;
    return step === undefined && hasPropertiesOf({ part, removed: [] }, origin.part);
  }
  return objects.map((object) => [object, object.exports.filter((origin) => isMove(object, origin))]);
}

/** Whether the object's key was overwritten or deleted, and no write keeps the object under the same schema. */
export function hasLeftSchema({ owner, uses, exports, clones }: StoredObject): boolean {
  return owner.fate !== 'kept' && uses === exports && clones === 0;
}
