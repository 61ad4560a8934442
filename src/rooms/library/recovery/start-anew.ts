import { checkNames } from '../../../shared/config/option-names.ts';
import { ClusterError, invalid } from '../../../tab/api/cluster-error.ts';
import type { StartAnewOptions } from '../api/types.ts';
import type { Successor } from '../successors/lineage.ts';
import { changeCopy } from './change-copy.ts';
import { createSuccessor } from './create-successor.ts';
import { endReport } from './dismiss-fork.ts';
import { joinCluster } from './join-cluster.ts';
import type { RecoveryDeps } from './recovery-deps.ts';

const CHOICES = ['join', 'force', 'ignore'] as const;
type SuccessorChoice = (typeof CHOICES)[number];

const HAS_ENDED =
  'The fork has already been dismissed. To create a cluster, call startAnew() without options.';

export function choiceOf(options: StartAnewOptions | undefined): SuccessorChoice {
  // Ignore an event argument, because an app may use the bound method as an event listener.
  if (options === undefined || 'preventDefault' in Object(options)) return 'join';
  const problem = checkNames(options, ['successor']);
  if (problem !== null) throw invalid(problem);
  const { successor = 'join' } = options;
  if (CHOICES.includes(successor)) return successor;
  throw invalid(`successor: expected "join", "force" or "ignore", received ${JSON.stringify(successor)}`);
}

/**
 * Implements `startAnew`. Depending on `choice` and the room's state, it creates a successor, joins another cluster,
 * replaces the tab's replica or dismisses a fork.
 */
export async function startAnew<V>(deps: RecoveryDeps<V>, choice: SuccessorChoice): Promise<void> {
  const { run } = deps;
  const { fork, isForked } = run.lineage;
  const dropsWrites = choice === 'force';
  if (run.isOutdated) return changeCopy(deps, dropsWrites);
  if (choice === 'ignore') return ignoreOtherSide(deps);
  if (run.replica.sourcePage !== null) return changeCopy(deps, dropsWrites);
  const hasQuorum = run.status?.hasQuorum === true;
  // While this side has a quorum, `force` ignores `run.destination`, which may be a predecessor, and joins only the
  // recorded `fork`. Tabs on both sides can therefore all call it without swapping places.
  const isToldToMove = !dropsWrites && run.survivors?.forks.otherSide?.prevails === true;
  const destination = !hasQuorum || isToldToMove ? run.destination : null;
  const known = destination ?? (dropsWrites || (isForked && hasQuorum) ? fork : null);
  if (known !== null) {
    const wasBehind = !hasQuorum && !dropsWrites && run.lineage.hasFailed(known.secret, 'behind');
    if (!wasBehind) return joinCluster(deps, known, dropsWrites);
    if (await joinUnlessBehind(deps, known)) return;
  }
  const found = await createSuccessor(deps, true);
  if (found === 'other-copy') await changeCopy(deps, dropsWrites);
  else if (found !== null) await joinCluster(deps, found, dropsWrites);
}

/**
 * Retries joining a room that was behind this tab, in case it has changed. Returns false if that room still lacks this
 * tab's writes and has no new writes of its own. The caller then creates a successor for that room's tabs to join.
 */
async function joinUnlessBehind<V>(deps: RecoveryDeps<V>, other: Successor): Promise<boolean> {
  try {
    await joinCluster(deps, other, false);
    return true;
  } catch (error) {
    const isRefused = error instanceof ClusterError && ['newer-copy', 'no-leader'].includes(error.code);
    if (isRefused && deps.run.lineage.hasFailed(other.secret, 'behind')) return false;
    throw error;
  }
}

/** Dismisses the fork if its other side has closed. Otherwise, creates a separate cluster. */
async function ignoreOtherSide<V>(deps: RecoveryDeps<V>): Promise<void> {
  const { lineage, survivors, node, status, replica } = deps.run;
  const kind = survivors?.forks.otherSide?.kind ?? null;
  // Treat the other side of a `restored-backup` fork as closed, because it still appears open for a few seconds after
  // it is deleted.
  const isClosed = lineage.successor === null && (kind === null || kind === 'restored-backup');
  const hasClosedCopy = status?.forkedSiblings !== undefined;
  if (isClosed && (lineage.isForked || hasClosedCopy)) {
    if (status?.hasQuorum === true) replica.checkSpace(await node.dropOtherSide(replica.target));
    await endReport(deps);
  } else if (isClosed && lineage.hasEndedFork) {
    await deps.run.forkRecord.save();
    throw invalid(HAS_ENDED);
  } else await createSuccessor(deps, false);
}
