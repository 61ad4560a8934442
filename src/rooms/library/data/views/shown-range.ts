import { isInside, isWithin, type Bounds, type KeyRange } from '../../../../core/kv/range.ts';
import { inRangeOrder, type ItemView } from '../../../../node/contract/item-view.ts';
import { extentOf } from '../../../../node/contract/windows.ts';

/** A key, and the revision of its newest change. That is 0 for a prediction. */
export type KeyRevision = Pick<ItemView, 'key' | 'revision'>;

/** The keys that a view shows, and the range that they were loaded for. */
export interface ShownRange {
  readonly range: KeyRange;
  /** The keys in the order of the range, including those that the view hides as undecodable. */
  readonly keys: readonly KeyRevision[];
}

/** A range as an earlier view last showed it. */
export interface PastRange extends ShownRange {
  readonly revision: number;
}

/** How many ranges a view remembers of the views that it has replaced, directly or indirectly. */
const MAX_PAST_RANGES = 32;

/** Adds a range without its values, and drops those that it makes redundant, as "Load more" does. */
export function addPastRange(past: readonly PastRange[], last: PastRange): PastRange[] {
  const bounds = boundsOf(last);
  const others = past.filter((each) => each.revision > last.revision || !isInside(boundsOf(each), bounds));
  const keys = last.keys.map(({ key, revision }) => ({ key, revision }));
  return [...others, { ...last, keys }].slice(-MAX_PAST_RANGES);
}

/** Selects the keys of `range`. */
export function selectRange(keys: readonly KeyRevision[], range: KeyRange): ShownRange {
  const within = keys.filter(({ key }) => isWithin(range, key));
  return { range, keys: inRangeOrder(within, range) };
}

/** The bounds within which no key is missing. A limit makes them narrower than the range. */
export function boundsOf({ range, keys }: ShownRange): Bounds {
  return extentOf(range, keys);
}

/** Whether `shown` has all keys of `range`. */
export function containsRange(shown: ShownRange, range: KeyRange): boolean {
  return isInside(boundsOf(selectRange(shown.keys, range)), boundsOf(shown));
}

/** Whether both have the same keys, with the same revisions, wherever their bounds overlap. */
export function agreeOnOverlap(one: ShownRange, other: ShownRange): boolean {
  return isConfirmedBy(one, other) && isConfirmedBy(other, one);
}

function isConfirmedBy({ keys }: ShownRange, other: ShownRange): boolean {
  const bounds = boundsOf(other);
  const revisions = new Map(other.keys.map(({ key, revision }) => [key, revision]));
  return keys.every(({ key, revision }) => !isWithin(bounds, key) || revisions.get(key) === revision);
}
