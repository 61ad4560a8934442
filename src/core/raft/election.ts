import type { MemberId } from '../common/ids.ts';
import { electorates, isQuorum, voters } from './configuration.ts';
import { dismissStranger, repeatJoinRequest } from './membership.ts';
import type { PreVoteRequest, PreVoteResponse, VoteRequest, VoteResponse } from './message.ts';
import { becomeLeader, broadcastHeartbeat, hearsQuorum, tellCommitIndexToAll } from './replication.ts';
import { leaderTimeoutTicks } from './pace.ts';
import { heartbeatTicks } from './idle.ts';
import {
  becomeFollower,
  configurationInForce,
  ownKind,
  reject,
  resetElectionTimer,
  send,
  setLeader,
  setRole,
  trace,
  type Leadership,
  type Raft,
} from './state.ts';

export function tick(raft: Raft): void {
  raft.ticks += 1;
  if (raft.leadership !== null) {
    tickAsLeader(raft, raft.leadership);
    return;
  }
  repeatJoinRequest(raft);
  if (ownKind(raft) === null) {
    forgetSilentLeader(raft);
    return;
  }
  raft.election.elapsedTicks += 1;
  if (raft.leader === null && mayCampaign(raft) && isAlone(raft)) campaignAlone(raft);
  else if (raft.election.elapsedTicks >= leaderTimeoutTicks(raft)) onElectionTimeout(raft);
  else campaignEarly(raft);
}

/**
 * On a non-member, resets `leader` to null once the leader has been silent for an election timeout. Non-members have no
 * election timer to do this, and a room offers recovery only to a tab that knows no leader. Observers are skipped,
 * because `tickObserver` handles their timeout.
 */
function forgetSilentLeader(raft: Raft): void {
  if (raft.options.forgetsSilentLeader !== true || raft.observers.parent !== null) return;
  const { leaderHeardAtTick, timeoutRange } = raft.election;
  if (raft.ticks - leaderHeardAtTick > timeoutRange[1]) setLeader(raft, null);
}

/**
 * Check-quorum (dissertation §6.2): a leader that no longer gets responses from a quorum steps down, so that clients
 * look for another leader.
 */
function tickAsLeader(raft: Raft, leadership: Leadership): void {
  raft.logTimeMs += raft.options.tickMs;
  raft.heartbeatElapsedTicks += 1;
  leadership.offerRounds = 0;
  if (!hearsQuorum(raft, leadership)) {
    trace(raft, { kind: 'quorum-lost', term: raft.term });
    becomeFollower(raft, raft.term, null);
  } else if (raft.heartbeatElapsedTicks >= heartbeatTicks(raft, leadership)) {
    broadcastHeartbeat(raft, leadership);
  } else {
    tellCommitIndexToAll(raft, leadership);
  }
}

function mayCampaign(raft: Raft): boolean {
  return !raft.membership.isRemoved && ownKind(raft) === 'voter';
}

/** Whether this server is the only voter. Then it needs no other votes. */
function isAlone(raft: Raft): boolean {
  return otherVoters(raft).length === 0;
}

/** Starts the sole voter's election, unless one is running. Restarting would mean writing its vote to disk again. */
function campaignAlone(raft: Raft): void {
  if (raft.role !== 'candidate') campaign(raft, false);
}

function onElectionTimeout(raft: Raft): void {
  setLeader(raft, null);
  resetElectionTimer(raft);
  if (!mayCampaign(raft)) return;
  if (isAlone(raft)) campaignAlone(raft);
  else if (raft.rules.asksBeforeCampaign()) preCampaign(raft);
  else campaign(raft, false);
}

function otherVoters(raft: Raft): MemberId[] {
  const all = electorates(configurationInForce(raft).configuration).flat();
  return [...new Set(all)].filter((id) => id !== raft.id);
}

/**
 * Pre-vote (dissertation §9.6): asks whether this server could win, before it disturbs the others with a new term.
 */
function preCampaign(raft: Raft): void {
  setRole(raft, 'preCandidate');
  raft.election.votes = [{ voter: raft.id, granted: true }];
  const { lastIndex, lastTerm } = raft.log;
  for (const to of otherVoters(raft)) {
    send(raft, { type: 'preVoteRequest', from: raft.id, to, term: raft.term + 1, lastIndex, lastTerm });
  }
}

/** Starts an election in a new term (§5.2). `countOwnVote` counts this server's own vote later, once it is durable. */
function campaign(raft: Raft, force: boolean): void {
  raft.term += 1;
  raft.votedFor = raft.id;
  raft.election.votes = [];
  setLeader(raft, null);
  setRole(raft, 'candidate');
  resetElectionTimer(raft);
  const { term } = raft;
  const { lastIndex, lastTerm } = raft.log;
  for (const to of otherVoters(raft)) {
    send(raft, { type: 'voteRequest', from: raft.id, to, term, lastIndex, lastTerm, force });
  }
}

/**
 * Starts an election even if there is a leader, at the request of the user or the leader (dissertation §3.10). A server
 * that is not a voter only records in the trace that it refused.
 */
export function forceCampaign(raft: Raft): void {
  if (raft.leadership !== null) return;
  if (mayCampaign(raft)) campaign(raft, true);
  else reject(raft, raft.id, 'campaign', 'only a voter can campaign');
}

/** Called when the driver reports a completed write. Counts a candidate's own vote once that vote is durable. */
export function countOwnVote(raft: Raft): void {
  if (raft.role !== 'candidate' || raft.election.votes.some(({ voter }) => voter === raft.id)) return;
  const voteIsWritten =
    raft.disk.writtenHardState.term === raft.term && raft.disk.writtenHardState.votedFor === raft.votedFor;
  if (voteIsWritten && raft.disk.durableSequence >= raft.disk.termSequence) countVote(raft, raft.id, true);
}

function countVote(raft: Raft, voter: MemberId, granted: boolean): void {
  if (!raft.rules.staysCandidate(mayCampaign(raft))) {
    becomeFollower(raft, raft.term, null);
    return;
  }
  raft.election.votes = raft.rules.recordVote(raft.election.votes, { voter, granted });
  const { configuration } = configurationInForce(raft);
  if (raft.rules.isElected(configuration, raft.election.votes)) {
    if (raft.role === 'preCandidate') campaign(raft, false);
    else becomeLeader(raft);
    return;
  }
  const isOpen = (id: MemberId): boolean =>
    !raft.election.votes.some((vote) => vote.voter === id && !vote.granted);
  if (!isQuorum(electorates(configuration), isOpen)) becomeFollower(raft, raft.term, null);
}

// ── Elections without a timeout ─────────────────────────────────────────────────────────────────

/** In an early election, voters campaign in turn, this many heartbeat periods apart, to avoid a split vote. */
const TURN_HEARTBEATS = 2;

/**
 * On a slow network, the delay between two voters' early campaigns is the minimum election timeout divided by this
 * number. That timeout is eight round trips, so the delay is longer than one round trip.
 */
const TURNS_PER_TIMEOUT = 5;

function turnTicks(raft: Raft): number {
  const { options } = raft;
  const [shortest] = raft.election.timeoutRange;
  const isSlow = shortest > options.electionTimeoutTicks[0];
  return Math.max(
    TURN_HEARTBEATS * options.heartbeatTicks,
    isSlow ? Math.ceil(shortest / TURNS_PER_TIMEOUT) : 0,
  );
}

/** Starts an early election, because the leader has left. The election itself is the usual one, with its pre-vote. */
export function handleEarlyElection(raft: Raft, gone: MemberId | null): void {
  if (raft.leadership !== null || raft.observers.parent !== null) return;
  if (raft.leader !== null && raft.leader !== gone) return;
  setLeader(raft, null);
  const order = voters(configurationInForce(raft).configuration).filter((id) => id !== gone);
  const turn = order.includes(raft.id) ? order.indexOf(raft.id) : order.length;
  raft.election.early = {
    term: raft.term,
    untilTick: raft.ticks + raft.election.timeoutRange[0],
    askAtTick: raft.ticks + turn * turnTicks(raft),
  };
  campaignEarly(raft);
}

/** Requests pre-votes on every tick, because other voters refuse until they too learn that the leader has left. */
function campaignEarly(raft: Raft): void {
  const { ticks } = raft;
  const { early } = raft.election;
  if (early === null) return;
  if (raft.leader !== null || raft.term !== early.term || ticks > early.untilTick) raft.election.early = null;
  else if (ticks >= early.askAtTick && raft.role !== 'candidate' && mayCampaign(raft) && !isAlone(raft)) {
    early.askAtTick = ticks + 1;
    preCampaign(raft);
  }
}

/**
 * Reschedules this server's early campaign after a rival has requested a pre-vote. If the rival can win, this server
 * waits `turnTicks` to let it finish. Otherwise this server may campaign at the next tick.
 */
function passTurn(raft: Raft, canWin: boolean): void {
  if (raft.election.early === null) return;
  if (canWin) raft.election.early.askAtTick = raft.ticks + turnTicks(raft);
  else if (raft.role === 'follower') {
    raft.election.early.askAtTick = Math.min(raft.election.early.askAtTick, raft.ticks + 1);
  }
}

// ── Voters ──────────────────────────────────────────────────────────────────────────────────────

function followsRecentLeader(raft: Raft): boolean {
  if (raft.leadership !== null) return true;
  const [minTimeoutTicks] = raft.election.timeoutRange;
  return (
    raft.leader !== null &&
    raft.rules.hasRecentLeader(raft.ticks - raft.election.leaderHeardAtTick, minTimeoutTicks)
  );
}

/**
 * A pre-vote never changes the voter's term. The voter does not check whether its configuration names the candidate,
 * because the candidate may know a newer configuration (dissertation §4.1).
 */
export function handlePreVoteRequest(raft: Raft, message: PreVoteRequest): void {
  dismissStranger(raft, message.from);
  const granted =
    message.term > raft.term && !followsRecentLeader(raft) && raft.rules.isUpToDate(message, raft.log);
  if (granted) trace(raft, { kind: 'vote', candidate: message.from, term: message.term, preVote: true });
  const term = granted ? message.term : raft.term;
  send(raft, { type: 'preVoteResponse', from: raft.id, to: message.from, term, granted });
  passTurn(raft, granted);
  if (granted) yieldToRival(raft, message);
}

/**
 * Prevents a split vote when two servers request pre-votes at the same time. The server with the less up-to-date log
 * withdraws or, if the logs are equal, the one with the higher id. Its election timer keeps running, in case the rival
 * fails.
 *
 * A wider timeout range would slow every failover, and a quick retry would interrupt elections whose votes are late.
 */
function yieldToRival(raft: Raft, rival: PreVoteRequest): void {
  if (raft.options.yieldsToRival !== true || raft.role !== 'preCandidate') return;
  if (raft.rules.isUpToDate(raft.log, rival) && raft.id < rival.from) return;
  setRole(raft, 'follower');
  raft.election.votes = [];
}

export function handlePreVoteResponse(raft: Raft, message: PreVoteResponse): void {
  if (!message.granted && message.term > raft.term) {
    becomeFollower(raft, message.term, null);
    return;
  }
  if (raft.role !== 'preCandidate') return;
  const replyTerm = message.granted ? message.term : raft.term + 1;
  if (raft.rules.countsVote(replyTerm, raft.term + 1)) countVote(raft, message.from, message.granted);
}

/** Whether to handle the vote request. If not, the request is ignored completely, and its term is not adopted. */
export function mayConsiderVote(raft: Raft, message: VoteRequest): boolean {
  dismissStranger(raft, message.from);
  return message.force || message.term <= raft.term || !followsRecentLeader(raft);
}

/** RequestVote, receiver's side (Figure 2). This server has already adopted the message's term. */
export function handleVoteRequest(raft: Raft, message: VoteRequest): void {
  const granted =
    raft.rules.hasVoteToGive(raft.votedFor, message.from) && raft.rules.isUpToDate(message, raft.log);
  if (granted) {
    raft.votedFor = message.from;
    resetElectionTimer(raft);
    trace(raft, { kind: 'vote', candidate: message.from, term: message.term, preVote: false });
  }
  send(raft, { type: 'voteResponse', from: raft.id, to: message.from, term: raft.term, granted });
}

export function handleVoteResponse(raft: Raft, message: VoteResponse): void {
  if (raft.role !== 'candidate') return;
  if (raft.rules.countsVote(message.term, raft.term)) countVote(raft, message.from, message.granted);
}
