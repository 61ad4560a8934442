import { checkNames } from '../../../shared/config/option-names.ts';
import { ClusterError, invalid } from '../../../tab/api/cluster-error.ts';
import type { JoinOptions } from '../api/types.ts';
import { SEARCH_MS } from '../member/replica-transfer.ts';
import { changeCopy, OTHER_SIDE_GONE } from './change-copy.ts';
import { joinCluster } from './join-cluster.ts';
import type { RecoveryDeps } from './recovery-deps.ts';

const NO_OTHER_SIDE = 'This tab knows of no other side, so there is nothing to join.';
export const NO_LINK =
  'The other side is a separate room, because one of the two was restored from a backup. Ask its owner for the member’s link.';

export function dropsWritesOf(options: JoinOptions | undefined): boolean {
  // Ignore an event argument, because an app may use the bound method as an event listener.
  if (options === undefined || 'preventDefault' in Object(options)) return false;
  const problem = checkNames(options, ['dropWrites']);
  if (problem !== null) throw invalid(problem);
  const { dropWrites = false } = options;
  if (typeof dropWrites !== 'boolean') throw invalid('dropWrites: expected true or false');
  return dropWrites;
}

/** Moves the tab to a successor, or to the other side of a fork. It never creates a cluster. */
export async function joinOtherSide<V>(deps: RecoveryDeps<V>, dropsWrites: boolean): Promise<void> {
  const { isOutdated, replica, survivors, lineage } = deps.run;
  if (isOutdated || replica.sourcePage !== null) return changeCopy(deps, dropsWrites);
  const destination = deps.run.destination ?? (lineage.isForked ? lineage.fork : null);
  if (destination !== null) return joinCluster(deps, destination, dropsWrites);
  if (survivors?.forks.otherSide?.kind === 'restored-backup') throw invalid(NO_LINK);
  if (await meetsReportedCopy(deps)) return changeCopy(deps, dropsWrites);
  throw lineage.isForked ? new ClusterError('no-leader', 'failed', OTHER_SIDE_GONE) : invalid(NO_OTHER_SIDE);
}

/** A peer can report a conflicting replica before this tab has compared logs with it. Waits for that comparison. */
async function meetsReportedCopy<V>({ run }: RecoveryDeps<V>): Promise<boolean> {
  const hasMet = (): boolean => run.isOutdated || run.replica.sourcePage !== null;
  const isReported = (): boolean => run.survivors?.forks.otherSide?.kind === 'copied-browser';
  await run.until(() => !run.isRunning || !isReported() || hasMet(), SEARCH_MS);
  return run.isRunning && hasMet();
}
