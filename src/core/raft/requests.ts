import { unreachable } from '../common/assert.ts';
import type { MemberId, RequestId } from '../common/ids.ts';
import { commandsOf, joinReplies } from './batch.ts';
import { findMember } from './configuration.ts';
import type { Input } from './interface.ts';
import { hasGreeted, versionInForce } from './cluster-versions.ts';
import { MAX_COMMAND_BYTES } from './log-entry.ts';
import { changeConfiguration, handleJoinRejection } from './membership.ts';
import { JOIN_REQUEST } from './message.ts';
import type {
  ConfigurationChange,
  FailureCode,
  ForwardRequest,
  ForwardResponse,
  LeaderOperation,
  OperationResult,
} from './message.ts';
import { planOffer } from './offers.ts';
import { appendAsLeader, noteUse } from './replication.ts';
import { transitTicks } from './retry.ts';
import { isSpaceScarce, whyNoSpace } from './size-limit.ts';
import {
  ACCEPTED,
  addWaiter,
  respond,
  configurationInForce,
  isFull,
  isTransferring,
  needEntry,
  rejectStranger,
  send,
  stillPending,
  waitFor,
  type Leadership,
  type Origin,
  type PendingRequest,
  type Raft,
  type Waiter,
} from './state.ts';
import { beginTransfer } from './transfer.ts';
import { haveSuccessorsLog, isCaughtUp, isSpareLearner, withReplacement } from './server-placement.ts';

function own(raft: Raft, request: RequestId, attempt = 0): Origin {
  return { node: raft.id, request, attempt };
}

function failed(code: FailureCode, reason: string): OperationResult {
  return { outcome: 'failed', code, reason };
}

/**
 * Creates the result for a command that cannot be decoded. The outcome is `unknown`, because an earlier leader may have
 * appended a duplicate.
 */
export function rejected(why: string): OperationResult {
  return { outcome: 'unknown', code: 'unreadable', reason: `The command was refused: ${why}.` };
}

// ── The node that a client talks to ─────────────────────────────────────────────────────────────

/**
 * Whether a batch of commands is likely to be accepted now. Returns false if space is scarce, because each command must
 * then be checked against the size limit individually.
 */
export function takesBatches(raft: Raft): boolean {
  return raft.leader !== null && readsBatches(raft, raft.leader) && !isSpaceScarce(raft);
}

/** Whether this server can send `leader` a batch. An observer cannot: its parent takes one command per message. */
function readsBatches(raft: Raft, leader: MemberId): boolean {
  return leader === raft.id || (raft.observers.parent === null && hasGreeted(raft, leader));
}

export function handleRequest(raft: Raft, input: Extract<Input, { type: 'request' }>): void {
  const { request, operation, reportsLoss } = input;
  const inFlight = raft.requests.size;
  const stage = { kind: 'queued' as const, notBeforeTick: raft.ticks };
  raft.requests.set(request, {
    operation,
    stage,
    attempts: 0,
    isUncertain: false,
    admission: 'none',
    ...(reportsLoss && { reportsLoss }),
  });
  if (raft.membership.isRemoved) {
    respond(raft, own(raft, request), failed('not-a-member', 'This node was removed from the cluster.'));
  } else if (inFlight >= raft.options.maxPendingRequests && !reportsLoss) {
    const reason = `This node already has ${inFlight} operations in progress.`;
    respond(raft, own(raft, request), failed('overloaded', reason));
  } else if (operation.kind === 'command' && operation.command.length > MAX_COMMAND_BYTES) {
    const reason = `The command has ${operation.command.length} bytes. The limit is ${MAX_COMMAND_BYTES}.`;
    respond(raft, own(raft, request), failed('too-large', reason));
  } else if (operation.kind === 'read') {
    raft.reads.waiting.push(request);
  } else {
    const problem = operation.kind === 'command' ? whyNoSpace(raft, operation, false) : null;
    if (problem === null) raft.queued.push(request);
    else respond(raft, own(raft, request), failed('too-large', problem));
  }
}

/**
 * Ends a request whose deadline has passed. An operation that was never handed to a leader is `failed`, because it
 * cannot happen. Any other one is `unknown`: a leader may have appended it.
 */
export function handleExpiry(raft: Raft, request: RequestId): void {
  const pending = raft.requests.get(request);
  if (pending === undefined) return;
  const isUndone = raft.rules.isCertainlyUndone(pending.stage.kind === 'queued', pending.attempts);
  const result: OperationResult = isUndone
    ? pending.admission === 'requested'
      ? failed('timed-out', 'The write could not be sent to the other tabs in time, so nothing was done.')
      : failed('no-leader', 'No leader was found in time, so nothing was done.')
    : {
        outcome: 'unknown',
        code: 'timed-out',
        reason:
          pending.operation.kind === 'read'
            ? 'No answer came in the time given.'
            : 'No answer came in the time given. The operation may have happened, or may still happen.',
      };
  respond(raft, own(raft, request), result);
}

/** Hands queued operations to the leader, if one is known. */
export function routeRequests(raft: Raft): void {
  raft.queued = stillPending(raft, raft.queued);
  if (raft.leader === null || raft.queued.length === 0 || isTransferring(raft)) return;
  const { queued } = raft;
  raft.queued = [];
  for (const request of queued) {
    const pending = raft.requests.get(request);
    if (pending?.stage.kind !== 'queued') continue;
    if (pending.stage.notBeforeTick > raft.ticks) raft.queued.push(request);
    else if (pending.attempts > 0 && pending.reportsLoss) reportLoss(raft, request, pending);
    else if (awaitsAdmission(raft, request, pending)) raft.queued.push(request);
    else handToLeader(raft, raft.leader, request, pending);
  }
}

/**
 * Whether this leader's own command must wait for flow control. It asks only now, because another server may have led
 * when the command was requested. The driver admits forwarded commands before the core sees them.
 */
function awaitsAdmission(raft: Raft, request: RequestId, pending: PendingRequest): boolean {
  const { operation, admission } = pending;
  if (!raft.options.driverAdmitsWrites || raft.leadership === null || operation.kind !== 'command')
    return false;
  if (admission === 'none') {
    pending.admission = 'requested';
    raft.effects.push({ type: 'admit', request, operation });
  }
  return admission !== 'granted';
}

export function handleAdmitted(raft: Raft, request: RequestId): void {
  const pending = raft.requests.get(request);
  if (pending?.admission === 'requested') pending.admission = 'granted';
}

/**
 * Forwards a newcomer's commands directly after its join request. The attempt may fail, because `server` may not be the
 * leader or may not add the newcomer yet. It is therefore limited to commands that are safe to repeat and that the core
 * retries itself. In practice, these are the commands that open a session.
 */
export function forwardWithJoin(raft: Raft, server: MemberId): void {
  // A newcomer has never heard of a leader, so its term is 0.
  if (raft.term !== 0 || raft.leader !== null) return;
  for (const request of raft.queued) {
    const pending = raft.requests.get(request);
    if (pending?.attempts !== 0 || pending.reportsLoss || !isRepeatable(pending.operation)) continue;
    handToLeader(raft, server, request, pending);
    if (pending.stage.kind === 'forwarded') pending.stage.isGuess = true;
  }
}

function reportLoss(raft: Raft, request: RequestId, pending: PendingRequest): void {
  pending.stage = { kind: 'lost' };
  raft.effects.push({ type: 'lost', request });
}

function handToLeader(raft: Raft, leader: Origin['node'], request: RequestId, pending: PendingRequest): void {
  const { operation } = pending;
  if (operation.kind === 'read') return;
  if (operation.kind === 'command' && operation.more && !readsBatches(raft, leader)) {
    respond(raft, own(raft, request), failed('too-large', 'The leader takes one command at a time.'));
    return;
  }
  pending.attempts += 1;
  pending.admission = 'none';
  const { attempts: attempt } = pending;
  if (raft.leadership !== null) {
    pending.stage = ACCEPTED;
    accept(raft, raft.leadership, own(raft, request, attempt), operation);
    return;
  }
  pending.stage = { kind: 'forwarded', to: leader, atTick: raft.ticks };
  pending.isUncertain ||= raft.rules.staysPossible(operation);
  const envelope = { from: raft.id, to: leader, term: raft.term };
  send(raft, { type: 'forwardRequest', ...envelope, request, attempt, operation });
}

function queueAgain(raft: Raft, request: RequestId, pending: PendingRequest, notBeforeTick: number): void {
  pending.stage = { kind: 'queued', notBeforeTick };
  raft.queued.push(request);
}

/**
 * Retries lost commands: their leader was replaced, or has been silent for the shortest election timeout. Only commands
 * that the state machine deduplicates are retried. Other operations stay pending until their deadline.
 */
export function repeatLostRequests(raft: Raft): void {
  const { leader } = raft;
  if (leader === null) return;
  const overdue = raft.requests.where((each) => isLost(raft, leader, each));
  let bytes = 0;
  for (const [, { operation }] of overdue)
    if (operation.kind === 'command') for (const { length } of commandsOf(operation)) bytes += length;
  for (const [request, pending] of overdue) {
    if (pending.stage.kind === 'forwarded') pending.stage.graceTicks ??= transitTicks(raft, bytes);
    if (isLost(raft, leader, pending)) repeat(raft, request, pending);
  }
}

/** Retries the commands that await a response from `server`, if the state machine deduplicates them. */
export function repeatForwardedTo(raft: Raft, server: MemberId): void {
  const forwarded = raft.requests.where(
    ({ operation, stage }) => isRepeatable(operation) && stage.kind === 'forwarded' && stage.to === server,
  );
  for (const [request, pending] of forwarded) repeat(raft, request, pending);
}

function repeat(raft: Raft, request: RequestId, pending: PendingRequest): void {
  pending.isUncertain = true;
  queueAgain(raft, request, pending, raft.ticks);
}

function isRepeatable(operation: PendingRequest['operation']): boolean {
  return operation.kind === 'command' && operation.repeatable;
}

function isLost(raft: Raft, leader: MemberId, { operation, stage }: PendingRequest): boolean {
  if (!isRepeatable(operation)) return false;
  if (stage.kind === 'accepted') return raft.leadership === null;
  if (stage.kind !== 'forwarded') return false;
  const forwardTimeoutTicks = raft.election.timeoutRange[0] + (stage.graceTicks ?? 0);
  return stage.to !== leader || stage.atTick + forwardTimeoutTicks <= raft.ticks;
}

export function handleForwardResponse(raft: Raft, message: ForwardResponse): void {
  const { from, request, attempt, result } = message;
  if (request === JOIN_REQUEST && result.outcome !== 'ok') handleJoinRejection(raft, result);
  if (result.outcome === 'ok') needEntry(raft, result.index);
  const pending = raft.requests.get(request);
  if (pending === undefined || pending.attempts < attempt) return;
  // A successful response to a command proves that its entry is committed, so use it to advance the commit index. The
  // response to a leadership transfer proves no such thing. Skip this if this server has since become leader, because a
  // leader commits only by counting replicas.
  const isNews = pending.operation.kind === 'command' && raft.leadership === null;
  if (result.outcome === 'ok' && isNews) {
    const { index, term } = result;
    raft.commitIndex = raft.rules.commitIndexAfterResponse(
      raft.commitIndex,
      index,
      term,
      raft.log.termAt(index),
    );
  }
  const isCurrent =
    pending.stage.kind === 'forwarded' && pending.stage.to === from && pending.attempts === attempt;
  // Accept a success from any attempt. Ignore the failure of an earlier attempt, because the current one may succeed.
  if (!isCurrent && result.outcome !== 'ok') return;
  if (result.outcome !== 'ok' && pending.stage.kind === 'forwarded' && pending.stage.isGuess) {
    queueAgain(raft, request, pending, raft.ticks);
  } else if (isRepeatedLater(pending, result)) {
    // Wait before the next attempt: two servers that each believe the other leads would pass it back and forth
    // without pause.
    queueAgain(raft, request, pending, raft.ticks + raft.options.heartbeatTicks);
  } else {
    respond(raft, own(raft, request), result);
  }
}

function isRepeatedLater({ operation }: PendingRequest, result: OperationResult): boolean {
  if (result.outcome !== 'failed') return false;
  if (result.code === 'no-leader') return true;
  return result.code === 'lost-leadership' && isRepeatable(operation);
}

// ── The leader ──────────────────────────────────────────────────────────────────────────────────

export function handleForwardRequest(raft: Raft, message: ForwardRequest): void {
  const origin: Origin = { node: message.from, request: message.request, attempt: message.attempt };
  if (message.operation.kind !== 'command' && isCopy(raft, origin)) return;
  if (raft.leadership === null || isTransferring(raft)) {
    respond(raft, origin, failed('no-leader', 'The node that was asked is not the leader.'));
  } else if (findMember(configurationInForce(raft).configuration, message.from) === null) {
    // A newcomer's command may arrive before it is a member (`forwardWithJoin`).
    if (message.term !== 0) rejectStranger(raft, message.from, message.type);
    // In a full cluster the sender may be an observer. `no-leader` makes it retry once it has another parent.
    if (isFull(raft))
      respond(raft, origin, failed('no-leader', 'The node that was asked does not supply this one.'));
    else respond(raft, origin, failed('not-a-member', 'This node is not a member of the cluster.'));
  } else {
    noteUse(raft, raft.leadership, message.from);
    const unreadable = whyUnreadable(raft, message.operation);
    if (unreadable === null) accept(raft, raft.leadership, origin, message.operation);
    else respond(raft, origin, rejected(unreadable));
  }
}

export function whyUnreadable(raft: Raft, operation: LeaderOperation): string | null {
  if (operation.kind !== 'command') return null;
  for (const command of commandsOf(operation)) {
    const problem = raft.rules.whyUnreadable(command, versionInForce(raft));
    if (problem !== null) return problem;
  }
  return null;
}

const MAX_FORWARDED = 1024;

/**
 * Whether this forwarded operation is a duplicate created by the network. Duplicates must be ignored, because rejecting
 * one would report a failure even if the original succeeds. Commands need no such check: the state machine deduplicates
 * them, and a forwarded command is never reported as `failed`.
 */
function isCopy({ forwarded }: Raft, { node, request, attempt }: Origin): boolean {
  return !isFirstCopy(forwarded, `${node} ${request} ${attempt}`);
}

/** Adds `name` to `seen`, evicting the oldest names if the set is full. Returns false if it was already present. */
export function isFirstCopy(seen: Set<string>, name: string): boolean {
  if (seen.has(name)) return false;
  seen.add(name);
  for (const oldest of seen) {
    if (seen.size <= MAX_FORWARDED) break;
    seen.delete(oldest);
  }
  return true;
}

function accept(raft: Raft, leadership: Leadership, origin: Origin, operation: LeaderOperation): void {
  const inFlight = raft.waiters.size;
  if (inFlight >= raft.options.maxPendingRequests * 4) {
    respond(raft, origin, failed('overloaded', `The leader already has ${inFlight} operations in progress.`));
    return;
  }
  switch (operation.kind) {
    case 'command': {
      const problem = whyNoSpace(raft, operation, origin.node !== raft.id);
      if (problem !== null) {
        respond(raft, origin, failed('too-large', problem));
        return;
      }
      const commands = commandsOf(operation);
      commands.forEach((command) =>
        appendAsLeader(raft, { kind: 'command', command, timeMs: raft.logTimeMs }),
      );
      waitFor(raft, raft.log.lastIndex, origin, commands.length);
      if (origin.node !== raft.id) planOffer(raft, leadership, origin, raft.log.lastIndex);
      return;
    }
    case 'change':
      acceptChange(raft, leadership, origin, operation.changes);
      return;
    case 'transfer':
      acceptTransfer(raft, leadership, origin, operation.to);
      return;
    default:
      unreachable(operation);
  }
}

function acceptChange(
  raft: Raft,
  leadership: Leadership,
  origin: Origin,
  changes: readonly ConfigurationChange[],
): void {
  const complete = withReplacement(raft, leadership, changes);
  // Only a driver that can hold back writes may insist on the whole log, or a busy room's votes would never move.
  const needsLog = raft.options.successorsNeedLog === true && raft.options.driverAdmitsWrites === true;
  let reason: string | null = null;
  if (changes.some(({ kind, id }) => kind === 'promote' && !isCaughtUp(raft, leadership, id)))
    reason = 'the learner to promote has not caught up yet';
  else if (needsLog && haveSuccessorsLog(raft, leadership, complete) === false)
    reason = 'no majority of the remaining voters has the whole log';
  const changed = reason === null ? changeConfiguration(raft, complete) : { ok: false as const, reason };
  if (changed.ok) {
    leadership.promotedOnRequest = changes.some(({ kind }) => kind === 'promote');
    waitFor(raft, changed.index, origin);
  } else {
    respond(raft, origin, failed('change-refused', `The configuration did not change: ${changed.reason}.`));
  }
}

/**
 * Starts a leadership transfer. The target may be a learner that was left without a vote to keep the number of voters
 * odd. Only voters can lead, so it is promoted first. Once it is the leader, it demotes another voter.
 */
function acceptTransfer(raft: Raft, leadership: Leadership, origin: Origin, to: MemberId): void {
  const needsVote = raft.transfer === null && isSpareLearner(raft, leadership, to);
  const changed = needsVote ? changeConfiguration(raft, [{ kind: 'promote', id: to }]) : null;
  if (changed?.ok === false)
    respond(raft, origin, failed('transfer-failed', `Nothing was done: ${changed.reason}.`));
  else beginTransfer(raft, origin, to);
}

/**
 * Whether a client awaits the result of this entry. A batch has a waiter only at its first entry, so this also records
 * where the batch ends, in `wantedIndex`.
 */
export function isWanted(raft: Raft, index: number): boolean {
  const waiters = raft.waiters.get(index);
  if (waiters === undefined) return index <= raft.delivered.wantedIndex;
  for (const { batch } of waiters)
    raft.delivered.wantedIndex = Math.max(raft.delivered.wantedIndex, batch?.lastIndex ?? 0);
  return true;
}

/**
 * Settles all operations that were appended at `index`, now that the entry there is committed. The operation appended
 * in `term` has succeeded, and the others can never be committed (State Machine Safety). They could not be failed
 * earlier, when their entries were truncated, because another server could still have committed those entries.
 */
export function settleWaiters(raft: Raft, index: number, term: number, value: Uint8Array): void {
  const waiters = raft.waiters.get(index);
  if (waiters === undefined) return;
  raft.waiters.delete(index);
  for (const waiter of waiters) {
    const { origin, batch } = waiter;
    if (waiter.term !== term) {
      replaced(raft, waiter);
    } else if (batch === undefined) {
      respond(raft, origin, { outcome: 'ok', index, term, value });
    } else {
      batch.replies.push(value);
      if (index < batch.lastIndex) waitForNext(raft, index + 1, waiter);
      else respond(raft, origin, { outcome: 'ok', index, term, value: joinReplies(batch.replies) });
    }
  }
}

/**
 * Moves a batch's waiter to its next entry. A new leader may have replaced that entry with a no-op. If the no-op has
 * already been delivered, nothing would settle the waiter later, so the replacement is detected here by its term.
 */
function waitForNext(raft: Raft, index: number, waiter: Waiter): void {
  if (index <= raft.delivered.index && raft.log.termAt(index) !== waiter.term) replaced(raft, waiter);
  else addWaiter(raft, index, waiter);
}

function replaced(raft: Raft, { origin, batch }: Waiter): void {
  const result = failed('lost-leadership', 'Another leader committed a different entry in its place.');
  const pending = origin.node === raft.id ? raft.requests.get(origin.request) : undefined;
  if (pending === undefined) {
    respond(raft, origin, result);
  } else if (pending.attempts === origin.attempt && pending.stage.kind !== 'lost') {
    // A batch can no longer be reported as `failed`, because its first commands may have been committed.
    pending.isUncertain ||= batch !== undefined;
    if (isRepeatedLater(pending, result)) queueAgain(raft, origin.request, pending, raft.ticks);
    else respond(raft, origin, result);
  }
}

/**
 * Stops waiting for the entries that an installed snapshot covers. The snapshot does not show whether those entries
 * were committed or replaced.
 */
export function abandonWaiters(raft: Raft, upToIndex: number): void {
  for (const [index, waiters] of raft.waiters.where((_, at) => at <= upToIndex)) {
    raft.waiters.delete(index);
    for (const { origin } of waiters) abandon(raft, origin);
  }
}

function abandon(raft: Raft, origin: Origin): void {
  const pending = origin.node === raft.id ? raft.requests.get(origin.request) : undefined;
  if (pending !== undefined && isRepeatable(pending.operation)) return; // `repeatLostRequests` retries it
  const reason = 'This node received a snapshot, which does not show whether the operation happened.';
  respond(raft, origin, { outcome: 'unknown', code: 'lost-leadership', reason });
}
