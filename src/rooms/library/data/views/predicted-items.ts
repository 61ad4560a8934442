import { isWithin, type Bounds } from '../../../../core/kv/range.ts';
import { isSameItem, type ItemView } from '../../../../node/contract/item-view.ts';
import { covers, type KeyScope } from '../../../../node/contract/key-scope.ts';

type ShownItem = ItemView & { readonly pending?: true };

/** Returns a key's predicted value: null if it will be deleted, or undefined if no pending call writes it. */
export type Predict = (key: string, stored: string | null) => string | null | undefined;

/** The items of a view with optimistic updates: the stored items, overlaid with this tab's pending writes. */
export class PredictedItems {
  /** The items to display. An unchanged item keeps its object identity, and so does its decoded entry. */
  readonly shown = new Map<string, ShownItem>();
  readonly #predictedKeys = new Set<string>();
  /** The keys whose items in `shown` must be recomputed by the next `update`. */
  readonly #dirtyKeys = new Set<string>();

  /** `bounds` excludes all other keys. After changing it, `touch` the keys that enter or leave. */
  constructor(public bounds: Bounds | null = null) {}

  /** True if any prediction sets or deletes a key in the view. */
  get isPending(): boolean {
    return this.#predictedKeys.size > 0;
  }

  get isTouched(): boolean {
    return this.#dirtyKeys.size > 0;
  }

  isPendingWithin(bounds: Bounds): boolean {
    return [...this.#predictedKeys].some((key) => isWithin(bounds, key));
  }

  /** Shows cached items until the next `update`. */
  startWith(cached: readonly ItemView[]): void {
    for (const item of cached) {
      this.shown.set(item.key, item);
      this.#dirtyKeys.add(item.key);
    }
  }

  /** Marks the scope's keys for the next `update`, because their stored or predicted values have changed. */
  touch(scope: KeyScope): void {
    if ('key' in scope) this.#dirtyKeys.add(scope.key);
    else
      for (const key of [...this.shown.keys(), ...this.#predictedKeys])
        if (covers(scope, key)) this.#dirtyKeys.add(key);
  }

  /** Recomputes the items marked by `touch`, and returns the keys whose items changed. */
  update(stored: ReadonlyMap<string, ItemView>, predict: Predict): string[] {
    const changed: string[] = [];
    for (const key of this.#dirtyKeys) {
      const former = this.shown.get(key);
      const isIncluded = this.bounds === null || isWithin(this.bounds, key);
      const committed = isIncluded ? stored.get(key) : undefined;
      const text = isIncluded ? predict(key, committed?.value ?? null) : undefined;
      if (text === undefined) this.#predictedKeys.delete(key);
      else this.#predictedKeys.add(key);
      const item = text === undefined ? committed : predictedItem(key, text);
      if (looksSame(item, former)) continue;
      changed.push(key);
      if (item === undefined) this.shown.delete(key);
      else this.shown.set(key, item);
    }
    this.#dirtyKeys.clear();
    return changed;
  }
}

function predictedItem(key: string, value: string | null): ShownItem | undefined {
  if (value === null) return undefined;
  return { key, value, revision: 0, createdRevision: 0, version: 0, pending: true };
}

/** Compares by value, because a guest's cache and the mirror hold different objects for the same item. */
export function looksSame(one: ShownItem | undefined, other: ShownItem | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return one.pending === other.pending && isSameItem(one, other);
}
