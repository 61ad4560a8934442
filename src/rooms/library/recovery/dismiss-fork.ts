import { invalid } from '../../../tab/api/cluster-error.ts';
import { electionTimeoutOf } from '../common/votes.ts';
import type { RecoveryDeps } from './recovery-deps.ts';

const STILL_OPEN =
  'The other side of the fork is still open, so the fork cannot be dismissed. Its tabs must join this side, or close.';
/**
 * After a backup is restored, the fork's other side still appears open for a few seconds after it closes. `dismissFork`
 * waits for that to pass, for up to `CLOSING_MS` plus `CLOSING_TIMEOUTS` election timeouts.
 */
const CLOSING_MS = 6000;
const CLOSING_TIMEOUTS = 3;

/** Clears the fork report for all members, without creating a cluster, moving a tab or deleting a replica. */
export async function dismissFork<V>(deps: RecoveryDeps<V>): Promise<void> {
  const { run } = deps;
  const forks = run.survivors?.forks;
  if (forks === undefined) return;
  // An earlier dismissal may not be durable yet.
  if (run.lineage.hasEndedFork) return run.forkRecord.save();
  if (!run.lineage.isForked) return;
  const limitMs = CLOSING_MS + CLOSING_TIMEOUTS * electionTimeoutOf(run.status);
  await run.until(() => !run.isRunning || forks.otherSide?.kind !== 'restored-backup', limitMs);
  if (forks.otherSide !== null) throw invalid(STILL_OPEN);
  await endReport(deps);
}

/** Ends the fork report, and resolves once that is durable in this browser. */
export async function endReport<V>(deps: RecoveryDeps<V>): Promise<void> {
  deps.run.survivors?.forks.end();
  deps.onDismissed();
  await deps.run.forkRecord.save();
}
