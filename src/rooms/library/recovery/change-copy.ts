import { ClusterError } from '../../../tab/api/cluster-error.ts';
import type { RecoveryDeps } from './recovery-deps.ts';

export const OTHER_SIDE_GONE =
  'No tab with the other copy answers, so this tab keeps its own. Open one, and try again.';

export function newerCopy(): ClusterError {
  const message =
    'This browser has writes that the other cluster may lack, and joining it would drop them. This tab keeps its copy.';
  return new ClusterError('newer-copy', 'failed', message);
}

/**
 * Joins the other side of a fork caused by a restored or copied browser profile, where both sides have the same secret
 * (docs/decisions/recovery.md). This requires `dropsWrites`, unless the node has already abandoned its replica
 * and so has no writes to lose.
 */
export async function changeCopy<V>(
  { run, standIns, renewal }: RecoveryDeps<V>,
  dropsWrites: boolean,
): Promise<void> {
  if (!run.isOutdated) {
    if (!dropsWrites) throw newerCopy();
    await standIns.close();
    await run.node.leaveFork();
    await run.refresh();
  }
  if (await renewal.renew(run)) return;
  throw run.stoppedReason === null
    ? new ClusterError('no-leader', 'failed', OTHER_SIDE_GONE)
    : new Error(run.stoppedReason);
}
