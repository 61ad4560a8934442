import { createMark } from '../../../tab/data/writes/tracking-symbols.ts';
import type { Part } from './parts.ts';
import type { StoredObject, StoredValue } from './stored-value.ts';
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
export function hasLeftSchema({ owner, uses, exports, clones, heirs }: StoredObject): boolean {
  return owner.fate !== 'kept' && uses - exports + clones === heirs.length && heirs.every(hasLeftSchema);
}

/** Links a value that the callback has read back to the objects that it wrote, so that reading changes no move. */
export function linkReadBack(objects: readonly WrittenObject[], readBack: StoredValue): void {
  const [root] = readBack.objects.keys();
  const places = new Map<Part | undefined, Part | undefined>();
  for (const { part, origins, exports, replaced, isClone } of objects) {
    const place = part.parent === undefined ? root : places.get(part.parent)?.children.get(part.name);
    places.set(part, place);
    const heir = place && readBack.objects.get(place);
    if (heir === undefined) continue;
    if (isClone) replaced?.heirs.push(heir);
    for (const origin of origins) if (!exports.includes(origin)) origin.heirs.push(heir);
    heir.sources.push(...exports);
    if (exports.some(({ mark }) => mark !== null)) heir.mark ??= createMark();
  }
}
