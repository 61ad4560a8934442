import { contains, scopeId, startOf, type KeyScope } from './key-scope.ts';

interface Place<T> {
  readonly scope: KeyScope;
  readonly values: Set<T>;
}

/** Indexes values by scope. A key lookup visits only matching scopes, so unrelated views do not slow down writes. */
export class ScopeIndex<T> {
  /** Each scope with its values, keyed by `scopeId`. */
  readonly #places = new Map<string, Place<T>>();
  /** The number of indexed prefixes of each length. A lookup tries only prefixes of these lengths. */
  readonly #lengths = new Map<number, number>();

  /** Creates an index that maps each scope to itself. */
  static of(scopes: readonly KeyScope[]): ScopeIndex<KeyScope> {
    const index = new ScopeIndex<KeyScope>();
    for (const scope of scopes) index.add(scope, scope);
    return index;
  }

  get isEmpty(): boolean {
    return this.#places.size === 0;
  }

  has(scope: KeyScope): boolean {
    return this.#places.has(scopeId(scope));
  }

  add(scope: KeyScope, value: T): void {
    const place = this.#places.get(scopeId(scope)) ?? { scope, values: new Set() };
    if (place.values.size === 0) this.#countPrefix(scope, 1);
    place.values.add(value);
    this.#places.set(scopeId(scope), place);
  }

  delete(scope: KeyScope, value: T): void {
    const values = this.#places.get(scopeId(scope))?.values;
    if (values?.delete(value) !== true || values.size > 0) return;
    this.#places.delete(scopeId(scope));
    this.#countPrefix(scope, -1);
  }

  /** The values of the scopes that cover every key of `inner`. */
  containing(inner: KeyScope): Set<T> {
    const start = startOf(inner);
    const prefixes = Array.from(this.#lengths.keys(), (length) => ({ prefix: start.slice(0, length) }));
    const found = new Set<T>();
    for (const outer of [inner, ...prefixes]) {
      const values = this.#places.get(scopeId(outer))?.values;
      if (values !== undefined && contains(outer, inner)) for (const value of values) found.add(value);
    }
    return found;
  }

  /** The values of the scopes that share a key with `other`. If `other` is a prefix, this scans the whole index. */
  overlapping(other: KeyScope): Set<T> {
    const found = this.containing(other);
    if ('key' in other) return found;
    for (const { scope, values } of this.#places.values())
      if (contains(other, scope)) for (const value of values) found.add(value);
    return found;
  }

  #countPrefix(scope: KeyScope, change: number): void {
    if ('key' in scope) return;
    const { length } = scope.prefix;
    const count = (this.#lengths.get(length) ?? 0) + change;
    if (count === 0) this.#lengths.delete(length);
    else this.#lengths.set(length, count);
  }
}

/** Returns non-overlapping scopes that cover the same keys. */
export function withoutOverlaps(scopes: readonly KeyScope[]): KeyScope[] {
  const distinct = [...new Map(scopes.map((scope) => [scopeId(scope), scope])).values()];
  const index = ScopeIndex.of(distinct);
  return distinct.filter((scope) => index.containing(scope).size === 1);
}
