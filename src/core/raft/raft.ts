// The Raft core has no clock, disk or network. A driver passes inputs to `step`, performs the returned effects in
// order, and reports their completion as new inputs. This is the loop of `src/node/driver/driver.ts`, simplified:
//
//   // Ticks, messages and client requests are pushed to `inputs`. Every push schedules this loop.
//   while (inputs.length > 0) {
//     for (const effect of step(raft, inputs.splice(0))) {
//       switch (effect.type) {
//         case 'persist': // The loop continues while the disk writes.
//           disk.write(effect, () => {
//             outbox.onDurable(effect.sequence);
//             inputs.push({ type: 'persisted', sequence: effect.sequence });
//           });
//           break;
//         case 'send': // The outbox holds the message until write number `awaits` is durable. 0 means no wait.
//           outbox.send(effect.message, effect.awaits);
//           break;
//         case 'apply': // The entries are committed.
//           const answers = applyToStateMachine(effect.entries, effect.wanted);
//           inputs.push({ type: 'applied', index: effect.entries.at(-1).index, answers });
//           break;
//         case 'reply':
//           requests.answer(effect.request, effect.result);
//           break;
//       }
//     }
//   }
//
// The other effects are for snapshots, retries, flow control and tracing. `interface.ts` states what each requires.

import { unreachable } from '../common/assert.ts';
import type { MemberId } from '../common/ids.ts';
import { forgetSilent, hearChild, supplyChildren } from './children.ts';
import * as election from './election.ts';
import type { CommandResponse, Effect, Input } from './interface.ts';
import { entryBytes } from './log.ts';
import { handleMemberVersion, nextVersion } from './cluster-versions.ts';
import * as membership from './membership.ts';
import type { RaftMessage } from './message.ts';
import * as observer from './observer.ts';
import * as offers from './offers.ts';
import { handleRoundTrip } from './pace.ts';
import * as reads from './reads.ts';
import * as replication from './replication.ts';
import * as requests from './requests.ts';
import { handleRested } from './quiescence.ts';
import { postponeRetries } from './retry.ts';
import * as receiver from './snapshot-receiver.ts';
import { snapshotsInTransfer } from './snapshot-sender.ts';
import * as snapshots from './snapshots.ts';
import {
  becomeFollower,
  configurationInForce,
  leaveParent,
  NO_VALUE,
  resetElectionTimer,
  send,
  type Leadership,
  type Raft,
} from './state.ts';
import * as transfer from './transfer.ts';

/**
 * How many of the newest applied entries stay in memory as objects. Older ones are packed into bytes. This equals the
 * default snapshot interval, so the log of a small state is compacted before it needs packing.
 */
const UNPACKED_ENTRIES = 10_000;
/**
 * The maximum number of runs (groups of consecutive entries) to pack in one turn. The limit keeps turns short after a
 * restart with a long log.
 */
const RUNS_PACKED_AT_ONCE = 4;

/**
 * Runs one turn of the Raft core. Takes all inputs that have arrived since the last turn, and returns the effects to
 * carry out, in order. The writes and messages that result from these inputs are batched.
 */
export function step(raft: Raft, inputs: readonly Input[]): Effect[] {
  const { leader } = raft;
  for (const input of inputs) handleInput(raft, input);
  transfer.settleTransfer(raft);
  if (raft.leader !== leader) requests.repeatLostRequests(raft);
  requests.routeRequests(raft);
  reads.routeReads(raft);
  if (raft.leadership !== null) finishLeadersTurn(raft, raft.leadership);
  else offers.commitOffered(raft);
  receiver.forgetCovered(raft);
  snapshots.askForSnapshot(raft);
  supplyChildren(raft);
  emitWrites(raft);
  emitCommitted(raft);
  reads.respondToReads(raft);
  observer.askForNeeded(raft);
  emitSends(raft);
  const { runEntries } = raft.options;
  raft.log.pack(raft.appliedIndex - (runEntries ? 0 : UNPACKED_ENTRIES), RUNS_PACKED_AT_ONCE, runEntries);
  const { effects } = raft;
  raft.effects = [];
  return effects;
}

function handleInput(raft: Raft, input: Input): void {
  switch (input.type) {
    case 'tick':
      handleTick(raft);
      return;
    case 'woke':
      resetElectionTimer(raft);
      leaveParent(raft);
      return;
    case 'rested':
      handleRested(raft, input);
      return;
    case 'message':
      handleMessage(raft, input.message);
      return;
    case 'persisted':
      handlePersisted(raft, input.sequence);
      return;
    case 'applied':
      raft.stateBytes = input.stateBytes ?? raft.stateBytes;
      handleApplied(raft, input.index, input.answers);
      return;
    case 'disk':
      raft.disk.isShort = input.isShort;
      return;
    case 'request':
      requests.handleRequest(raft, input);
      return;
    case 'admitted':
      requests.handleAdmitted(raft, input.request);
      return;
    case 'expire':
      requests.handleExpiry(raft, input.request);
      return;
    case 'campaign':
      election.forceCampaign(raft);
      return;
    case 'hurry':
      election.handleEarlyElection(raft, input.member);
      return;
    case 'committed':
      handleCommitted(raft, input);
      return;
    case 'withdraw':
      membership.becomeRemoved(raft);
      return;
    case 'supply':
      replication.supply(raft, input.member);
      return;
    case 'delivering':
      postponeRetries(raft, input.member);
      offers.noteQueue(raft, input.member);
      return;
    case 'roundTrip':
      handleRoundTrip(raft, input.ms);
      return;
    case 'links':
      handleLinks(raft, input.linked);
      return;
    case 'level':
      handleMemberVersion(raft, input);
      return;
    default:
      handleSnapshotInput(raft, input);
  }
}

type SnapshotInput = Extract<
  Input,
  { type: 'snapshotTaken' | 'snapshotStaged' | 'snapshotFailed' | 'partStaged' | 'stateLoaded' | 'compact' }
>;

function handleSnapshotInput(raft: Raft, input: SnapshotInput): void {
  switch (input.type) {
    case 'snapshotTaken':
      snapshots.handleSnapshotTaken(raft, input.index, input.data);
      return;
    case 'snapshotStaged':
      snapshots.handleSnapshotStaged(raft, input.index, input);
      return;
    case 'snapshotFailed':
      snapshots.handleSnapshotFailed(raft, input.index);
      return;
    case 'partStaged':
      receiver.handleChunkStaged(raft, input.metadata, input.bytes);
      return;
    case 'stateLoaded':
      receiver.handleStateLoaded(raft, input.metadata, input.level);
      return;
    case 'compact':
      raft.snapshots.isWanted = true;
      return;
    default:
      unreachable(input);
  }
}

function handleCommitted(raft: Raft, input: Extract<Input, { type: 'committed' }>): void {
  // The local log may end before the committed entry. If the local entry at `index` has the same term, the same leader
  // wrote both, so the local log is committed up to `index` (Log Matching).
  const index = Math.min(input.index, raft.log.lastIndex);
  if (raft.log.termAt(index) === input.term) raft.commitIndex = Math.max(raft.commitIndex, index);
}

function handleLinks(raft: Raft, linked: readonly MemberId[]): void {
  const reached = linked.filter((id) => !raft.membership.linked.includes(id));
  membership.handleLinks(raft, linked, reached);
  // Resend pending requests over each new link, because messages sent before it opened were lost.
  for (const id of reached) {
    requests.repeatForwardedTo(raft, id);
    reads.repeatAskedOf(raft, id);
  }
  if (reached[0] !== undefined) requests.forwardWithJoin(raft, reached[0]);
}

function handleTick(raft: Raft): void {
  election.tick(raft);
  observer.tickObserver(raft);
  forgetSilent(raft);
  if (raft.leadership !== null) {
    membership.maintainConfiguration(raft, raft.leadership);
    const clusterVersion = nextVersion(raft, raft.leadership);
    if (clusterVersion !== null) replication.appendAsLeader(raft, { kind: 'level', level: clusterVersion });
  }
  transfer.expireTransfer(raft);
  requests.repeatLostRequests(raft);
}

/** Messages that go through the common term check of §5.1. The handlers of all others check the term themselves. */
type TermMessage = Extract<
  RaftMessage,
  {
    type:
      | 'voteRequest'
      | 'voteResponse'
      | 'appendRequest'
      | 'appendResponse'
      | 'heartbeat'
      | 'heartbeatResponse'
      | 'snapshotRequest'
      | 'snapshotResponse'
      | 'timeoutNow';
  }
>;

function handleMessage(raft: Raft, message: RaftMessage): void {
  if (hearChild(raft, message)) return;
  switch (message.type) {
    case 'forwardRequest':
      requests.handleForwardRequest(raft, message);
      return;
    case 'forwardResponse':
      requests.handleForwardResponse(raft, message);
      return;
    case 'commitOffer':
      offers.handleCommitOffer(raft, message);
      return;
    case 'readIndexRequest':
      reads.handleReadIndexRequest(raft, message);
      return;
    case 'readIndexResponse':
      reads.handleReadIndexResponse(raft, message);
      return;
    case 'joinRequest':
      membership.handleJoinRequest(raft, message);
      return;
    case 'removedNotice':
      membership.handleRemovedNotice(raft, message);
      return;
    case 'preVoteRequest':
      election.handlePreVoteRequest(raft, message);
      return;
    case 'preVoteResponse':
      election.handlePreVoteResponse(raft, message);
      return;
    case 'voteRequest':
      if (election.mayConsiderVote(raft, message)) handleTermMessage(raft, message);
      return;
    case 'appendRequest':
    case 'snapshotRequest':
      if (message.route === undefined) handleTermMessage(raft, message);
      else observer.handleSupply(raft, message, message.route);
      return;
    default:
      handleTermMessage(raft, message);
  }
}

/** §5.1: adopts a newer term first. A sender with an older term is told the newer one, and its message is ignored. */
function handleTermMessage(raft: Raft, message: TermMessage): void {
  if (message.term > raft.term) becomeFollower(raft, message.term, null);
  else if (message.term < raft.term && message.type !== 'voteResponse') {
    tellOlderSender(raft, message);
    return;
  }
  switch (message.type) {
    case 'voteRequest':
      election.handleVoteRequest(raft, message);
      return;
    case 'voteResponse':
      election.handleVoteResponse(raft, message);
      return;
    case 'appendRequest':
      replication.handleAppendRequest(raft, message);
      return;
    case 'appendResponse':
      replication.handleAppendResponse(raft, message);
      return;
    case 'heartbeat':
      replication.handleHeartbeat(raft, message);
      return;
    case 'heartbeatResponse':
      replication.handleHeartbeatResponse(raft, message);
      return;
    case 'snapshotRequest':
      receiver.handleSnapshotRequest(raft, message);
      return;
    case 'snapshotResponse':
      replication.handleSnapshotResponse(raft, message);
      return;
    case 'timeoutNow':
      transfer.handleTimeoutNow(raft, message);
      return;
    default:
      unreachable(message);
  }
}

/** Answers a request from an older term with the current term, so its sender steps down. Responses are ignored. */
function tellOlderSender(raft: Raft, message: TermMessage): void {
  const envelope = { from: raft.id, to: message.from, term: raft.term };
  switch (message.type) {
    case 'voteRequest':
      send(raft, { ...envelope, type: 'voteResponse', granted: false });
      return;
    case 'appendRequest':
    case 'heartbeat':
    case 'snapshotRequest':
      if (raft.rules.tellsOlderLeader()) send(raft, { ...envelope, type: 'heartbeatResponse', readRound: 0 });
      return;
    default:
  }
}

function handlePersisted(raft: Raft, sequence: number): void {
  raft.disk.durableSequence = Math.max(raft.disk.durableSequence, sequence);
  let completed = 0;
  for (const write of raft.disk.writes) {
    if (write.sequence > sequence) break;
    raft.disk.durableIndex = Math.max(raft.disk.durableIndex, write.lastIndex);
    completed += 1;
  }
  raft.disk.writes.splice(0, completed);
  election.countOwnVote(raft);
}

function handleApplied(raft: Raft, index: number, responses: readonly CommandResponse[]): void {
  raft.appliedIndex = Math.max(raft.appliedIndex, index);
  responses.forEach(({ index: responded, term, value }) =>
    requests.settleWaiters(raft, responded, term, value),
  );
}

function finishLeadersTurn(raft: Raft, leadership: Leadership): void {
  replication.advanceCommit(raft, leadership);
  // Leave a joint configuration without waiting for a tick. It needs a majority of both the old and the new voters, so
  // one more closed tab could block the cluster.
  if (raft.options.hurriesVoterChanges && configurationInForce(raft).configuration.outgoing !== null)
    membership.maintainConfiguration(raft, leadership);
  reads.confirmReadRound(raft, leadership);
  reads.startReadRound(raft, leadership);
  reads.confirmReadRound(raft, leadership);
  reads.releaseHeldReads(raft, leadership);
  replication.replicate(raft, leadership);
  offers.sendOffers(raft, leadership);
  transfer.advanceTransfer(raft, leadership);
}

/** Emits one `persist` effect with all changes that have not been handed to storage yet. */
function emitWrites(raft: Raft): void {
  const { term, votedFor, commitIndex } = raft;
  const { writtenHardState } = raft.disk;
  const isNewVote = term !== writtenHardState.term || votedFor !== writtenHardState.votedFor;
  // Skip the write if only the commit index has changed. The index is stored with the next write, or by the driver once
  // the node is idle. The exception is a commit that removes this server, which it must remember after a restart.
  const isRemoval = raft.membership.isRemoved && commitIndex > writtenHardState.commitIndex;
  const hasEntries = raft.unwritten.from <= raft.log.lastIndex;
  const isIdle = !hasEntries && raft.unwritten.removeFrom === null && !raft.unwritten.snapshot;
  if (isIdle && !isNewVote && !isRemoval) return;
  raft.disk.lastSequence += 1;
  if (isNewVote) raft.disk.termSequence = raft.disk.lastSequence;
  const isNewHardState = isNewVote || commitIndex !== writtenHardState.commitIndex;
  const hardState = isNewHardState ? { term, votedFor, commitIndex } : null;
  if (hardState !== null) raft.disk.writtenHardState = hardState;
  // Storage may skip a snapshot only if the stored log is complete without it. The snapshot is therefore required if it
  // came from another server and replaces the log, or if it covers entries that were compacted before being written.
  const isSnapshotOptional =
    raft.unwritten.snapshot &&
    raft.unwritten.removeFrom === null &&
    raft.unwritten.from >= raft.log.firstIndex;
  const inTransfer = raft.unwritten.snapshot ? snapshotsInTransfer(raft) : [];
  raft.effects.push({
    type: 'persist',
    sequence: raft.disk.lastSequence,
    hardState,
    snapshot: raft.unwritten.snapshot ? raft.snapshot : null,
    ...(isSnapshotOptional && { isSnapshotOptional }),
    ...(inTransfer.length > 0 && { inTransfer }),
    compactTo: raft.unwritten.compactTo,
    truncateFrom: raft.unwritten.removeFrom,
    entries: hasEntries ? raft.log.range(raft.unwritten.from, raft.log.lastIndex) : [],
  });
  raft.disk.writes.push({ sequence: raft.disk.lastSequence, lastIndex: raft.log.lastIndex });
  raft.unwritten.from = raft.log.lastIndex + 1;
  if (raft.unwritten.snapshot) raft.disk.snapshotSequence = raft.disk.lastSequence;
  raft.unwritten.snapshot = false;
  raft.unwritten.compactTo = null;
  raft.unwritten.removeFrom = null;
}

/**
 * Hands newly committed entries to the state machine. Clients that are waiting on a non-command entry get their result
 * here, because the state machine produces no response for such entries.
 */
function emitCommitted(raft: Raft): void {
  if (raft.delivered.index >= raft.commitIndex) return;
  const entries = raft.log.range(raft.delivered.index + 1, raft.commitIndex);
  const wanted: number[] = [];
  raft.delivered.index = raft.commitIndex;
  entries.forEach((entry) => {
    const { index, term, payload } = entry;
    raft.delivered.bytes += entryBytes(entry);
    if (payload.kind === 'command') raft.delivered.timeMs = payload.timeMs;
    if (payload.kind === 'configuration') membership.onConfigurationCommitted(raft, index);
    if (!requests.isWanted(raft, index)) return;
    if (payload.kind === 'command') wanted.push(index);
    else requests.settleWaiters(raft, index, term, NO_VALUE);
  });
  raft.effects.push({ type: 'apply', entries, wanted });
}

function emitSends(raft: Raft): void {
  for (const { message, chunkBytes } of raft.outbox) {
    const needed = chunkBytes === null ? raft.rules.durableBefore(message) : 'term';
    const sequence =
      needed === 'log' ? raft.disk.lastSequence : needed === 'term' ? raft.disk.termSequence : 0;
    const awaits = sequence > raft.disk.durableSequence ? sequence : 0;
    if (chunkBytes === null) raft.effects.push({ type: 'send', message, awaits });
    else raft.effects.push({ type: 'sendPart', message, bytes: chunkBytes, awaits });
  }
  raft.outbox = [];
}
