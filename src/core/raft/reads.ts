import type { MemberId, RequestId } from '../common/ids.ts';
import { findMember } from './configuration.ts';
import type { ReadIndexRequest, ReadIndexResponse } from './message.ts';
import { offerToReader } from './offers.ts';
import { broadcastHeartbeat, noteUse, tellCommitIndex } from './replication.ts';
import {
  ACCEPTED,
  respond,
  configurationInForce,
  needEntry,
  NO_VALUE,
  rejectStranger,
  send,
  stillPending,
  type Leadership,
  type Raft,
} from './state.ts';

/**
 * Linearizable reads by ReadIndex (dissertation §6.4), in batches. Each server (leader, follower or learner) asks the
 * leader once for all its waiting reads. The leader confirms its leadership once for all servers that ask.
 *
 * A voter's request also confirms the leader, for that voter's own reads. Where the two form a majority, one round trip
 * is enough. There are no leases: a frozen tab breaks the bound on clock drift that leases need.
 */

// ── The node that clients talk to ───────────────────────────────────────────────────────────────

/** Requests a read index for the waiting reads, unless a request is in flight. Also retries a request that was lost. */
export function routeReads(raft: Raft): void {
  if (raft.options.offersToAll === true) requeueVoid(raft);
  const { reads, leader } = raft;
  const { inFlight } = reads;
  if (inFlight !== null && isLost(raft, inFlight.askedOf, inFlight.atTick)) requeue(raft);
  reads.waiting = stillPending(raft, reads.waiting);
  if (reads.inFlight !== null || reads.waiting.length === 0) return;
  if (leader === null || reads.notBeforeTick > raft.ticks) return;
  const requests = reads.waiting.filter((request) => isPending(raft, request));
  reads.waiting = [];
  const batch = requests.at(-1);
  if (batch === undefined) return;
  reads.inFlight = { batch, requests, askedOf: leader, atTick: raft.ticks };
  for (const request of requests) markAsked(raft, request);
  if (raft.leadership !== null) raft.rules.readsThatWait(raft.leadership).set(raft.id, batch);
  else send(raft, { type: 'readIndexRequest', from: raft.id, to: leader, term: raft.term, batch });
}

function isPending(raft: Raft, request: RequestId): boolean {
  return raft.requests.has(request);
}

function markAsked(raft: Raft, request: RequestId): void {
  const pending = raft.requests.get(request);
  if (pending === undefined) return;
  pending.stage = ACCEPTED;
  pending.attempts += 1;
}

/**
 * Whether the read index request in flight should be treated as lost. That is the case if the leader has changed, or if
 * a remote leader has not responded within the minimum election timeout. A leader's own request never times out.
 */
function isLost(raft: Raft, askedOf: MemberId, atTick: number): boolean {
  if (raft.leader === null) return false;
  if (askedOf !== raft.leader) return true;
  const isSilent = raft.ticks - atTick >= raft.election.timeoutRange[0];
  if (askedOf === raft.id) return raft.leadership !== null && !isKnownTo(raft.leadership, raft);
  return isSilent;
}

/**
 * Whether this leader is still tracking its own read batch. It loses track of the batch if it is deposed and then
 * re-elected, because each election creates a new `Leadership`.
 */
function isKnownTo({ waitingReads, roundReads, heldReads }: Leadership, { id, reads }: Raft): boolean {
  const batch = reads.inFlight?.batch;
  return waitingReads.get(id) === batch || roundReads.get(id) === batch || heldReads.get(id)?.batch === batch;
}

/** Requeues the reads in flight if their read index request was sent to `server`, so that the request is retried. */
export function repeatAskedOf(raft: Raft, server: MemberId): void {
  if (raft.reads.inFlight?.askedOf === server) requeue(raft);
}

function requeue(raft: Raft): void {
  const { reads } = raft;
  if (reads.inFlight === null) return;
  reads.waiting = [...reads.inFlight.requests, ...reads.waiting];
  reads.inFlight = null;
}

/**
 * Requeues all reads if any has an uncommitted read index from an earlier term. Their order is preserved, because a
 * batch is identified by its newest read.
 */
function requeueVoid(raft: Raft): void {
  const { reads, rules, commitIndex } = raft;
  const isAnyVoid = reads.confirmed.some(({ readIndex, term }) =>
    rules.isReadIndexVoid(readIndex, term, commitIndex, raft.term),
  );
  if (!isAnyVoid) return;
  requeue(raft);
  reads.waiting = [...reads.confirmed.flatMap(({ requests }) => requests), ...reads.waiting];
  reads.confirmed = [];
}

export function handleReadIndexResponse(raft: Raft, message: ReadIndexResponse): void {
  const { inFlight } = raft.reads;
  if (inFlight?.batch !== message.batch || inFlight.askedOf !== message.from) return;
  if (message.readIndex !== null) {
    confirmBatch(raft, message.readIndex, message.term);
    return;
  }
  // Wait before asking again: two servers that each believe the other leads would ask each other without pause.
  requeue(raft);
  raft.reads.notBeforeTick = raft.ticks + raft.options.heartbeatTicks;
}

function confirmBatch(raft: Raft, readIndex: number, term: number): void {
  const { reads } = raft;
  if (reads.inFlight === null) return;
  needEntry(raft, readIndex);
  reads.confirmed.push({ readIndex, term, requests: reads.inFlight.requests });
  reads.inFlight = null;
}

/** Responds to confirmed reads once this node has applied all entries up to their read index. */
export function respondToReads(raft: Raft): void {
  const { reads } = raft;
  if (reads.confirmed.length === 0) return;
  const isDue = ({ readIndex }: { readIndex: number }): boolean => readIndex <= raft.appliedIndex;
  for (const { readIndex, requests } of reads.confirmed.filter(isDue)) {
    const result = { outcome: 'ok' as const, index: readIndex, term: raft.term, value: NO_VALUE };
    for (const request of requests) respond(raft, { node: raft.id, request, attempt: 0 }, result);
  }
  reads.confirmed = reads.confirmed.filter((batch) => !isDue(batch));
}

// ── The leader ──────────────────────────────────────────────────────────────────────────────────

export function handleReadIndexRequest(raft: Raft, message: ReadIndexRequest): void {
  const { from, batch } = message;
  if (raft.leadership === null) {
    sendReadIndex(raft, from, batch, null);
  } else if (findMember(configurationInForce(raft).configuration, from) === null) {
    rejectStranger(raft, from, message.type);
    sendReadIndex(raft, from, batch, null);
  } else {
    noteUse(raft, raft.leadership, from);
    // A node has one batch in flight at a time, so its newest request replaces its older one.
    raft.rules.readsThatWait(raft.leadership).set(from, batch);
    confirmByQuestion(raft, raft.leadership, from);
  }
}

/**
 * Treats a voter's read index request like a heartbeat response, for that voter's reads only. This is safe because the
 * voter sent the request after its reads arrived, while it still followed this server. Its term was therefore no higher
 * than this server's current term, so it had not seen a newer leader.
 */
function confirmByQuestion(raft: Raft, leadership: Leadership, asker: MemberId): void {
  const { configuration } = configurationInForce(raft);
  if (!mayServeReads(raft)) return;
  if (!raft.rules.isReadConfirmed(configuration, (id) => id === raft.id || id === asker)) return;
  for (const node of raft.rules.readsConfirmedByQuestion(leadership, asker)) {
    for (const reads of [leadership.waitingReads, leadership.roundReads]) {
      const batch = reads.get(node);
      if (batch === undefined) continue;
      reads.delete(node);
      grant(raft, leadership, { node, batch, readIndex: readIndexOf(raft, leadership) });
    }
  }
}

function readIndexOf({ rules, commitIndex }: Raft, { offeredIndex }: Leadership): number {
  return rules.readIndex(commitIndex, offeredIndex);
}

function mayServeReads({ rules, log, commitIndex, term }: Raft): boolean {
  return rules.mayServeReads(log.termAt(commitIndex), term);
}

function sendReadIndex(raft: Raft, to: MemberId, batch: number, readIndex: number | null): void {
  send(raft, { type: 'readIndexResponse', from: raft.id, to, term: raft.term, batch, readIndex });
}

/** Starts a heartbeat round for all waiting batches, unless a round is in flight. */
export function startReadRound(raft: Raft, leadership: Leadership): void {
  const isInFlight = leadership.confirmedRound < leadership.readRound;
  if (leadership.waitingReads.size === 0 || isInFlight) return;
  if (!mayServeReads(raft)) return;
  leadership.readRound += 1;
  leadership.roundReadIndex = readIndexOf(raft, leadership);
  leadership.roundReads = leadership.waitingReads;
  leadership.waitingReads = new Map();
  broadcastHeartbeat(raft, leadership);
}

export function confirmReadRound(raft: Raft, leadership: Leadership): void {
  const { readRound, roundReadIndex, progress } = leadership;
  if (leadership.confirmedRound === readRound) return;
  const { configuration } = configurationInForce(raft);
  const isConfirmed = raft.rules.isReadConfirmed(
    configuration,
    (id) => id === raft.id || (progress.get(id)?.readRound ?? 0) >= readRound,
  );
  if (!isConfirmed) return;
  leadership.confirmedRound = readRound;
  for (const [node, batch] of leadership.roundReads)
    grant(raft, leadership, { node, batch, readIndex: roundReadIndex });
  leadership.roundReads = new Map();
}

export function releaseHeldReads(raft: Raft, leadership: Leadership): void {
  for (const [node, held] of leadership.heldReads) {
    if (held.readIndex > raft.commitIndex) continue;
    leadership.heldReads.delete(node);
    grant(raft, leadership, { node, ...held });
  }
}

/**
 * Gives a node the read index for its confirmed batch. If that index is not committed yet, the response is held until
 * it is. A voter that can commit the index through an offer gets two responses: one immediately, and the held one as a
 * fallback in case the offer is lost or the voter's disk is slow.
 */
function grant(
  raft: Raft,
  leadership: Leadership,
  { node, batch, readIndex }: { node: MemberId; batch: RequestId; readIndex: number },
): void {
  if (readIndex > raft.commitIndex) {
    leadership.heldReads.set(node, { batch, readIndex });
    if (offerToReader(raft, leadership, node, readIndex)) sendReadIndex(raft, node, batch, readIndex);
  } else if (node !== raft.id) {
    // The node responds to the reads once it has applied the read index, so it must learn the commit index now.
    tellCommitIndex(raft, leadership, node);
    sendReadIndex(raft, node, batch, readIndex);
  } else if (raft.reads.inFlight?.batch === batch) confirmBatch(raft, readIndex, raft.term);
}
