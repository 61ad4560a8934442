import type { Quorum } from '../../core/session/voting.ts';
import type { MemberView, Role } from '../../node/contract/contract.ts';
import type { RoomStatus } from '../contract/room-contract.ts';
import type { Advice } from './advice.ts';
import { isEssential, outageOf, type Outage } from './outage.ts';
import { phaseOf } from '../../tab/supervisor/phase.ts';
import type { ForkKind } from '../common/departure-messages.ts';
import { problemOf, successorProblem } from './problem.ts';
import type { StatusSources } from './status-sources.ts';
import { withUnreadable } from './unreadable.ts';

/**
 * The lifecycle state of a member's tab:
 *
 * - `starting`: the tab is opening its storage.
 * - `joining`: the tab is looking for the cluster, waiting to be added, or waiting for the cluster time.
 * - `ready`: a leader is known, and writes are possible.
 * - `no-quorum`: too few tabs are reachable to commit writes.
 * - `removed`: the cluster has removed this tab's member, and the tab is about to join as a new one.
 * - `stopped`: this tab's node cannot continue.
 * - `closed`: the cluster was closed, left or deleted.
 */
export type Phase = 'starting' | 'joining' | 'ready' | 'no-quorum' | 'removed' | 'stopped' | 'closed';

export interface ClusterMember extends MemberView {
  /** True if the member's browser is a keeper, even while it is closed. */
  readonly isKeeper: boolean;
}

/** A split brain: the room has two independent sides, which cannot be merged. */
export interface Fork {
  readonly kind: ForkKind;
  /** True if a tab of the other side is currently reachable. */
  readonly isOtherSideOpen: boolean;
}

export interface ClusterStatus {
  /** `ready`: the tab can write. docs/troubleshooting.md explains the other phases. */
  readonly phase: Phase;
  /** A message for the user. Null: there is no problem. */
  readonly message: string | null;
  /** The one thing that this tab's user can do about `message`. Null: there is nothing to do. */
  readonly advice: Advice | null;
  /** True if a leader can commit writes now. */
  readonly hasQuorum: boolean;
  /** Why writes are not possible, and which members must come back. Null unless the phase is `no-quorum`. */
  readonly outage: Outage | null;
  /** True if closing this tab would make the room unavailable to other browsers or to guests. An app can warn its user. */
  readonly isEssential: boolean;
  /** True if there is no quorum and another tab has created a successor. `joinOtherSide` joins it. */
  readonly hasSuccessor: boolean;
  /** The fork (split brain) that is currently reported, or null if there is none. */
  readonly fork: Fork | null;
  /** True if `fork` is not null. */
  readonly isForked: boolean;
  /** The policy chosen by the cluster's creator. Null until this tab has joined. */
  readonly quorum: Quorum | null;
  /** This tab's role in Raft, such as `leader` or `follower`. */
  readonly role: Role;
  /** This tab's name in the cluster, such as `A`. Null: it has none yet. */
  readonly name: string | null;
  /** The leader's name. */
  readonly leader: string | null;
  /** All members, also those whose tabs are closed. Guests are not among them. */
  readonly members: readonly ClusterMember[];
  /** The connection to the signaling server. `none`: the cluster was opened without one. */
  readonly signaling: 'connecting' | 'connected' | 'lost' | 'none';
  /** How many tabs have failed to connect for ten seconds, even through the signaling server. */
  readonly failedConnections: number;
}

export const CLOSED: ClusterStatus = {
  phase: 'closed',
  message: 'This cluster was closed.',
  advice: null,
  hasQuorum: false,
  outage: null,
  isEssential: false,
  hasSuccessor: false,
  fork: null,
  isForked: false,
  quorum: null,
  role: 'stopped',
  name: null,
  leader: null,
  members: [],
  signaling: 'none',
  failedConnections: 0,
};

export const DELETED: ClusterStatus = { ...CLOSED, message: 'This cluster was deleted from this browser.' };

export function clusterStatus(sources: StatusSources): ClusterStatus {
  const { status, stoppedReason, isRestarting, signaling, isLinked } = sources;
  const { phase } = phaseOf(status, stoppedReason, isLinked, isRestarting);
  const outage = phase === 'no-quorum' && status !== null ? outageOf(status, sources) : null;
  const isStuck = phase === 'joining' ? status?.leader === null : outage !== null && outage.needed > 0;
  const hasSuccessor = sources.knowsSuccessor && isStuck;
  const { reported, otherSide } = sources;
  const hasQuorum = phase === 'alone' || phase === 'ready';
  const problem =
    hasSuccessor && sources.move !== 'start-anew'
      ? successorProblem(sources)
      : withUnreadable(problemOf(phase, outage, sources), sources);
  return {
    phase: hasQuorum ? (sources.lacksTime ? 'joining' : 'ready') : phase,
    message: problem?.message ?? null,
    advice: problem?.advice ?? null,
    hasQuorum,
    outage,
    isEssential: hasQuorum && status !== null && isEssential(status, sources, sources.servesGuests),
    hasSuccessor,
    fork: reported && { kind: reported, isOtherSideOpen: otherSide !== null },
    isForked: reported !== null,
    quorum: status?.role === 'joining' ? null : (status?.voting?.policy.quorum ?? null),
    role: stoppedReason === null ? (status?.role ?? 'joining') : 'stopped',
    name: status?.name ?? null,
    leader: status?.leader ?? null,
    members: status === null ? [] : membersOf(status),
    signaling: signaling.state,
    failedConnections: sources.failedConnections,
  };
}

/**
 * Returns the members for the public status. During a handover, the old voters are reported as voters, because the
 * cluster still needs them. Without a quorum, the newest configuration is used instead, to match `status.outage`.
 */
function membersOf({ members, voting, hasQuorum }: RoomStatus): readonly ClusterMember[] {
  const former = voting?.formerVoters ?? [];
  const all = members.map((member) => ({
    ...member,
    isKeeper: voting?.keepers?.includes(member.id) === true,
  }));
  if (!hasQuorum || former.length === 0) return all;
  return all.map((member) => ({ ...member, kind: former.includes(member.id) ? 'voter' : 'learner' }));
}
