/** Indexes that find similar objects without comparing every pair, which would take quadratic time. */

import { hasPropertiesOf, type WrittenObject } from './history.ts';
import type { Part } from './parts.ts';

/** How many different lists of property names are compared per id. Only records with dynamic names have more. */
const MAX_SHAPES = 32;

/** Finds an object that a written one could be a spread copy of. */
export class ShapeIndex {
  /** One object for each list of property names, by id. The entry for null covers all ids. */
  readonly #shapes = new Map<string | undefined | null, Map<string, Part>>();

  constructor(parts: readonly Part[]) {
    for (const part of parts) {
      for (const id of [part.id, null]) {
        const shapes = this.#shapes.get(id) ?? new Map<string, Part>();
        if (shapes.size < MAX_SHAPES) shapes.set(JSON.stringify(Object.keys(part.value)), part);
        this.#shapes.set(id, shapes);
      }
    }
  }

  /** Whether `object` has all properties of an indexed object with this id, or with any id if it is null. */
  fits({ part, removed }: WrittenObject, id: string | undefined | null): boolean {
    return [...(this.#shapes.get(id)?.values() ?? [])].some((other) => hasPropertiesOf(part, other, removed));
  }
}

/** Finds a written object that could be a rebuilt version of a read one. */
export class NameIndex {
  /** The keys whose values have an object with each combination of id and property name. */
  readonly #keys = new Map<string, Set<string>>();

  constructor(objects: readonly WrittenObject[]) {
    for (const { owner, part } of objects) {
      for (const name of [null, ...namesOf(part)]) {
        const trait = traitOf(part, name);
        this.#keys.set(trait, (this.#keys.get(trait) ?? new Set()).add(owner.key));
      }
    }
  }

  /** Whether an object outside `ignoredKey` has the id of `part`, and one of its properties if it has any. */
  resembles(part: Part, ignoredKey: string | null): boolean {
    const names = namesOf(part);
    return (names.length === 0 ? [null] : names).some((name) => {
      const keys = this.#keys.get(traitOf(part, name));
      return keys !== undefined && (keys.size > 1 || ignoredKey === null || !keys.has(ignoredKey));
    });
  }
}

function namesOf({ isArray, value }: Part): string[] {
  return isArray ? [] : Object.keys(value);
}

function traitOf({ isArray, id }: Part, name: string | null): string {
  return JSON.stringify([isArray, id, name]);
}
