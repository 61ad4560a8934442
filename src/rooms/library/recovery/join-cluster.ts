import { commonIndex, type Fingerprint } from '../contract/fingerprint.ts';
import type { RoomStatus } from '../contract/room-contract.ts';
import { Rollbacks } from '../rollbacks/rollbacks.ts';
import { ClusterError } from '../../../tab/api/cluster-error.ts';
import type { AppHandle } from '../member/app-handle.ts';
import type { ClusterKeys } from '../../../tab/net/secret.ts';
import { othersOf, siblingsOf } from '../status/outage.ts';
import { Lineage, NO_BASE, type Base, type Predecessor, type Successor } from '../successors/lineage.ts';
import { newerCopy } from './change-copy.ts';
import { catchUp, fetchSuccessor, type FetchedCopy } from './fetch-successor.ts';
import type { RecoveryDeps } from './recovery-deps.ts';
import { ReplicaSweep } from './replica-sweep.ts';

const UNREACHABLE =
  'The new cluster does not answer, so this tab keeps its copy. Its tabs may be closed, or this device offline.';

interface TabMove {
  /** The secret of the cluster that the tab leaves. */
  readonly former: string;
  readonly keys: ClusterKeys;
  readonly base: Base | null;
  /** The predecessors of the former cluster. */
  readonly inherited: readonly Predecessor[];
}

/**
 * Records a move between clusters in both directions. The old cluster's record lets this browser's other tabs find the
 * successor, and the new cluster's record lists its predecessors.
 */
export function noteMove<V>({ tab, run }: RecoveryDeps<V>, { former, keys, base, inherited }: TabMove): void {
  const lineage = new Lineage(tab.setup.platform, keys.clusterId);
  run.lineage.setSuccessor({ secret: keys.secret, base });
  lineage.addPredecessors(inherited.filter(({ secret }) => secret !== keys.secret));
  lineage.setPredecessor(former, base);
}

/**
 * Moves the tab to another cluster. The tab's replica is discarded only after the other cluster's data has been fully
 * downloaded. Unless `dropsWrites` is true, that data must contain all of this browser's writes
 * (docs/decisions/recovery.md).
 */
export async function joinCluster<V>(
  deps: RecoveryDeps<V>,
  successor: Successor,
  dropsWrites: boolean,
): Promise<void> {
  const { lineage } = deps.run;
  const sweep = new ReplicaSweep(deps.tab.setup.platform, dropsWrites ? 'drop' : 'keep');
  try {
    await join(deps, successor, sweep, dropsWrites);
  } catch (error) {
    // Record the failure, so that the advice changes to dropping the writes or creating a cluster.
    const code = error instanceof ClusterError ? error.code : null;
    // Refresh the summary of this side's data, because a recent write may have changed which side should move.
    if (code === 'newer-copy') await deps.run.survivors?.forks.fingerprint.refresh();
    if (code === 'newer-copy' || code === 'no-leader') lineage.setFailed(successor.secret, code);
    if (sweep.results.includes('ahead')) lineage.setFailed(successor.secret, 'behind');
    if (code === 'no-leader' && lineage.successor?.secret === successor.secret) lineage.setSuccessor(null);
    throw error;
  }
}

async function join<V>(
  deps: RecoveryDeps<V>,
  { secret, base }: Successor,
  sweep: ReplicaSweep,
  dropsWrites: boolean,
): Promise<void> {
  const { tab, run, standIns } = deps;
  const { secret: former, clusterId } = tab.supervisor.keys;
  const copy = await fetchSuccessor(deps, secret, dropsWrites);
  if (copy === null) throw new ClusterError('no-leader', 'failed', UNREACHABLE);
  try {
    await discardReplicas(run, copy, sweep);
    await tab.supervisor.moveTo(copy.keys, copy.run.memberId, async (last) => {
      const { status } = last;
      await last.stopNode();
      const departure = { former, status, standIns: standIns.members, sweep };
      await standIns.close();
      // Check that the other side still has a quorum, because its tabs may be moving here at the same time. Each side
      // stops before it checks, so the two cannot swap places.
      if (!(await catchUp(copy.run))) throw new ClusterError('no-leader', 'failed', UNREACHABLE);
      // Examine the replicas again, because this side could accept writes until its node stopped.
      await discardReplicas(last, copy, sweep);
      last.replica.checkSpace(sweep.results);
      await new Rollbacks(tab.setup.platform.rollbacks, clusterId).carryTo(copy.keys.clusterId);
      await last.end(false);
      // Carry over this cluster's predecessors, but clear each `base`, which identifies the replica that this cluster
      // was created from. The destination may have been created from a different replica, or from none of them.
      const inherited = run.lineage.predecessors.map((each) => ({ ...each, base: NO_BASE }));
      noteMove(deps, { former, keys: copy.keys, base, inherited });
      if (dropsWrites || base?.lastIndex === 0) tab.data.calls.historyChanges += 1;
      await leave(deps, departure, copy);
    });
  } finally {
    // If the join was refused, remove the member that this attempt created in the other room.
    await (isRefused(sweep) && copy.run.isFirstStored ? copy.run.leave() : copy.run.end(false));
  }
}

async function discardReplicas(run: AppHandle, survivor: FetchedCopy, sweep: ReplicaSweep): Promise<void> {
  await sweep.examine(run, await describeSurvivor(run, survivor.run));
  if (isRefused(sweep)) throw newerCopy();
}

/**
 * Returns the fingerprint (data summary) of the room being joined. Fingerprints are normally compared by their leaders'
 * marks, but releases up to 0.4.0 wrote none. If the logs share no mark, this adds the room's digest at the index of
 * this replica's last write. A matching digest proves that this replica is only lagging.
 */
async function describeSurvivor(own: AppHandle, survivor: AppHandle): Promise<Fingerprint> {
  const fingerprint = await survivor.node.fingerprint();
  if (commonIndex(await own.node.fingerprint(), fingerprint) > 0) return fingerprint;
  const { lastWrite = 0 } = (await own.bootstrapState()) ?? {};
  const digest = lastWrite === 0 ? null : await survivor.node.digestAt(lastWrite);
  if (digest === null) return fingerprint;
  return {
    ...fingerprint,
    bases: [...fingerprint.bases, { id: `revision ${lastWrite}`, digest, lastWrite }],
  };
}

function isRefused({ results }: ReplicaSweep): boolean {
  return results.includes('ahead') || results.includes('diverged');
}

/** The former cluster, as the tab saw it before its node stopped. */
interface Departure {
  readonly former: string;
  readonly status: RoomStatus | null;
  readonly standIns: readonly string[];
  readonly sweep: ReplicaSweep;
}

async function leave<V>(
  { tab, run }: RecoveryDeps<V>,
  { former, status, standIns, sweep }: Departure,
  copy: FetchedCopy,
): Promise<void> {
  const hasSiblings = status !== null && siblingsOf(status, standIns).length > 0;
  const isLastTab = status !== null && !hasSiblings && othersOf(status).length === 0;
  if (isLastTab && run.lineage.isForked) copy.run.survivors?.forks.end(run.lineage.clusterTime);
  await copy.run.end(false);
  // Remove any redirect away from the destination, which exists if this browser once moved in the other direction.
  await tab.catalog.undoRedirect(copy.keys.secret);
  // Redirect the old link to the new cluster, unless that could hide writes: either another tab of this browser can
  // still write to the old cluster, or `allowsRedirect` finds the redirect unsafe.
  if ((hasSiblings && status.hasQuorum) || !(await sweep.allowsRedirect()))
    await tab.catalog.remember(copy.keys.secret);
  else await tab.catalog.redirect(former, copy.keys.secret, sweep.examined);
  tab.data.forgetRevisions();
}
