import type { Instruction } from '../../core/kv/instruction.ts';
import type { Item } from '../../core/kv/item.ts';
import type { KeyRange } from '../../core/kv/range.ts';

/** A key as pages see it. */
export interface ItemView {
  readonly key: string;
  readonly value: string;
  /** The revision of the newest change. 0: the cluster's version has no revisions yet. */
  readonly revision: number;
  readonly createdRevision: number;
  readonly version: number;
  /** The session that owns an ephemeral key. Ranges and watches do not report it. */
  readonly owner?: number;
  /** Whether `owner` is the session of the node that served the read. */
  readonly isOwn?: boolean;
}

/**
 * Converts a stored item for the page. Unless the cluster version supports revisions (`hasRevisions`), the counters are
 * reported as 0, because nodes may disagree on them.
 */
export function itemView(key: string, item: Readonly<Item>, hasRevisions: boolean): ItemView {
  const { value, modified, created, version } = item;
  if (!hasRevisions) return { key, value, revision: 0, createdRevision: 0, version: 0 };
  return { key, value, revision: modified, createdRevision: created, version };
}

/** Whether two items for the same key have the same revision, version and value. */
export function isSameItem(one: ItemView, other: ItemView): boolean {
  return one.revision === other.revision && one.version === other.version && one.value === other.value;
}

export function byKey(items: readonly ItemView[]): Map<string, ItemView> {
  return new Map(items.map((item) => [item.key, item]));
}

/** Sorts the items of a range, and applies its limit. */
export function inRangeOrder<T extends Pick<ItemView, 'key'>>(
  items: T[],
  { isReversed, limit }: KeyRange,
): T[] {
  return items.sort((a, b) => (a.key < b.key === isReversed ? 1 : -1)).slice(0, limit);
}

/** Returns a transaction condition that `key` still has its revision in `items`, or is still absent. */
export function unchangedIn(items: ReadonlyMap<string, ItemView>, key: string): Instruction {
  return { op: 'ASSERT_REVISION', key, revision: items.get(key)?.revision ?? 0 };
}
