import type { DownloadProgress, NodeStatus } from '../../node/contract/contract.ts';
import { type Electorates, listedVoters, missingVotesIn, reachableOf } from './quorum.ts';

/**
 * The state of a tab's membership, from worst to best.
 *
 * - `removed`: the cluster continues without this member.
 * - `stopped`: the node cannot continue.
 * - `starting`: the node is opening its storage or restarting.
 * - `joining`: the tab is looking for the cluster, or waiting to be added.
 * - `no-quorum`: the tab is a member, but no leader can commit.
 * - `alone`: the tab is the only member.
 * - `ready`: the cluster has a quorum and several members.
 */
export type MemberPhase = 'removed' | 'stopped' | 'starting' | 'joining' | 'no-quorum' | 'alone' | 'ready';

export interface PhaseView {
  readonly phase: MemberPhase;
  /** An explanation for the user, or null if the phase needs none. */
  readonly detail: string | null;
}

/**
 * Derives the tab's phase. `status` is null until the node reports. `isLinked` is true if another tab is connected, and
 * `isRestarting` if the stopped node restarts automatically.
 */
export function phaseOf(
  status: NodeStatus | null,
  stoppedReason: string | null,
  isLinked: boolean,
  isRestarting = false,
): PhaseView {
  if (status?.removed === true) return { phase: 'removed', detail: stoppedReason };
  if (stoppedReason !== null) return { phase: isRestarting ? 'starting' : 'stopped', detail: stoppedReason };
  if (status === null) return { phase: 'starting', detail: 'Opening this tab’s storage' };
  if (status.role === 'joining') {
    const waiting = isLinked
      ? 'Waiting for the leader to add this tab'
      : 'Looking for another tab of this cluster; at least one must be open';
    return { phase: 'joining', detail: describeArrival(status) ?? status.joinRefusal ?? waiting };
  }
  if (!status.hasQuorum) {
    const { length } = status.members.filter(({ kind, reachable }) => kind === 'voter' && !reachable);
    const detail = length === 0 ? 'No leader is known' : `${length} of the voters cannot be reached`;
    return { phase: 'no-quorum', detail };
  }
  return { phase: status.members.length === 1 ? 'alone' : 'ready', detail: null };
}

/**
 * Describes the progress of the download with which a joining or lagging tab catches up, which may take minutes.
 * Returns null if no download is in progress.
 */
export function describeArrival({ arriving }: NodeStatus): string | null {
  if (arriving === undefined) return null;
  const part = arriving === 'entries' ? '' : `: ${describeProgress(arriving)}`;
  return `This tab is getting the cluster’s data${part}`;
}

function describeProgress(progress: DownloadProgress): string {
  if ('percent' in progress) return `${progress.percent} % of ${Math.ceil(progress.bytes / 1e6)} MB`;
  return `${Math.round(progress.receivedBytes / 1e5) / 10} MB so far`;
}

/**
 * Returns the reason to refuse `startAnew()` (docs/decisions/recovery.md), or null if it is allowed because the tab
 * cannot reach a majority of the voters. `status` is null until the node's first report.
 */
export function whyNotStartAnew(
  status: Pick<NodeStatus, 'members' | 'hasQuorum' | 'removed'> | null,
  electorates?: Electorates,
): string | null {
  if (status === null) return 'This tab’s node is still starting.';
  if (status.removed) return 'The cluster has removed this tab and is continuing without it.';
  const missing = missingVotesIn(electorates ?? [listedVoters(status)], reachableOf(status));
  if (!status.hasQuorum && missing > 0) return null;
  return 'This tab reaches a majority of the voters, so its cluster is still available.';
}
