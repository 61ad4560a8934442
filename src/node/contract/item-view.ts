import type { Item } from '../../core/kv/item.ts';

/** A key as pages see it. */
export interface ItemView {
  readonly key: string;
  readonly value: string;
  /** The revision of the newest change. 0: the cluster's version has no revisions yet. */
  readonly revision: number;
  readonly createdRevision: number;
  readonly version: number;
}

/** `hasRevisions`: the cluster's version has revisions. Before that, nodes may count differently. */
export function itemView(key: string, item: Readonly<Item>, hasRevisions: boolean): ItemView {
  const { value, modified, created, version } = item;
  if (!hasRevisions) return { key, value, revision: 0, createdRevision: 0, version: 0 };
  return { key, value, revision: modified, createdRevision: created, version };
}
