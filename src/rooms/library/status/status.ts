import type { Quorum } from '../../../core/session/voting.ts';
import type { MemberView, Role } from '../../../node/contract/contract.ts';
import type { RoomStatus } from '../contract/room-contract.ts';
import type { Advice } from './advice.ts';
import { isEssential, outageOf, type Outage } from './outage.ts';
import { phaseOf } from '../../../tab/supervisor/phase.ts';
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
 *
 * A tab returns to `starting` if the browser closes its database, as Safari does in the background. Its locks are lost
 * and writes in flight are `unknown`, but watches continue and new calls wait. It changes its name if another tab has
 * claimed its replica. After five failed restarts, it stops and asks for a reload, which WebKit needs if its network
 * process has ended. No data is lost.
 *
 * An absent non-voter is removed after an hour, or 30 days in a room with keepers, or at once if the room is full and
 * another tab wants to join. Each new leader restarts this timer. When the tab returns, it gets a new name and
 * downloads the data again, and the browser keeps the old replica until then:
 *
 * - Reads and writes wait in order, up to their `timeoutMs`. Open views, watches and lock requests continue.
 * - Local reads, views, `export` and `startAnew` use the old replica, unless another tab is running it. New watches,
 *   presences and `liveInvitations` wait until the tab has joined.
 * - A write that was already sent to a leader becomes `unknown`, and pending calls from before it fail.
 * - If both replicas do not fit, the tab stops until you free space. If another browser has the room, you can instead
 *   call `deleteCluster` and open the link again.
 */
export type Phase = 'starting' | 'joining' | 'ready' | 'no-quorum' | 'removed' | 'stopped' | 'closed';

export interface ClusterMember extends MemberView {
  /** True if the member's browser is a keeper, even while it is closed. */
  readonly isKeeper: boolean;
}

/**
 * A split brain: the room has two independent sides, which cannot be merged.
 *
 * The sides must be online together to detect a fork, unless a guest visits both. A report expires after a week without
 * contact. A sleeping device counts as open for as long as the signaling server lists it. A fork is
 * detected however long ago it began.
 *
 * Tabs compare their replicas when they connect, so no replica or view mixes two histories, even if a browser profile
 * was copied or reverted. A tab that has acknowledged or displayed a write either keeps it or reports a fork.
 * docs/guarantees.md has the two exceptions.
 *
 * - A copied browser without writes of its own adopts the newer data silently, with the effects of `joinOtherSide`. It
 *   becomes a new member if the others can tell that it forgot a vote or a stored write.
 * - A reverted voter stays `joining` until a majority adds it. If the other voters are too few for that, it keeps its
 *   old vote until that is transferred. If most voters were reverted, or the profile is from before it became a voter,
 *   the majority is gone.
 * - When in doubt, tabs report a fork. Timers and invitations count as writes, and an `unknown` write or an old
 *   deletion of an ephemeral key may count too.
 * - A fork is also reported if the source tab closes during the download of a newer replica, so reopen it. The browser
 *   needs space for both replicas.
 * - A guest whose member was reverted to before its invitation is `revoked`. Reload it once the member has caught up.
 */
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
  /**
   * Why writes are not possible, and which members must come back. Null unless the phase is `no-quorum`.
   *
   * A returning browser may reveal that the voters have since changed. A tab that was closed for a while can ask for a
   * voter that has called `leave`, or for users although a keeper has joined. Open a member with a newer replica, or
   * the browser that left, unless it has deleted the room.
   */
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
  /**
   * All members, also those whose tabs are closed. Guests are not among them.
   *
   * Promotions appear once they are committed. A closed tab's member and replica are removed after 15 seconds, if
   * another tab of that browser is open and has the data. An unreadable replica is kept, with a logged warning.
   */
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
