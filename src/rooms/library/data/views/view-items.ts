import { isInside, isWithin, type Bounds, type KeyRange } from '../../../../core/kv/range.ts';
import { byKey, inRangeOrder, type ItemView } from '../../../../node/contract/item-view.ts';
import type { KeyScope } from '../../../../node/contract/key-scope.ts';
import { extentOf, hasLimit } from '../../../../node/contract/windows.ts';
import { looksSame, PredictedItems, type Predict } from './predicted-items.ts';
import type { ViewScope } from './view-scope.ts';

/** Selects the items that a view shows from those of its mirror. */
export type ViewItems = Pick<
  PredictedItems,
  'shown' | 'isPending' | 'isTouched' | 'startWith' | 'touch' | 'update'
>;

/** What a view with a limit needs to find the keys that move into it. */
export interface WindowSource {
  /** Reads the view's mirror. */
  range(range: KeyRange): readonly ItemView[];
  /** Lists the keys that pending calls may create in the scope. It may include others. */
  pendingKeys(scope: KeyScope): Iterable<string>;
}

export function createViewItems({ scope, range }: ViewScope, source: WindowSource): ViewItems {
  if (range === null || !hasLimit(range)) return new PredictedItems(range);
  return new LimitedItems(scope, range, scope.window ?? range, source);
}

/** The first `range.limit` items of a range, after predictions have been applied. */
class LimitedItems implements ViewItems {
  readonly shown = new Map<string, ItemView>();
  isPending = false;
  /** The extent of `watched`. Beyond it, the mirror may lack keys, so nothing is predicted there. */
  #known: Bounds = { from: '', to: '' };
  readonly #candidates = new PredictedItems(this.#known);

  constructor(
    private readonly scope: KeyScope,
    private readonly range: KeyRange,
    /** `range`, with a higher limit if the view has spare keys. */
    private readonly watched: KeyRange,
    private readonly source: WindowSource,
  ) {}

  get isTouched(): boolean {
    return this.#candidates.isTouched;
  }

  startWith(cached: readonly ItemView[]): void {
    this.#show(cached);
  }

  touch(scope: KeyScope): void {
    this.#candidates.touch(scope);
  }

  update(stored: ReadonlyMap<string, ItemView>, predict: Predict): string[] {
    const { range } = this;
    const committed = this.source.range(this.watched);
    this.#moveTo(committed);
    this.#candidates.update(stored, predict);
    const predicted = inRangeOrder([...this.#candidates.shown.values()], range);
    const extent = extentOf(range, predicted);
    this.isPending = this.#candidates.isPendingWithin(extent);
    // If predictions delete more keys than there are spare ones, the resulting window is unknown.
    return this.#show(isInside(extent, this.#known) ? predicted : committed);
  }

  /** Updates the known bounds, and marks the keys that enter or leave them. */
  #moveTo(committed: readonly ItemView[]): void {
    const former = this.#known;
    const known = extentOf(this.watched, committed);
    if (known.from === former.from && known.to === former.to) return;
    this.#known = known;
    this.#candidates.bounds = known;
    const keys = [
      ...committed.map(({ key }) => key),
      ...this.#candidates.shown.keys(),
      ...this.source.pendingKeys(this.scope),
    ];
    for (const key of keys) if (isWithin(known, key) !== isWithin(former, key)) this.touch({ key });
  }

  /** Shows the first of these sorted items, and returns the keys whose items changed. */
  #show(items: readonly ItemView[]): string[] {
    const { shown } = this;
    const next = byKey(items.slice(0, this.range.limit));
    const changed = [...shown.keys()].filter((key) => !next.has(key));
    for (const key of changed) shown.delete(key);
    for (const [key, item] of next) {
      if (looksSame(item, shown.get(key))) continue;
      shown.set(key, item);
      changed.push(key);
    }
    return changed;
  }
}
