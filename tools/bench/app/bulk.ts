import type { Cluster } from '../../../src/library/index.ts';
import { runLoad, type Load } from '../load/load.ts';
import { valueOf } from '../load/values.ts';
import type { LoadResult } from '../samples.ts';

/** Runs a load of writes as transactions. `inFlight` and the result's counts are in writes, and its latencies are those of calls. */
export async function runBulkLoad(cluster: Cluster, load: Load, putsPerCall: number): Promise<LoadResult> {
  // The values differ, because a transaction with equal ones would be compressed.
  const values = Array.from({ length: putsPerCall }, () => valueOf(load.content ?? 'noise', load.bytes));
  let written = 0;
  const calls = await runLoad({ ...load, inFlight: load.inFlight / putsPerCall }, () => {
    const then = values.map((value, at) => ({ put: `bench-${(written + at) % load.keys}`, value }));
    written += putsPerCall;
    return cluster.transact({ then });
  });
  return { ...calls, count: calls.count * putsPerCall, perSecond: calls.perSecond * putsPerCall };
}
