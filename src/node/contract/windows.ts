/** Windows let a watch deliver only the first keys of a range (docs/decisions/actions.md). */

import { isWithin, keyAfter, type Bounds, type KeyRange } from '../../core/kv/range.ts';
import type { ItemView } from './item-view.ts';
import { scopeId, type KeyScope } from './key-scope.ts';
import type { ScopeIndex } from './scope-index.ts';

export type WindowScope = KeyScope & {
  /**
   * The part of the prefix that the reader needs. It contains no reserved keys. This is only a hint: a node or member
   * may deliver the whole prefix instead.
   */
  readonly window?: KeyRange;
};

/** The state of a watch's windows at the revision of a message. */
export interface WindowUpdate {
  /** The current extent of each window. The reader gets all changes within these bounds, and none beyond them. */
  readonly bounds: readonly Bounds[];
  /** The items in the parts by which the bounds have grown. */
  readonly items: readonly ItemView[];
}

/** Like `scopeId`, but also distinguishes the windows of a prefix. */
export function windowId(scope: WindowScope): string {
  if (scope.window === undefined) return scopeId(scope);
  const { from, to, limit, isReversed } = scope.window;
  return JSON.stringify([from, to, limit, isReversed]);
}

export function isWhole(scope: WindowScope): boolean {
  return scope.window === undefined;
}

export function hasLimit({ limit }: KeyRange): boolean {
  return limit < Number.MAX_SAFE_INTEGER;
}

/** The part of a range up to and including `lastKey`, in the range's order. Without a key, returns the range itself. */
export function boundsThrough(range: KeyRange, lastKey: string | undefined): Bounds {
  if (lastKey === undefined) return range;
  return range.isReversed ? { from: lastKey, to: range.to } : { from: range.from, to: keyAfter(lastKey) };
}

/** The part of a range that a read has covered, given the items that it found. */
export function extentOf(range: KeyRange, found: readonly Pick<ItemView, 'key'>[]): Bounds {
  return boundsThrough(range, found[range.limit - 1]?.key);
}

/** Whether a reader with these whole scopes and window bounds follows the key. */
export function isFollowed(key: string, whole: ScopeIndex<KeyScope>, bounds: readonly Bounds[]): boolean {
  return whole.containing({ key }).size > 0 || bounds.some((each) => isWithin(each, key));
}
