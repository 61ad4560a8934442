import type { EntryContext } from '../../src/core/kv/draft.ts';
import { CLUSTER_VERSION } from '../../src/core/common/cluster-version.ts';

/** As if the machine applied this entry. All sessions live, unless others are given. */
export function entryAt(
  revision: number,
  clusterVersion = CLUSTER_VERSION,
  sessions?: readonly number[],
): EntryContext {
  return { clusterVersion, revision, hasSession: (id) => sessions?.includes(id) ?? true };
}
