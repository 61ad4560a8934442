import type { NodeStatus } from '../../node/contract/contract.ts';
import { ClusterError } from '../api/cluster-error.ts';
import type { AppHandle } from '../member/app-handle.ts';
import type { ClusterKeys } from '../net/secret.ts';
import { othersOf, siblingsOf } from '../status/outage.ts';
import {
  Lineage,
  NO_BASE,
  REVISION_GAP,
  type Base,
  type Predecessor,
  type Successor,
} from '../successors/lineage.ts';
import { compareLogs } from '../supervisor/votes.ts';
import { newerCopy } from './change-copy.ts';
import { fetchSuccessor, type FetchedCopy } from './fetch-successor.ts';
import type { RecoveryDeps } from './recovery-deps.ts';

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

/** The other tabs of this browser learn of the successor, and the successor's members learn whom to call. */
export function noteMove<V>({ tab, run }: RecoveryDeps<V>, { former, keys, base, inherited }: TabMove): void {
  const lineage = new Lineage(tab.setup.platform, keys.clusterId);
  run.lineage.setSuccessor({ secret: keys.secret, base });
  lineage.addPredecessors(inherited.filter(({ secret }) => secret !== keys.secret));
  lineage.setPredecessor(former, base);
}

/**
 * Moves the tab to another cluster. It gives up its copy only for a complete one that has its writes, unless it may drop
 * them (docs/decisions/0030).
 */
export async function joinCluster<V>(
  deps: RecoveryDeps<V>,
  successor: Successor,
  dropsWrites: boolean,
): Promise<void> {
  const { lineage } = deps.run;
  try {
    await join(deps, successor, dropsWrites);
  } catch (error) {
    // The advice must change: to dropping the writes, or to founding a cluster.
    const code = error instanceof ClusterError ? error.code : null;
    if (code === 'newer-copy' || code === 'no-leader') lineage.setFailed(successor.secret, code);
    if (code === 'no-leader' && lineage.successor?.secret === successor.secret) lineage.setSuccessor(null);
    throw error;
  }
}

async function join<V>(
  deps: RecoveryDeps<V>,
  { secret, base }: Successor,
  dropsWrites: boolean,
): Promise<void> {
  const { tab, run } = deps;
  const former = tab.supervisor.keys.secret;
  if (!dropsWrites && base !== null) await checkCopies(deps, base);
  const copy = await fetchSuccessor(deps, secret, dropsWrites);
  if (copy === null) throw new ClusterError('no-leader', 'failed', UNREACHABLE);
  try {
    const checked = dropsWrites ? null : (base ?? withoutGap(await copy.run.replica.guessBase()));
    if (checked !== null && base === null) await checkCopies(deps, checked);
    await tab.supervisor.moveTo(copy.keys, copy.run.memberId, async (last) => {
      const { status } = last;
      await stop(last, checked);
      // The other cluster may have begun with other copies of these, or with none.
      const inherited = run.lineage.predecessors.map((each) => ({ ...each, base: NO_BASE }));
      noteMove(deps, { former, keys: copy.keys, base, inherited });
      if (dropsWrites) tab.data.calls.historyChanges += 1;
      await leave(deps, former, status, copy);
    });
  } finally {
    await copy.run.end(false);
  }
}

/**
 * A tab of release 0.2.0 forwards every successor without its base, even one whose log starts with the gap. A guess
 * that is too low only makes the joiner compare the keys.
 */
function withoutGap(guess: Base): Base {
  return guess.lastIndex < REVISION_GAP ? guess : { ...guess, lastIndex: guess.lastIndex - REVISION_GAP };
}

/** The invitation will lead to the successor in the whole browser, so the newest copy of any of its tabs counts. */
async function checkCopies<V>({ run, standIns }: RecoveryDeps<V>, base: Base): Promise<void> {
  // In a fork, an older log may be that of a restored or copied browser, with writes of its own.
  const end = run.lineage.isForked ? NO_BASE : base;
  const state = await run.survivors?.election.ownCopyAfter(end, () => standIns.isSearching);
  if (state && !(await run.replica.hasKeysOf(base, state))) throw newerCopy();
}

/** The tab may have written since its copies were checked. So its own copy is checked again, once it accepts no more writes. */
async function stop(last: AppHandle, base: Base | null): Promise<void> {
  const end = await last.stopNode();
  const isLonger = base !== null && compareLogs(end, base) > 0;
  if (isLonger && !(await last.replica.hasKeysOf(base, await last.bootstrapState()))) throw newerCopy();
  await last.end(false);
}

/** `status` is the last one of the former cluster. */
async function leave<V>(
  { tab, run, standIns }: RecoveryDeps<V>,
  former: string,
  status: NodeStatus | null,
  copy: FetchedCopy,
): Promise<void> {
  const hasSiblings = status !== null && siblingsOf(status, standIns.members).length > 0;
  const isLastTab = status !== null && !hasSiblings && othersOf(status).length === 0;
  if (isLastTab && run.lineage.isForked) copy.run.survivors?.forks.end();
  await Promise.all([standIns.close(), copy.run.end(false)]);
  // This browser may have left the other side of a fork for this one.
  await tab.catalog.undoRedirect(copy.keys.secret);
  // Another tab of this browser may keep writing to the former cluster. Its invitation must then still lead there.
  if (hasSiblings && status.hasQuorum) await tab.catalog.remember(copy.keys.secret);
  else await tab.catalog.redirect(former, copy.keys.secret);
  tab.data.forgetRevisions();
}
