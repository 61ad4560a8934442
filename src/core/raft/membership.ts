import type { MemberId } from '../common/ids.ts';
import { hearObserver, mayPropose } from './children.ts';
import { allMembers, applyChanges, findMember, isVoter, leaveJoint, voters } from './configuration.ts';
import { hasGreeted, keepsOut } from './cluster-versions.ts';
import type { Configuration } from './log-entry.ts';
import { JOIN_REQUEST, type ConfigurationChange, type JoinRequest, type RemovedNotice } from './message.ts';
import { appendAsLeader, broadcastHeartbeat, tellCommitIndexToAll } from './replication.ts';
import {
  becomeFollower,
  configurationInForce,
  configurationUpTo,
  isFull,
  isTransferring,
  leaveParent,
  ownKind,
  reject,
  send,
  trace,
  type Leadership,
  type Raft,
} from './state.ts';
import { dueChanges, longestAway } from './server-placement.ts';

/** Membership: joint consensus, learners, replacement of lost voters (dissertation, chapter 4). */

/** A join rejection expires after this many further join requests have gone unanswered. */
const REJECTION_EXPIRY_REQUESTS = 4;

export type ChangeResult =
  | { readonly ok: true; readonly index: number }
  | { readonly ok: false; readonly reason: string };

/**
 * Appends the configuration that results from `changes`, if the leader may change it now. `absent` names the learners
 * that the changes remove for their absence.
 */
export function changeConfiguration(
  raft: Raft,
  changes: readonly ConfigurationChange[],
  absent: readonly MemberId[] = [],
): ChangeResult {
  const { configuration } = configurationInForce(raft);
  if (!mayChange(raft) || configuration.outgoing !== null) {
    return { ok: false, reason: 'another change is in progress; try again in a moment' };
  }
  const next = applyChanges(configuration, changes, raft.options.memberNames);
  if (!next.ok) return next;
  const notice = absent.length > 0 ? raft.rules.entryBeforeEviction(absent) : null;
  if (notice !== null) appendAsLeader(raft, notice);
  const isDirect =
    raft.options.soleVoterSkipsJoint === true && raft.rules.isSoleVoter(voters(configuration), raft.id);
  if (!isDirect || next.configuration.outgoing === null)
    return { ok: true, index: appendConfiguration(raft, next.configuration) };
  // A sole voter can skip joint consensus, because it alone is the old majority: once its disk has the new
  // configuration, the old one cannot elect a leader. Block all messages and commits until that write is durable.
  raft.disk.termSequence = raft.disk.lastSequence + 1;
  return { ok: true, index: appendConfiguration(raft, leaveJoint(next.configuration)) };
}

function appendConfiguration(raft: Raft, configuration: Configuration): number {
  const index = appendAsLeader(raft, { kind: 'configuration', configuration });
  const { leadership } = raft;
  for (const id of leadership?.progress.keys() ?? []) {
    if (findMember(configuration, id) === null) leadership?.progress.delete(id);
  }
  return index;
}

function mayChange(raft: Raft): boolean {
  return raft.rules.mayChangeConfiguration(
    raft.log.termAt(raft.commitIndex),
    raft.term,
    configurationInForce(raft).index,
    raft.commitIndex,
  );
}

/** Leaves a joint configuration, or starts an automatic change if one is due. The leader calls this on every tick. */
export function maintainConfiguration(raft: Raft, leadership: Leadership): void {
  // Append nothing during a leadership transfer: the target could lose its election if it lacked the new entry.
  if (!mayChange(raft) || isTransferring(raft)) return;
  const { configuration } = configurationInForce(raft);
  if (configuration.outgoing !== null) {
    appendConfiguration(raft, leaveJoint(configuration));
    return;
  }
  const changes = dueChanges(raft, leadership);
  if (changes.length === 0) return;
  const absent = changes.flatMap(({ kind, id }) => (kind === 'remove' ? id : []));
  changeConfiguration(raft, changes, absent);
}

// ── Joining and leaving ─────────────────────────────────────────────────────────────────────────

/**
 * Acts on new links at once, without waiting for a tick. The leader sends a heartbeat; a server that wants to join
 * asks the servers that it can now reach.
 */
export function handleLinks(raft: Raft, linked: readonly MemberId[], reached: readonly MemberId[]): void {
  raft.membership.linked = linked;
  if (raft.leadership !== null) {
    for (const id of reached) callAgain(raft.leadership, id);
    broadcastHeartbeat(raft, raft.leadership);
  } else if (wantsToJoin(raft)) askToJoin(raft, reached);
}

/** Resets a member's heartbeat rate limit. Called when a member that was away may have returned. */
function callAgain({ progress }: Leadership, id: MemberId): void {
  const known = progress.get(id);
  if (known !== undefined) known.calledAtTick = 0;
}

/** A server outside the configuration keeps asking every server that it can reach to have it added. */
export function repeatJoinRequest(raft: Raft): void {
  if (wantsToJoin(raft) && raft.ticks % raft.options.joinTicks === 0) askToJoin(raft, raft.membership.linked);
}

export function wantsToJoin(raft: Raft): boolean {
  if (raft.observers.parent !== null) return false; // its parent sends the join requests
  const kind = ownKind(raft);
  // A learner that knows no leader asks to join again, because the entry that added it may never have been committed.
  // A voter may need to ask too: it may have been removed, with no voter that it knows left to tell it.
  const asksAgain = kind === 'learner' || raft.options.votersAskToRejoin === true;
  return !raft.membership.isRemoved && (kind === null || (asksAgain && raft.leader === null));
}

function askToJoin(raft: Raft, whom: readonly MemberId[]): void {
  for (const to of whom) sendJoinRequest(raft, to);
}

/**
 * Sends a join request. If the receiver has greeted, the request also asks it for entries (`after`). That part
 * is omitted if this server's committed configuration includes it, because current and removed members never become
 * observers.
 */
export function sendJoinRequest(raft: Raft, to: MemberId): void {
  const { id: from, term, commitIndex } = raft;
  const memberAt = knownMembership(raft);
  const wish = memberAt === 0 && hasGreeted(raft, to) ? { after: commitIndex } : {};
  send(raft, { type: 'joinRequest', from, to, term, joiner: from, memberAt, ...wish });
}

/** The index of the newest configuration that is known to be committed, if it names this server; else 0. */
function knownMembership(raft: Raft): number {
  const { index, configuration } = configurationUpTo(raft, raft.commitIndex);
  return findMember(configuration, raft.id) === null ? 0 : index;
}

/** Handles a join request. One that cannot be granted now is dropped, because the joiner keeps retrying. */
export function handleJoinRequest(raft: Raft, message: JoinRequest): void {
  const { from, joiner, memberAt, after } = message;
  const isChild = raft.observers.children.has(from);
  const isProposed = mayPropose(raft, from);
  if (after !== undefined && from === joiner) hearObserver(raft, from, after);
  if (!isProposed) return;
  if (raft.leadership !== null) {
    const { configuration } = configurationInForce(raft);
    // A server may ask for itself. Only a member or an observer may forward another server's request.
    if (from !== joiner && !isChild && findMember(configuration, from) === null) {
      reject(raft, message.from, message.type, 'it asks for another server');
      return;
    }
    if (findMember(configuration, joiner) !== null) callAgain(raft.leadership, joiner);
    else if (!dismissFormer(raft, message) && !keepsOut(raft, joiner, after) && !isTransferring(raft))
      admit(raft, raft.leadership, configuration, joiner);
  } else if (raft.leader !== null && (from === joiner || isChild)) {
    const envelope = { from: raft.id, to: raft.leader, term: raft.term };
    const known = after !== undefined && hasGreeted(raft, raft.leader) ? { after } : {};
    send(raft, { type: 'joinRequest', ...envelope, joiner, memberAt, ...known });
  }
}

/** The maximum number of new members that may catch up at the same time. Other joiners must retry. */
const MAX_JOINING = 3;
/** A newcomer that is still catching up after this long no longer counts towards `MAX_JOINING`. */
const JOINING_MS = 5000;

function isBusyWithNewcomers({ ticks, options }: Raft, { progress, electedAtTick }: Leadership): boolean {
  // Count only members added since the election. Older members may be absent, and must not block new ones.
  const oldest = Math.max(electedAtTick, ticks - JOINING_MS / options.tickMs);
  let joining = 0;
  for (const { isCaughtUp, sinceTick } of progress.values())
    if (!isCaughtUp && sinceTick > oldest) joining += 1;
  return joining >= MAX_JOINING;
}

/** Adds the joiner as a learner. If the cluster is full, the joiner replaces the learner that has been away longest. */
function admit(raft: Raft, leadership: Leadership, { members }: Configuration, joiner: MemberId): void {
  if (isBusyWithNewcomers(raft, leadership)) return;
  const leaving = isFull(raft) ? longestAway(raft, leadership) : null;
  if (isFull(raft) && leaving === null) {
    const reason = `The cluster has ${members.length} members, which is the most that it can have, and none is away.`;
    const result = { outcome: 'failed', code: 'change-refused', reason } as const;
    const envelope = { from: raft.id, to: joiner, term: raft.term };
    send(raft, { type: 'forwardResponse', ...envelope, request: JOIN_REQUEST, attempt: 0, result });
    return;
  }
  const absent = leaving === null ? [] : [leaving];
  const removals = absent.map((id): ConfigurationChange => ({ kind: 'remove', id }));
  changeConfiguration(raft, [...removals, { kind: 'add-learner', id: joiner }], absent);
}

/** Records why the leader rejected this server's join request. */
export function handleJoinRejection(
  raft: Raft,
  { outcome, reason }: { outcome: string; reason: string },
): void {
  if (outcome === 'failed' && wantsToJoin(raft))
    raft.membership.joinRejection = { reason, atTick: raft.ticks };
}

/** Returns why the leader rejected this server's join request, or null if there is no recent rejection. */
export function joinRejection(raft: Raft): string | null {
  const { options, ticks } = raft;
  const rejection = raft.membership.joinRejection;
  if (rejection === null || !wantsToJoin(raft)) return null;
  return ticks - rejection.atTick <= REJECTION_EXPIRY_REQUESTS * options.joinTicks ? rejection.reason : null;
}

/**
 * Tells a joiner that was a member before that it has been removed; it can come back only under a new identity. This
 * server finds the former membership in its log or, if that part is compacted, in the joiner's `memberAt`. Returns
 * false if the joiner is not known as a former member.
 */
function dismissFormer(raft: Raft, { joiner, memberAt }: JoinRequest): boolean {
  const { index } = configurationInForce(raft);
  // Send no notice while the configuration is uncommitted, because the removal could still be undone.
  if (index > raft.commitIndex) return false;
  const isNamed = raft.configurations.some(({ configuration }) => findMember(configuration, joiner) !== null);
  if (!isNamed && (memberAt === 0 || memberAt >= index)) return false;
  sendRemovedNotice(raft, joiner, index);
  return true;
}

/** The voters, if this server leads and the configuration is committed and not joint; else null. */
export function settledVoters(raft: Raft): readonly MemberId[] | null {
  const { index, configuration } = configurationInForce(raft);
  if (raft.role !== 'leader' || configuration.outgoing !== null || index > raft.commitIndex) return null;
  return voters(configuration);
}

/**
 * Handles a newly committed configuration. The leader notifies each member that was removed. A server that was itself
 * removed leaves the cluster, and a leader that lost its vote steps down.
 */
export function onConfigurationCommitted(raft: Raft, index: number): void {
  const position = raft.configurations.findIndex((known) => known.index === index);
  const current = raft.configurations[position]?.configuration;
  const previous = raft.configurations[position - 1]?.configuration;
  if (current === undefined || previous === undefined) return;
  for (const { id } of allMembers(previous)) {
    const isOut = findMember(current, id) === null;
    if (isOut && id !== raft.id && raft.leadership !== null) sendRemovedNotice(raft, id, index);
  }
  const { leadership } = raft;
  const stepsDown = leadership !== null && !isVoter(current, raft.id);
  // Send the commit index before stepping down, or the members would not learn it until the next election.
  if (stepsDown) tellCommitIndexToAll(raft, leadership);
  if (stepsDown && raft.options.handsOverOnStepDown) startElection(raft, leadership, current);
  if (findMember(current, raft.id) === null && findMember(previous, raft.id) !== null)
    leaveCluster(raft, index);
  else if (stepsDown) becomeFollower(raft, raft.term, null);
}

/** A leader that steps down tells the voter with the longest log to campaign, which saves an election timeout. */
function startElection(raft: Raft, { progress }: Leadership, configuration: Configuration): void {
  const matchIndexOf = (id: MemberId): number => progress.get(id)?.matchIndex ?? 0;
  const [to] = [...voters(configuration)].sort((a, b) => matchIndexOf(b) - matchIndexOf(a));
  if (to !== undefined) send(raft, { type: 'timeoutNow', from: raft.id, to, term: raft.term });
}

/** Dissertation §4.2.2: a server leaves once a configuration without it is committed. A leader steps down then. */
function leaveCluster(raft: Raft, index: number): void {
  // Leave only if this is the latest configuration, because a later one may add this server again.
  if (configurationInForce(raft).index === index && raft.rules.leavesWhenRemoved()) becomeRemoved(raft);
}

export function becomeRemoved(raft: Raft): void {
  leaveParent(raft);
  becomeFollower(raft, raft.term, null);
  raft.membership.isRemoved = true;
  trace(raft, { kind: 'removed', term: raft.term });
}

/** Tells a candidate that it was removed, if the configuration is committed and does not name it. */
export function dismissStranger(raft: Raft, from: MemberId): void {
  const { index, configuration } = configurationInForce(raft);
  if (index > 0 && index <= raft.commitIndex && findMember(configuration, from) === null) {
    sendRemovedNotice(raft, from, index);
  }
}

function sendRemovedNotice(raft: Raft, to: MemberId, configurationIndex: number): void {
  send(raft, { type: 'removedNotice', from: raft.id, to, term: raft.term, configurationIndex });
}

/**
 * Marks this server as removed, unless the notice is stale. It is stale if this server has a later configuration, which
 * may include it again, and that configuration is committed or has at least the notice's term. Without the last
 * condition, an uncommitted entry from a deposed leader would make a removed server ignore notices forever.
 *
 * Comparing the two servers' current terms would be wrong, because a removed server can have the higher term.
 */
export function handleRemovedNotice(raft: Raft, { configurationIndex, term }: RemovedNotice): void {
  const { index } = configurationInForce(raft);
  const isOvertaken = configurationIndex < index && term <= (raft.log.termAt(index) ?? 0);
  const isOld = configurationIndex < configurationUpTo(raft, raft.commitIndex).index;
  if (!raft.membership.isRemoved && !isOld && !isOvertaken) becomeRemoved(raft);
}
