/** Carries unknown properties along the links of a history, from the stored objects to the final writes. */

import {
  hasPropertiesOf,
  overrides,
  storedIn,
  type History,
  type Prefix,
  type Property,
  type ReadObject,
  type WrittenObject,
  type WrittenValue,
} from './history.ts';
import { Inheritance } from './inheritance.ts';
import { ancestorsOf, prefixesOf, staysIn, transfersIn, type Transfer } from './moves.ts';
import { groupBy, isEqual } from './parts.ts';
import type { Addition } from './restore.ts';
import type { Warn } from './warnings.ts';

interface Carried extends Property {
  /** Whether it has already been under the prefix of the final write, to which it may therefore return. */
  readonly hasVisited: boolean;
  /** False from the time that it enters a prefix until the callback reads it back after its object has moved. */
  readonly hasArrived: boolean;
}

/**
 * Returns the unknown properties to restore in each final write. `checkNames` bounds the work.
 */
export function additionsIn(
  history: History,
  warn: Warn,
  checkNames: (names: readonly string[]) => void,
): Map<WrittenValue, Addition[]> {
  const stays = staysIn(history);
  const transfers = history.writes.flatMap((write) => transfersIn(write, stays));
  const transfersTo = groupBy(transfers, ({ object }) => object);
  const inheritance = new Inheritance(history, transfers, warn);
  const linksOf = (object: WrittenObject): readonly ReadObject[] =>
    object.replaced !== undefined && inheritance.heirs.has(object)
      ? [object.replaced, ...object.origins]
      : object.origins;

  function propertiesOf(
    object: WrittenObject,
    prefix: Prefix,
    carried: ReadonlyMap<WrittenObject | undefined, readonly Carried[]>,
  ): Carried[] {
    const { owner, part } = object;
    const kinds = new Map<ReadObject, Transfer['kind']>(
      transfersTo.get(object)?.map(({ origin, kind }) => [origin, kind]),
    );
    const properties = new Map<string, Carried>();
    for (const origin of linksOf(object)) {
      const kind = kinds.get(origin);
      const hasVisited = origin.owner.prefix === prefix;
      const own = storedIn(origin).map((each) => ({ ...each, hasVisited, hasArrived: true }));
      const earlier = (carried.get(origin.written) ?? []).map((each) =>
        origin.arrived.has(each.name) ? { ...each, hasArrived: true } : each,
      );
      for (const property of [...earlier, ...own]) {
        const { name, hasArrived } = property;
        if (overrides(object, origin, name)) {
          // The callback may have computed the new value from a read-back that lacked the old one.
          const wasHidden = kind === undefined && property.home !== origin && !origin.shown.has(name);
          if (wasHidden && Object.hasOwn(part.value, name)) warn(owner.key, 'dropped');
        } else if (kind !== 'move' && !passes(property, origin, object, prefix)) {
          if (kind !== 'redaction') warn(owner.key, 'withheld');
        } else if (Object.hasOwn(part.value, name)) {
          warn(owner.key, 'dropped');
        } else {
          properties.set(name, {
            ...property,
            hasVisited: property.hasVisited || owner.prefix === prefix,
            hasArrived: hasArrived && kind === undefined,
          });
        }
      }
    }
    if (owner.state !== 'final') checkNames([...properties.keys()]);
    return [...properties.values()];
  }

  const additions = new Map<WrittenValue, Addition[]>();
  /** The key under another prefix to which each stored object's properties have moved. */
  const destinations = new Map<ReadObject, string>();
  // One pass per prefix, because a property may always return to its own prefix, even through a copy.
  for (const prefix of prefixesOf(history)) {
    const needed = new Set([...ancestorsOf(history, prefix, linksOf)].map(({ written }) => written));
    const carried = new Map<WrittenObject | undefined, readonly Carried[]>();
    for (const write of history.writes) {
      const isTarget = write.state === 'final' && write.prefix === prefix;
      for (const object of write.objects)
        if (isTarget || needed.has(object)) carried.set(object, propertiesOf(object, prefix, carried));
      if (!isTarget) continue;
      for (const { home } of write.objects.flatMap((object) => carried.get(object) ?? [])) {
        if (home.owner.prefix === prefix) continue;
        // If there are two destinations, the app may have meant one of them as a copy.
        if ((destinations.get(home) ?? write.key) !== write.key) warn(home.owner.key, 'moved');
        destinations.set(home, write.key);
      }
      const additionsTo = (object: WrittenObject): Addition[] =>
        (carried.get(object) ?? []).map((property) => ({ ...property, target: object.part }));
      additions.set(write, write.objects.flatMap(additionsTo));
    }
  }
  // The callback has seen a property that had moved, and may have written it, but then it put the source back.
  for (const { objects } of history.reads)
    for (const { arrived, shown } of objects.values())
      for (const { name, home } of arrived.values())
        if (shown.has(name) && stays(home)) warn(home.owner.key, 'moved');
  inheritance.checkReads();
  return additions;
}

/** Whether a property follows a link that is not a move, on its way to a final write under `prefix`. */
function passes(property: Carried, origin: ReadObject, object: WrittenObject, prefix: Prefix): boolean {
  const { name, value, home, hasVisited, hasArrived } = property;
  // A copy discloses nothing if the object that it replaces has the same property.
  if (origin.owner.prefix !== object.owner.prefix)
    return hasVisited || isEqual(object.replaced?.unknown.get(name), value);
  if (hasArrived || home.owner.prefix === prefix) return true;
  // The callback has read back what was still a copy. Rebuilding it or removing a known property redacts it.
  return origin !== object.replaced && hasPropertiesOf(object.part, origin.part);
}
