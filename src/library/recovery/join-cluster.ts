import { commonIndex, type Fingerprint } from '../contract/fingerprint.ts';
import type { RoomStatus } from '../contract/room-contract.ts';
import { Rollbacks } from '../rollbacks/rollbacks.ts';
import { ClusterError } from '../../tab/api/cluster-error.ts';
import type { AppHandle } from '../member/app-handle.ts';
import type { ClusterKeys } from '../../tab/net/secret.ts';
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

/** Records the move, so that this browser's other tabs find the successor and its members know its predecessors. */
export function noteMove<V>({ tab, run }: RecoveryDeps<V>, { former, keys, base, inherited }: TabMove): void {
  const lineage = new Lineage(tab.setup.platform, keys.clusterId);
  run.lineage.setSuccessor({ secret: keys.secret, base });
  lineage.addPredecessors(inherited.filter(({ secret }) => secret !== keys.secret));
  lineage.setPredecessor(former, base);
}

/**
 * Moves the tab to another cluster. It discards its replica only after fetching a complete one, which must contain its
 * writes unless `dropsWrites` is set (docs/decisions/recovery.md).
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
    // A recent write may have changed which side should move.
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
      // Clear the predecessors' bases: the other cluster may have started from different replicas of them, or from
      // none.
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
 * Returns the fingerprint of the room being joined. Releases up to 0.4.0 wrote no marks, so the logs may have none in
 * common. In that case, this adds the room's digest at this replica's last write, which can also prove that the replica
 * is only lagging.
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
  if (isLastTab && run.lineage.isForked) copy.run.survivors?.forks.end();
  await copy.run.end(false);
  // Remove any redirect away from the destination, which exists if this browser once moved in the other direction.
  await tab.catalog.undoRedirect(copy.keys.secret);
  // Do not redirect the old link if another tab of this browser may still write to that cluster, or if a redirect could
  // hide writes for another reason.
  if ((hasSiblings && status.hasQuorum) || !(await sweep.allowsRedirect()))
    await tab.catalog.remember(copy.keys.secret);
  else await tab.catalog.redirect(former, copy.keys.secret, sweep.examined);
  tab.data.forgetRevisions();
}
