/**
 * Decides whether a new object inherits the unknown properties of the one that it replaces, and when to warn the app
 * (docs/decisions/views.md).
 */

import { isEqual, type Part } from './parts.ts';
import type { StoredObject } from './stored-value.ts';
import { hasPropertiesOf, type WrittenObject } from './written-value.ts';

export const WARNINGS = {
  assumed:
    'A write replaced an object with a new one, which inherited the stored properties that the schema does not know. ' +
    'If it is the same object, spread the old one: `{ ...old, name }`. ' +
    'Otherwise replace the value with `room.put`, or call `tx.delete` before `tx.put`.',
  dropped:
    'A write dropped stored properties that its schema does not return. That is expected if it replaced their object, ' +
    'or if a transform migrates them. To keep them, change the old object or spread it: `{ ...old, name }`.',
  moved:
    'A write moved stored properties that the schema does not know to a key with another schema, because their object ' +
    'has left its own key. If guests must not read them, write a `structuredClone` there. ' +
    'To keep them in the source, spread the old object instead of rebuilding it.',
  lossy:
    'A write replaced stored data that its schema had changed or omitted while reading it. That is expected if a ' +
    'transform migrates the data. If a newer deploy wrote it, make the schema accept it without a fallback.',
} as const;

interface Verdict {
  readonly inherits: boolean;
  readonly warning: keyof typeof WARNINGS | null;
}

/**
 * Decides whether `object` inherits the unknown properties of `former`. `sameId` lists the objects that were read with
 * the same id or, if `object` has no id, those without one. `unmarked` lists those with any id and no mark.
 */
export function judgeRewrite(
  object: WrittenObject,
  former: StoredObject,
  sameId: readonly StoredObject[],
  unmarked: readonly StoredObject[],
): Verdict {
  const { id, value, parent } = object.part;
  // A rival is another stored object of which the new one could be a copy.
  const isRival = (other: StoredObject): boolean =>
    other !== former &&
    (other.owner === former.owner || other.owner.key !== former.owner.key) &&
    hasPropertiesOf(object, other.part);
  const hasMoved = former.uses > former.exports || (former.movedTo.length > 0 && !object.isClone);
  // Inherit nothing if two objects appear to have been swapped: `former` was written elsewhere, and a rival has left
  // its old place. The new object may be a copy of that rival. This cannot be verified, because only objects with
  // unknown properties carry a tracking symbol (`mark`).
  if (hasMoved && sameId.some((other) => other.mark === null && isReleased(other) && isRival(other)))
    return { inherits: false, warning: null };
  if (id === undefined) return { inherits: !hasMoved, warning: hasMoved ? 'dropped' : 'assumed' };
  const isChanged = !isEqual(value, former.part.value);
  const isLikely = (other: StoredObject): boolean =>
    isMissing(other) ||
    (parent?.isArray === true && other.part.parent === former.part.parent) ||
    (isChanged && isEqual(value, other.part.value));
  // An object without a mark may have been spread and given this id. It is then missing, unless its own id was reused.
  const mayBeRenumbered = (other: StoredObject): boolean =>
    isMissing(other) ||
    (isChanged && other.part.parent === former.part.parent && isEqualExceptId(object.part, other.part));
  const isDoubtful =
    hasMoved ||
    sameId.some((other) => isRival(other) && isLikely(other)) ||
    unmarked.some((other) => isReleased(other) && mayBeRenumbered(other) && isRival(other));
  return { inherits: true, warning: isDoubtful ? 'assumed' : null };
}

function isEqualExceptId(one: Part, other: Part): boolean {
  return Object.keys(one.value).every((name) => name === 'id' || isEqual(one.value[name], other.value[name]));
}

/** Whether the object's key was overwritten or deleted, and no write is known to contain the object. */
function isReleased({ owner, uses }: StoredObject): boolean {
  return owner.fate !== 'kept' && uses === 0;
}

export function isMissing(stored: StoredObject): boolean {
  return isReleased(stored) && stored.rewrites === 0;
}

/**
 * Whether the new `object` might be a rebuilt copy of `missing`, a stored object that appears in no write. If no new
 * object matches, the app removed `missing` deliberately, and no warning is needed.
 */
export function mayStandFor(object: WrittenObject, missing: StoredObject): boolean {
  const { part, replaced, isRewrite } = object;
  if (replaced === missing) return true;
  if (part.isArray !== missing.part.isArray || part.id !== missing.part.id) return false;
  if (isRewrite) return hasPropertiesOf(object, missing.part) && !isBelow(missing.part, replaced?.part);
  const names = Object.keys(missing.part.value);
  return names.length === 0 || names.some((name) => Object.hasOwn(part.value, name));
}

function isBelow(part: Part, ancestor: Part | undefined): boolean {
  for (let step = part.parent; step !== undefined; step = step.parent) if (step === ancestor) return true;
  return false;
}
