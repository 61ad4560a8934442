/** Carries unknown properties along the links of a history, from the stored objects to the final writes. */

import {
  hasPropertiesOf,
  type History,
  type Prefix,
  type ReadObject,
  type WrittenObject,
  type WrittenValue,
} from './history.ts';
import { Inheritance } from './inheritance.ts';
import { ancestorsOf, movesIn, prefixesOf } from './moves.ts';
import type { Addition } from './restore.ts';
import type { Warn } from './warnings.ts';

interface Property {
  readonly name: string;
  readonly value: unknown;
  /** The stored object that had the property. */
  readonly home: ReadObject;
  /** Whether it has already been under the prefix of the final write, to which it may therefore return. */
  readonly hasVisited: boolean;
}

/**
 * Returns the unknown properties to restore in each final write. `checkNames` throws if an object has collected more
 * properties than a value can hold, which bounds the work.
 */
export function additionsIn(
  history: History,
  warn: Warn,
  checkNames: (names: readonly string[]) => void,
): Map<WrittenValue, Addition[]> {
  const movedInto = movesIn(history);
  const inheritance = new Inheritance(history, movedInto, warn);
  const linksOf = (object: WrittenObject): readonly ReadObject[] =>
    object.replaced !== undefined && inheritance.heirs.has(object)
      ? [object.replaced, ...object.origins]
      : object.origins;

  function passes(
    { home, hasVisited }: Property,
    origin: ReadObject,
    object: WrittenObject,
    prefix: Prefix,
  ): boolean {
    if (origin.owner.prefix !== object.owner.prefix)
      return hasVisited || movedInto.get(object)?.has(origin) === true;
    if (home.owner.prefix === prefix || home.owner.prefix === object.owner.prefix) return true;
    // Removing a known property redacts a copy that was read back, unless it had already become a move by then.
    const hadMoved =
      (history.changedAt.get(home.owner.key) ?? Infinity) < (origin.owner.write?.readAt ?? Infinity);
    return hadMoved || hasPropertiesOf(object.part, origin.part);
  }

  function propertiesOf(
    object: WrittenObject,
    prefix: Prefix,
    carried: ReadonlyMap<WrittenObject | undefined, readonly Property[]>,
  ): Property[] {
    const { owner, part, given, removed } = object;
    const properties = new Map<string, Property>();
    for (const origin of linksOf(object)) {
      const own = origin.unknown.map(([name, value]) => ({
        name,
        value,
        home: origin,
        hasVisited: origin.owner.prefix === prefix,
      }));
      for (const property of [...(carried.get(origin.written) ?? []), ...own]) {
        const { name } = property;
        const isSet = Object.hasOwn(part.value, name);
        if (removed.includes(name) || (isSet && given.includes(name))) continue;
        if (!passes(property, origin, object, prefix)) warn(owner.key, 'withheld');
        else if (isSet) warn(owner.key, 'dropped');
        else properties.set(name, owner.prefix === prefix ? { ...property, hasVisited: true } : property);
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
    const carried = new Map<WrittenObject | undefined, readonly Property[]>();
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
        (carried.get(object) ?? []).map(({ name, value, home }) => ({
          source: home.part,
          target: object.part,
          name,
          value,
        }));
      additions.set(write, write.objects.flatMap(additionsTo));
    }
  }
  inheritance.checkReads();
  return additions;
}
