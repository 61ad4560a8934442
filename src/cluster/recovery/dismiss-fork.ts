import { invalid } from '../api/cluster-error.ts';
import { electionTimeoutOf } from '../supervisor/votes.ts';
import type { RecoveryDeps } from './recovery-deps.ts';

const STILL_OPEN =
  'The other side of the fork is still open, so the fork cannot be dismissed. Its tabs must join this side, or close.';
/** A restored cluster that has closed still counts as open for less than this, and so many election timeouts. */
const CLOSING_MS = 6000;
const CLOSING_TIMEOUTS = 3;

/** Ends the report of a fork for all members. It founds nothing, moves no tab and deletes no copy. */
export async function dismissFork<V>({ run }: RecoveryDeps<V>): Promise<void> {
  const forks = run.survivors?.forks;
  if (forks === undefined || !run.lineage.isForked) return;
  const limitMs = CLOSING_MS + CLOSING_TIMEOUTS * electionTimeoutOf(run.status);
  await run.until(() => !run.isRunning || forks.otherSide?.kind !== 'restored-backup', limitMs);
  if (forks.otherSide !== null) throw invalid(STILL_OPEN);
  forks.end();
}
