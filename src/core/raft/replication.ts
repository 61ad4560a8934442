import { assert } from '../common/assert.ts';
import type { MemberId } from '../common/ids.ts';
import { allMembers, findMember, isQuorum } from './configuration.ts';
import { isHeldBack } from './idle-learners.ts';
import { totalBytes } from './log.ts';
import type { LogEntry, Payload } from './log-entry.ts';
import { checkEntries, isOutdated, versionOnlySnapshot } from './cluster-versions.ts';
import type {
  AppendRequest,
  AppendResponse,
  Heartbeat,
  HeartbeatResponse,
  SnapshotRequest,
  SnapshotResponse,
} from './message.ts';
import { headStartTicks, quietTicks } from './pace.ts';
import * as progressOf from './progress.ts';
import { createProgress, type Progress } from './progress.ts';
import { msSinceQuiescence } from './quiescence.ts';
import { retryTick } from './retry.ts';
import { advanceSnapshot, offerSnapshot, resumeSnapshot, sendSnapshot } from './snapshot-sender.ts';
import {
  becomeFollower,
  configurationInForce,
  leaveParent,
  reject,
  rejectStranger,
  resetElectionTimer,
  send,
  setLeader,
  setRole,
  trace,
  type Leadership,
  type Raft,
} from './state.ts';
import { isAway } from './server-placement.ts';

// ── The log of this server ──────────────────────────────────────────────────────────────────────

function appendToLog(raft: Raft, entry: LogEntry): void {
  raft.log.append(entry);
  const { payload } = entry;
  if (payload.kind === 'command') raft.logTimeMs = Math.max(raft.logTimeMs, payload.timeMs);
  if (payload.kind === 'level') raft.versions.history.push({ index: entry.index, level: payload.level });
  if (payload.kind !== 'configuration') return;
  const { configuration } = payload;
  raft.configurations.push({ index: entry.index, configuration });
  if (findMember(configuration, raft.id) !== null) raft.membership.isRemoved = false;
  trace(raft, { kind: 'configuration', index: entry.index, configuration });
}

/** Removes entries from a follower's log. Committed entries are never removed (§5.3, §5.4). */
function truncateLog(raft: Raft, from: number): void {
  assert(from > raft.commitIndex, `entry ${from} is not committed when it is removed`);
  raft.log.truncateFrom(from);
  raft.configurations = raft.configurations.filter(({ index }) => index < from);
  raft.versions.history = raft.versions.history.filter(({ index }) => index < from);
  raft.disk.durableIndex = Math.min(raft.disk.durableIndex, from - 1);
  // Exclude the removed indexes from all writes in flight. Otherwise, completing such a write would mark a new entry at
  // the same index as durable before it is stored (the ABA problem of asynchronous storage).
  for (const write of raft.disk.writes) write.lastIndex = Math.min(write.lastIndex, from - 1);
  if (from < raft.unwritten.from) {
    raft.unwritten.removeFrom = Math.min(raft.unwritten.removeFrom ?? from, from);
    raft.unwritten.from = from;
  }
  trace(raft, { kind: 'truncate', from });
}

// ── Leader ──────────────────────────────────────────────────────────────────────────────────────

export function becomeLeader(raft: Raft): void {
  raft.leadership = {
    progress: new Map(),
    electedAtTick: raft.ticks,
    promotedOnRequest: false,
    readRound: 0,
    confirmedRound: 0,
    roundReadIndex: 0,
    roundReads: new Map(),
    waitingReads: new Map(),
    heldReads: new Map(),
    unoffered: new Map(),
    offeredIndex: 0,
    offerRounds: 0,
  };
  setRole(raft, 'leader');
  setLeader(raft, raft.id);
  raft.heartbeatElapsedTicks = 0;
  raft.logTimeMs =
    raft.rules.logTimeOfLeader(raft.logTimeMs, newestCommandTime(raft)) + msSinceQuiescence(raft);
  for (const { id } of allMembers(configurationInForce(raft).configuration)) {
    // Start probing each follower's log at the entry that is appended below.
    if (id !== raft.id) raft.leadership.progress.set(id, createProgress(raft.log.lastIndex + 1, raft.ticks));
  }
  // §8: a leader learns the commit index by committing an entry of its own term.
  appendAsLeader(raft, raft.rules.firstEntry());
}

function newestCommandTime(raft: Raft): number {
  const { log } = raft;
  const { index: deliveredIndex, timeMs: deliveredTimeMs } = raft.delivered;
  for (let index = log.lastIndex; index > deliveredIndex; index -= 1) {
    const { payload } = log.at(index);
    if (payload.kind === 'command') return payload.timeMs;
  }
  return deliveredTimeMs;
}

export function appendAsLeader(raft: Raft, payload: Payload): number {
  const index = raft.log.lastIndex + 1;
  appendToLog(raft, { index, term: raft.term, payload });
  return index;
}

/** Returns the leader's progress record for `id`, creating it on first use. Null for the leader and non-members. */
function progressOfMember(raft: Raft, leadership: Leadership, id: MemberId): Progress | null {
  const known = leadership.progress.get(id);
  if (known !== undefined) return known;
  if (id === raft.id || findMember(configurationInForce(raft).configuration, id) === null) return null;
  // Start probing the member's log at the last entry, which is the configuration that adds it.
  const progress = createProgress(raft.log.lastIndex, raft.ticks);
  progress.isJoining = true;
  leadership.progress.set(id, progress);
  return progress;
}

/**
 * Sends each follower the entries that it lacks, as far as its window allows. Runs at the end of each leader's turn.
 * A new commit index travels with the next entries (§5.3) or, if there are none, with the next tick.
 */
export function replicate(raft: Raft, leadership: Leadership): void {
  const { configuration } = configurationInForce(raft);
  for (const { id } of allMembers(configuration)) {
    const progress = progressOfMember(raft, leadership, id);
    if (progress === null || isHeldBack(raft, configuration, id, progress)) continue;
    while (progress.nextIndex <= raft.log.lastIndex && !progressOf.isPaused(progress, raft.options))
      sendAppend(raft, id, progress);
  }
}

/** Sends the commit index to a member that was not told it yet. */
export function tellCommitIndex(raft: Raft, leadership: Leadership, to: MemberId): void {
  const progress = progressOfMember(raft, leadership, to);
  if (progress === null || progressOf.isPaused(progress, raft.options)) return;
  if (progress.commitIndexSent < raft.commitIndex) sendAppend(raft, to, progress);
}

/**
 * Sends the commit index to the members, except for learners that are away or whose entries are being delayed. Members
 * with an append in flight are also skipped: they get the index after they respond, or with the next entries.
 */
export function tellCommitIndexToAll(raft: Raft, leadership: Leadership): void {
  const { configuration } = configurationInForce(raft);
  for (const { id } of allMembers(configuration)) {
    const progress = leadership.progress.get(id);
    if (progress?.inflight.length !== 0 || isAway(raft, configuration, id, progress)) continue;
    if (!isHeldBack(raft, configuration, id, progress)) tellCommitIndex(raft, leadership, id);
  }
}

function sendAppend(raft: Raft, to: MemberId, progress: Progress): void {
  if (isOutdated(raft, to)) {
    // Tell the member that its release is too old. Skip this if it has stored the whole log, including the upgrade
    // entry: it must then support the cluster version, and has just not announced that yet.
    if (progress.matchIndex < raft.log.lastIndex) sendSnapshot(raft, to, progress, versionOnlySnapshot(raft));
    return;
  }
  const prevIndex = progress.nextIndex - 1;
  const prevTerm = raft.log.termAt(prevIndex);
  if (prevTerm === null) {
    offerSnapshot(raft, to, progress);
    return;
  }
  const entries = raft.log.batch(
    progress.nextIndex,
    progressOf.messageBytes(progress, raft.options.maxAppendBytes),
  );
  const { id: from, term, commitIndex } = raft;
  send(raft, { type: 'appendRequest', from, to, term, prevIndex, prevTerm, entries, commitIndex });
  progress.commitIndexSent = commitIndex;
  const bytes = totalBytes(entries);
  progressOf.recordSent(progress, prevIndex + entries.length, bytes);
  if (entries.length === 0) return;
  progress.suppliedAtTick = raft.ticks;
  progress.retryAtTick = retryTick(raft, Math.max(bytes, progress.inflightBytes));
}

export function broadcastHeartbeat(raft: Raft, leadership: Leadership): void {
  raft.heartbeatElapsedTicks = 0;
  const { configuration } = configurationInForce(raft);
  for (const { id } of allMembers(configuration)) {
    const progress = progressOfMember(raft, leadership, id);
    if (progress === null) continue;
    const quiet = quietTicks(raft, configuration, id, progress);
    if (quiet > 0) {
      const { calledAtTick } = progress;
      if (raft.ticks - calledAtTick < quiet) continue;
      progress.calledAtTick = raft.ticks - (calledAtTick === 0 ? headStartTicks(raft, configuration, id) : 0);
      if (isAway(raft, configuration, id, progress) && raft.ticks >= progress.retryAtTick)
        progressOf.abandonTransfer(progress);
    }
    const { id: from, term } = raft;
    const commitIndex = raft.rules.commitIndexForFollower(raft.commitIndex, progress.matchIndex);
    send(raft, { type: 'heartbeat', from, to: id, term, commitIndex, readRound: leadership.readRound });
    progress.commitIndexSent = Math.max(progress.commitIndexSent, commitIndex);
  }
}

export function handleAppendResponse(raft: Raft, message: AppendResponse): void {
  const progress = heardFrom(raft, message.from, message.type);
  if (progress === null) return;
  const { result } = message;
  if (result.kind === 'accepted') {
    if (result.matchIndex > raft.log.lastIndex) {
      reject(raft, message.from, message.type, 'it acknowledges entries that were never sent');
      return;
    }
    progressOf.recordAccepted(progress, result.matchIndex);
    recordRound(raft, progress);
    return;
  }
  if (progressOf.isStaleRejection(progress, result.prevIndex)) return;
  const agreement = raft.log.lastPossibleAgreement(result.hintIndex, result.hintTerm);
  progressOf.backToProbe(
    progress,
    raft.rules.nextIndexAfterRejection(progress.matchIndex, result.prevIndex, agreement),
  );
}

export function handleHeartbeatResponse(raft: Raft, message: HeartbeatResponse): void {
  const progress = heardFrom(raft, message.from, message.type);
  if (progress === null) return;
  progress.readRound = Math.max(progress.readRound, message.readRound);
  if (raft.ticks < progress.retryAtTick && progressOf.isPaused(progress, raft.options)) return;
  if (progress.state === 'snapshot') {
    resumeSnapshot(raft, message.from, progress);
    return;
  }
  progress.probeSent = false;
  if (progressOf.isWindowFull(progress, raft.options)) progressOf.forgetOldestInflight(progress);
  if (isHeldBack(raft, configurationInForce(raft).configuration, message.from, progress)) return;
  // The entries that the follower lacks may have been lost. Send another append, which it rejects if they were.
  if (progress.matchIndex < raft.log.lastIndex) sendAppend(raft, message.from, progress);
  // End the catch-up round here, because a follower that has everything sends no more append responses.
  else recordRound(raft, progress);
}

function recordRound(raft: Raft, progress: Progress): void {
  const { log, ticks } = raft;
  const { timeoutRange } = raft.election;
  progressOf.recordRound(progress, log.lastIndex, ticks, timeoutRange[0]);
}

export function handleSnapshotResponse(raft: Raft, message: SnapshotResponse): void {
  const progress = heardFrom(raft, message.from, message.type);
  if (progress !== null) advanceSnapshot(raft, progress, message);
}

/**
 * Records that member `id` has responded, and returns its progress. Returns null if this server is not the leader, or
 * if `id` is not a member.
 */
function heardFrom(raft: Raft, id: MemberId, what: string): Progress | null {
  if (raft.leadership === null) return null;
  const progress = progressOfMember(raft, raft.leadership, id);
  if (progress === null) rejectStranger(raft, id, what);
  else progress.heardAtTick = raft.ticks;
  return progress;
}

/**
 * Advances the commit index to the highest entry that a quorum has stored, if that entry is from the current term
 * (§5.3, §5.4). The leader counts towards the quorum only for entries that are durable on its own disk.
 */
export function advanceCommit(raft: Raft, leadership: Leadership): void {
  // Commit nothing until a sole voter's handover is durable. On a leader, a `termSequence` that is not yet durable
  // always indicates such a handover, because the term and vote were stored before the election was won.
  if (!raft.rules.mayCountReplicas(raft.disk.termSequence > raft.disk.durableSequence)) return;
  const { configuration } = configurationInForce(raft);
  const own = raft.rules.ownMatchIndex(raft.disk.durableIndex, raft.log.lastIndex);
  const reached = raft.rules.quorumIndex(configuration, (id) =>
    id === raft.id ? own : (leadership.progress.get(id)?.matchIndex ?? 0),
  );
  if (raft.rules.mayCommit(reached, raft.log.termAt(reached), raft.commitIndex, raft.term)) {
    raft.commitIndex = reached;
  }
}

/** Records that a member has forwarded a write or a read, so it is not idle. */
export function noteUse({ ticks }: Raft, { progress }: Leadership, id: MemberId): void {
  const known = progress.get(id);
  if (known !== undefined) known.askedAtTick = ticks;
}

/** Marks a member as active, and sends it any committed entries or commit index that the leader was delaying. */
export function supply(raft: Raft, id: MemberId): void {
  const { leadership } = raft;
  if (leadership?.progress.has(id) !== true) return;
  noteUse(raft, leadership, id);
  tellCommitIndex(raft, leadership, id);
}

/** Whether the leader has recently heard from a quorum. Without one it can neither commit nor serve reads. */
export function hearsQuorum(raft: Raft, leadership: Leadership): boolean {
  const oldest = raft.ticks - raft.election.timeoutRange[1];
  // Give a new leader one election timeout to hear from the other members.
  if (leadership.electedAtTick >= oldest) return true;
  const { configuration } = configurationInForce(raft);
  return isQuorum(raft.rules.electorates(configuration), (id) => {
    return id === raft.id || (leadership.progress.get(id)?.heardAtTick ?? 0) >= oldest;
  });
}

// ── Follower ────────────────────────────────────────────────────────────────────────────────────

/**
 * Accepts the sender as leader, because only a leader sends entries, heartbeats and snapshots. Returns false if this
 * term already has a different leader. Election Safety rules that out, so the message must be corrupt or forged.
 */
export function followLeader(
  raft: Raft,
  { from, type }: AppendRequest | Heartbeat | SnapshotRequest,
): boolean {
  // A leader sends these messages only to members, so this server is no longer an observer.
  leaveParent(raft);
  if (raft.role === 'leader' || (raft.leader !== null && raft.leader !== from)) {
    reject(raft, from, type, `term ${raft.term} has another leader`);
    return false;
  }
  becomeFollower(raft, raft.term, from);
  resetElectionTimer(raft);
  raft.election.leaderHeardAtTick = raft.ticks;
  return true;
}

/** AppendEntries, receiver's side (Figure 2). */
export function handleAppendRequest(raft: Raft, message: AppendRequest): void {
  if (!followLeader(raft, message)) return;
  const { prevIndex, prevTerm, entries } = message;
  if (contradictsCommitted(raft, message)) {
    reject(raft, message.from, message.type, 'it contradicts committed entries');
    return;
  }
  // Skip the consistency check if the previous entry is compacted. It is committed, so the leader's log has the same
  // entry (Leader Completeness).
  const isCompacted = prevIndex < raft.log.firstIndex && prevIndex <= raft.commitIndex;
  if (!isCompacted && raft.log.termAt(prevIndex) !== prevTerm) {
    rejectAppend(raft, message);
    return;
  }
  takeEntries(raft, entries);
  const matchIndex = prevIndex + entries.length;
  raft.commitIndex = raft.rules.commitIndexAfterAppend(raft.commitIndex, message.commitIndex, matchIndex);
  respondAccepted(raft, message.from, matchIndex);
}

/** Appends the entries that the log lacks, replacing conflicting ones. The preceding entry must already match. */
export function takeEntries(raft: Raft, entries: readonly LogEntry[]): void {
  checkEntries(raft, entries);
  entries.forEach((entry) => {
    if (entry.index < raft.log.firstIndex) return;
    const present = raft.log.termAt(entry.index);
    if (present === entry.term) return;
    if (present !== null) truncateLog(raft, entry.index);
    appendToLog(raft, entry);
  });
}

/**
 * Whether the message contradicts a committed entry. No leader's log does (Leader Completeness), so such a message is
 * broken or forged.
 */
export function contradictsCommitted(raft: Raft, { prevIndex, prevTerm, entries }: AppendRequest): boolean {
  if (prevIndex > raft.commitIndex) return false;
  if (isCommittedOtherwise(raft, prevIndex, prevTerm)) return true;
  return entries.some(({ index, term }) => isCommittedOtherwise(raft, index, term));
}

function isCommittedOtherwise({ log, commitIndex }: Raft, index: number, term: number): boolean {
  // `termAt` returns null for entries before the log's base, so these are never reported as conflicts.
  const known = log.termAt(index);
  return index <= commitIndex && known !== null && known !== term;
}

/** Acknowledges the log up to `matchIndex`. The response is sent once the log is durable (`rules.durableBefore`). */
export function respondAccepted(raft: Raft, to: MemberId, matchIndex: number): void {
  const result = { kind: 'accepted' as const, matchIndex };
  send(raft, { type: 'appendResponse', from: raft.id, to, term: raft.term, result });
}

function rejectAppend(raft: Raft, { from, prevIndex, prevTerm }: AppendRequest): void {
  const possible = raft.log.lastPossibleAgreement(prevIndex, prevTerm);
  // The leader need not backtrack past the commit index, because committed entries match every leader's log.
  const hintIndex = Math.max(possible, Math.min(raft.commitIndex, prevIndex));
  const hintTerm = raft.log.termAt(hintIndex) ?? 0;
  const result = { kind: 'rejected' as const, prevIndex, hintIndex, hintTerm };
  send(raft, { type: 'appendResponse', from: raft.id, to: from, term: raft.term, result });
}

export function handleHeartbeat(raft: Raft, message: Heartbeat): void {
  if (!followLeader(raft, message)) return;
  raft.commitIndex = raft.rules.commitIndexAfterAppend(
    raft.commitIndex,
    message.commitIndex,
    raft.log.lastIndex,
  );
  send(raft, {
    type: 'heartbeatResponse',
    from: raft.id,
    to: message.from,
    term: raft.term,
    readRound: message.readRound,
  });
}
