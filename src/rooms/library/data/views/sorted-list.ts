import { firstAt } from '../../../../shared/base/first-at.ts';
import { isWithin, type KeyRange } from '../../../../core/kv/range.ts';

/**
 * The maximum number of changes to apply one at a time. Each insertion or deletion shifts the array, so sorting once is
 * faster for larger updates.
 */
const MAX_SINGLE_CHANGES = 256;

/** A list sorted by key. Small updates use binary search instead of visiting every element. */
export class SortedList<T> {
  #elements: T[] = [];

  constructor(private readonly keyOf: (element: T) => string) {}

  /** The sorted elements. This is not a copy, so the next `update` may mutate it. */
  get elements(): readonly T[] {
    return this.#elements;
  }

  /** Sets the element of each key. Undefined deletes it. */
  update(changes: ReadonlyMap<string, T | undefined>): void {
    const { keyOf } = this;
    if (changes.size <= MAX_SINGLE_CHANGES) {
      for (const [key, element] of changes) this.#set(key, element);
      return;
    }
    const elements = this.#elements.filter((element) => !changes.has(keyOf(element)));
    for (const element of changes.values()) if (element !== undefined) elements.push(element);
    this.#elements = elements.sort((one, other) => (keyOf(one) < keyOf(other) ? -1 : 1));
  }

  range(range: KeyRange): T[] {
    const start = this.#placeOf(range.from);
    const end = range.to === null ? this.#elements.length : this.#placeOf(range.to);
    const found: T[] = [];
    for (let step = 0; step < end - start && found.length < range.limit; step += 1) {
      const element = this.#elements[range.isReversed ? end - 1 - step : start + step];
      // Check each key, because a range excludes reserved keys even if they lie within its bounds.
      if (element !== undefined && isWithin(range, this.keyOf(element))) found.push(element);
    }
    return found;
  }

  #set(key: string, element: T | undefined): void {
    const place = this.#placeOf(key);
    const former = this.#elements[place];
    const replaced = former !== undefined && this.keyOf(former) === key ? 1 : 0;
    if (element === undefined) this.#elements.splice(place, replaced);
    else this.#elements.splice(place, replaced, element);
  }

  #placeOf(key: string): number {
    return firstAt(this.#elements, this.keyOf, key);
  }
}

/** A key that sorts by the integer part of a non-negative number, and then by id. */
export function sortKeyOf(number: number, id: string): string {
  return String(Math.min(Math.floor(number), Number.MAX_SAFE_INTEGER)).padStart(16, '0') + id;
}
