import type { StoredChange } from '../../core/kv/history.ts';
import type { KeyValueMachine } from '../../core/kv/machine.ts';
import { isInside, isWithin, rangeOfBounds, type Bounds, type KeyRange } from '../../core/kv/range.ts';
import type { WatchMessage } from '../contract/contract.ts';
import { itemView } from '../contract/item-view.ts';
import { ScopeIndex } from '../contract/scope-index.ts';
import {
  boundsThrough,
  hasLimit,
  isFollowed,
  isWhole,
  windowId,
  type WindowScope,
} from '../contract/windows.ts';

/** The windows of one watch, as of its last message. */
export class WatchWindows {
  /** Keyed by `windowId`. */
  #windows = new Map<string, MovingWindow>();
  #whole = ScopeIndex.of([]);
  #bounds: readonly Bounds[] = [];

  constructor(private readonly values: KeyValueMachine) {}

  /** Sets the scopes for the next call of `advance`. */
  setScopes(scopes: readonly WindowScope[]): void {
    const former = this.#windows;
    this.#windows = new Map();
    for (const scope of scopes) {
      if (scope.window === undefined) continue;
      const id = windowId(scope);
      this.#windows.set(id, former.get(id) ?? new MovingWindow(scope.window, this.values));
    }
    if (this.#windows.size > 0) this.#whole = ScopeIndex.of(scopes.filter(isWhole));
  }

  /** Whether the reader does not need this key, although it is under a watched prefix. */
  excludes(key: string): boolean {
    return this.#windows.size > 0 && !isFollowed(key, this.#whole, this.#bounds);
  }

  /** Moves the windows to the current revision, and adds them to the message. */
  advance(message: WatchMessage): WatchMessage {
    if (this.#windows.size === 0) return message;
    const { values } = this;
    const all = [...this.#windows.values()];
    const grown = all.flatMap(
      (each) => each.advance(message.type === 'state' ? null : message.changes) ?? [],
    );
    this.#bounds = all.map(({ bounds: { from, to } }) => ({ from, to }));
    const items = merged(grown)
      .flatMap((bounds) => values.range(rangeOfBounds(bounds)))
      .map(([key, item]) => itemView(key, item, values.hasRevisions));
    const windows = { bounds: this.#bounds, items };
    if (message.type === 'state') return { ...message, windows };
    return { ...message, windows, changes: message.changes.filter(({ key }) => !this.excludes(key)) };
  }
}

/** Tracks the bounds of a range's first `limit` keys. A move reads only the keys that enter or leave. */
class MovingWindow {
  /** Either contains exactly `limit` keys, or is the whole range. */
  bounds: Bounds;
  /** The number of keys within `bounds`. It is not maintained if the range has no limit. */
  #count = 0;
  #isNew = true;

  constructor(
    private readonly range: KeyRange,
    private readonly values: KeyValueMachine,
  ) {
    this.bounds = range;
  }

  /**
   * Moves the bounds, and returns the part that the reader lacks, if any. `changes` must include all changes within
   * the former bounds, or be null if the reader starts over.
   */
  advance(changes: readonly StoredChange[] | null): Bounds | null {
    const { range, bounds } = this;
    if (changes === null || this.#isNew) {
      this.#isNew = false;
      this.#count = 0;
      return hasLimit(range) ? this.#growInto(range) : range;
    }
    for (const { key, value, previous } of changes)
      if (isWithin(bounds, key)) this.#count += Number(value !== null) - Number(previous !== null);
    if (this.#count > range.limit) this.#shrink();
    if (this.#count === range.limit || isInside(range, bounds)) return null;
    if (range.isReversed) return this.#growInto({ ...range, to: bounds.from });
    return bounds.to === null ? null : this.#growInto({ ...range, from: bounds.to });
  }

  #growInto(rest: KeyRange): Bounds {
    const limit = this.range.limit - this.#count;
    const found = this.values.range({ ...rest, limit });
    const lastKey = found[limit - 1]?.[0];
    this.#count += found.length;
    this.bounds = boundsThrough(this.range, lastKey);
    return boundsThrough(rest, lastKey);
  }

  /** Finds the new last key, from whichever end of the bounds is nearer. */
  #shrink(): void {
    const { range } = this;
    const fromEnd = { ...this.bounds, isReversed: !range.isReversed, limit: this.#count - range.limit + 1 };
    const found = this.values.range(fromEnd.limit < range.limit ? fromEnd : range);
    this.bounds = boundsThrough(range, found.at(-1)?.[0]);
    this.#count = range.limit;
  }
}

/** Joins overlapping bounds, so that no item is sent twice. */
function merged(all: readonly Bounds[]): Bounds[] {
  const result: Bounds[] = [];
  for (const next of [...all].sort((one, other) => (one.from < other.from ? -1 : 1))) {
    const last = result.at(-1);
    if (last === undefined || !isWithin(last, next.from)) result.push(next);
    else if (!isInside(next, last)) result[result.length - 1] = { from: last.from, to: next.to };
  }
  return result;
}
