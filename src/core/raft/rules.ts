import type { MemberId, RequestId } from '../common/ids.ts';
import { electorates, isQuorum, quorumIndex } from './configuration.ts';
import type { Configuration, Payload } from './log-entry.ts';
import type { LeaderOperation, RaftMessage } from './message.ts';

/** The last entry of a log, which elections compare. */
export interface LogEnd {
  readonly lastIndex: number;
  readonly lastTerm: number;
}

export interface Vote {
  readonly voter: MemberId;
  readonly granted: boolean;
}

/**
 * The state of a leader's ReadIndex rounds. Both maps hold one read batch id per member: `roundReads` for the round in
 * progress, and `waitingReads` for the next round.
 */
export interface ReadRounds {
  readonly readRound: number;
  readonly confirmedRound: number;
  readonly roundReads: Map<MemberId, RequestId>;
  readonly waitingReads: Map<MemberId, RequestId>;
}

/**
 * The safety rules of Raft, each a pure function of plain values. A reader finds Figure 2 here, and a test can
 * replace a rule by a mutant. Sections are those of the extended paper, unless the comment names the dissertation.
 */
export const RULES = {
  // ── Elections ─────────────────────────────────────────────────────────────────────────────────

  /** §5.4.1: the log with the later last term is more up-to-date. If the terms are equal, the longer log is. */
  isUpToDate(candidate: LogEnd, own: LogEnd): boolean {
    return (
      candidate.lastTerm > own.lastTerm ||
      (candidate.lastTerm === own.lastTerm && candidate.lastIndex >= own.lastIndex)
    );
  },

  /**
   * §5.2, Figure 2: a server votes for at most one candidate per term, first come, first served. The candidate's log is
   * checked separately, by `isUpToDate`.
   */
  hasVoteToGive(votedFor: MemberId | null, candidate: MemberId): boolean {
    return votedFor === null || votedFor === candidate;
  },

  /** §5.2: a vote counts only in the term for which it was requested. */
  countsVote(replyTerm: number, currentTerm: number): boolean {
    return replyTerm === currentTerm;
  },

  /** A voter counts once, even if its response arrives several times. */
  recordVote(votes: readonly Vote[], vote: Vote): readonly Vote[] {
    return [...votes.filter(({ voter }) => voter !== vote.voter), vote];
  },

  /** §5.2: a candidate becomes leader once a majority of the voters has granted it their votes. */
  isElected(configuration: Configuration, votes: readonly Vote[]): boolean {
    const granted = (id: MemberId): boolean => votes.some((vote) => vote.voter === id && vote.granted);
    return isQuorum(this.electorates(configuration), granted);
  },

  /**
   * Dissertation §4.2.2: a candidate abandons its election if it is no longer a voter. This can happen during an
   * election, when a late response to a write shows that the candidate's demotion is committed.
   */
  staysCandidate(isVoter: boolean): boolean {
    return isVoter;
  },

  /** Dissertation §9.6 (pre-vote): a server that times out first asks whether it could win an election. */
  asksBeforeCampaign(): boolean {
    return true;
  },

  /** Dissertation §4.2.3: a server that has recently heard from a leader does not help to depose it. */
  hasRecentLeader(ticksSinceLeader: number, minElectionTimeoutTicks: number): boolean {
    return ticksSinceLeader < minElectionTimeoutTicks;
  },

  /** §5.1: a server tells a leader of an older term the newer term. Otherwise that leader would never step down. */
  tellsOlderLeader(): boolean {
    return true;
  },

  // ── Replication ───────────────────────────────────────────────────────────────────────────────

  /** §5.4.2, Figure 8: a leader counts replicas only to commit an entry of its own term. */
  mayCommit(
    quorumIndex: number,
    termAtQuorumIndex: number | null,
    commitIndex: number,
    term: number,
  ): boolean {
    return quorumIndex > commitIndex && termAtQuorumIndex === term;
  },

  /** Dissertation §10.2.1: a leader counts itself only up to the last entry that its own disk holds. */
  ownMatchIndex(durableIndex: number, lastIndex: number): number {
    return Math.min(durableIndex, lastIndex);
  },

  /**
   * The highest index that a majority of the voters stores. While the configuration is joint, both majorities store
   * it.
   */
  quorumIndex(configuration: Configuration, matchIndexOf: (id: MemberId) => number): number {
    return quorumIndex(this.electorates(configuration), matchIndexOf);
  },

  /** Figure 2, AppendEntries 5: the commit index never moves back, and never past the last matching entry. */
  commitIndexAfterAppend(commitIndex: number, leaderCommit: number, lastMatched: number): number {
    return Math.max(commitIndex, Math.min(leaderCommit, lastMatched));
  },

  /**
   * A heartbeat never carries a commit index beyond what the follower is known to store, because a heartbeat does not
   * check that the logs match.
   */
  commitIndexForFollower(commitIndex: number, matchIndex: number): number {
    return Math.min(commitIndex, matchIndex);
  },

  /**
   * A leader responds to a command only once its entry is committed. A follower that has this entry, with the same
   * term, can therefore commit it and all earlier ones (Log Matching).
   */
  commitIndexAfterResponse(commitIndex: number, index: number, term: number, ownTerm: number | null): number {
    return ownTerm === term ? Math.max(commitIndex, index) : commitIndex;
  },

  /**
   * A commit offer covers only entries on the leader's disk, although the leader sends entries before it has stored
   * them (docs/decisions/consensus.md).
   */
  offeredIndex(durableIndex: number, lastIndex: number): number {
    return Math.min(durableIndex, lastIndex);
  },

  /** Whether the leader and this follower alone form a quorum. Only then may it be offered uncommitted entries. */
  isQuorumOfTwo(configuration: Configuration, leader: MemberId, follower: MemberId): boolean {
    return isQuorum(this.electorates(configuration), (id) => id === leader || id === follower);
  },

  /** A follower commits only those entries of an offer that its own disk holds. */
  storedByBoth(offeredIndex: number, durableIndex: number, lastIndex: number): number {
    return Math.min(offeredIndex, durableIndex, lastIndex);
  },

  /** After a rejection the next index moves back, but it stays above the match index. */
  nextIndexAfterRejection(
    matchIndex: number,
    rejectedPrevIndex: number,
    lastPossibleAgreement: number,
  ): number {
    return Math.max(matchIndex + 1, Math.min(rejectedPrevIndex, lastPossibleAgreement + 1));
  },

  /**
   * What must be durable before a message leaves (Figure 2). A follower stores entries before it accepts them. Every
   * server stores its term and vote before it sends anything in that term. A leader may send entries before its own
   * write of them completes (dissertation §10.2.1).
   */
  durableBefore(message: RaftMessage): 'nothing' | 'term' | 'log' {
    return message.type === 'appendResponse' && message.result.kind === 'accepted' ? 'log' : 'term';
  },

  /**
   * The last entry that may be sent to an observer. An observer gets only committed entries, so it can switch to any
   * other parent (docs/decisions/membership.md).
   */
  lastForObserver(_lastIndex: number, commitIndex: number): number {
    return commitIndex;
  },

  // ── Clients ───────────────────────────────────────────────────────────────────────────────────

  /**
   * §8 and dissertation §6.4: a new leader learns the commit index by committing an entry of its own term. It serves
   * no reads before that.
   */
  mayServeReads(termAtCommitIndex: number | null, term: number): boolean {
    return termAtCommitIndex === term;
  },

  /** Reads depend on the highest commit offer so far, so a later, lower offer to a learner must not replace it. */
  highestOffer(offeredIndex: number, storedIndex: number): number {
    return Math.max(offeredIndex, storedIndex);
  },

  /**
   * A read must see every completed write. The read index includes offered entries, because a follower may have
   * committed them before the leader knows.
   */
  readIndex(commitIndex: number, offeredIndex: number): number {
    return Math.max(commitIndex, offeredIndex);
  },

  /**
   * Whether a read must get a new read index, because its current one is from an earlier term and is not committed.
   * Such an index may have come from a commit offer, and the new leader's log may never reach it.
   */
  isReadIndexVoid(readIndex: number, givenInTerm: number, commitIndex: number, term: number): boolean {
    return givenInTerm < term && readIndex > commitIndex;
  },

  /**
   * Dissertation §6.4, step 3: the queue for a new read. The read must wait for the next round, because the current
   * round may have been confirmed before the read came.
   */
  readsThatWait({ waitingReads }: ReadRounds): ReadRounds['waitingReads'] {
    return waitingReads;
  },

  /**
   * The members whose reads a read index request can confirm: only its sender. Another member's reads may have arrived
   * after the request was sent, so it does not prove that this server was still the leader by then.
   */
  readsConfirmedByQuestion(_: ReadRounds, asker: MemberId): readonly MemberId[] {
    return [asker];
  },

  /**
   * Returns why a leader must reject a forwarded command in this cluster version, or null to accept it. Raft itself
   * accepts any command.
   */
  whyUnreadable: (() => null) as (command: Uint8Array, clusterVersion: number) => string | null,

  /** §8: the entry with which a leader starts its term. Raft itself needs only a no-op. */
  firstEntry: (): Payload => ({ kind: 'noop' }),

  /** For how long a learner may be silent before the leader removes it. */
  allowedAbsenceTicks: (usualTicks: number): number => usualTicks,

  /** The entry that a leader appends just before it removes learners for their absence. Raft itself needs none. */
  entryBeforeEviction: (() => null) as (absent: readonly MemberId[]) => Payload | null,

  /** Returns a command's uncompressed length. A node that compresses its commands overrides this default. */
  uncompressedLength: (command: Uint8Array): number => command.length,

  /** Dissertation §6.4: a read is linearizable if a quorum confirmed the leader after the read came. */
  isReadConfirmed(configuration: Configuration, confirmed: (id: MemberId) => boolean): boolean {
    return isQuorum(this.electorates(configuration), confirmed);
  },

  /**
   * Dissertation §6.3: log time continues from the newest command in a new leader's log. A server that has led before
   * may have a later log time of its own, but using it would expire sessions too early.
   */
  logTimeOfLeader(_own: number, newestInLog: number): number {
    return newestInLog;
  },

  /**
   * Only an operation that was never handed to a leader is certain not to happen. A leader may have appended any
   * other one, even if its response never came.
   */
  isCertainlyUndone(isQueued: boolean, attempts: number): boolean {
    return isQueued && attempts === 0;
  },

  /**
   * Whether a forwarded operation may still succeed after the leader has rejected it. A command may: the network can
   * duplicate the message, and the leader may accept one copy after rejecting the other. For all other operations, the
   * leader ignores duplicates.
   */
  staysPossible({ kind }: LeaderOperation): boolean {
    return kind === 'command';
  },

  // ── Membership ────────────────────────────────────────────────────────────────────────────────

  /**
   * Dissertation §4.3: while the configuration is joint, a majority of the old voters and a majority of the new
   * voters must agree.
   */
  electorates(configuration: Configuration): readonly (readonly MemberId[])[] {
    return electorates(configuration);
  },

  /**
   * Dissertation §4.1 and its erratum of 2015: a leader may change the configuration once the previous change is
   * committed, and an entry of its own term as well.
   */
  mayChangeConfiguration(
    termAtCommitIndex: number | null,
    term: number,
    configurationIndex: number,
    commitIndex: number,
  ): boolean {
    return termAtCommitIndex === term && configurationIndex <= commitIndex;
  },

  /**
   * Only the sole voter may skip joint consensus, because its own disk is the whole old majority
   * (docs/decisions/membership.md).
   */
  isSoleVoter(voters: readonly MemberId[], leader: MemberId): boolean {
    return voters.length === 1 && voters[0] === leader;
  },

  /**
   * A sole voter that hands over its vote counts the new voters only once that configuration is durable. Until then, a
   * crash would make it the sole voter again, without the entries that the new voters store.
   */
  mayCountReplicas(isHandOverPending: boolean): boolean {
    return !isHandOverPending;
  },

  /**
   * The cluster version that all members can follow, given the highest version that each of them reads
   * (docs/internals/compatibility.md).
   */
  commonVersion(read: readonly number[]): number {
    return Math.min(...read);
  },

  /**
   * The term for a version-only snapshot, which tells an outdated server the cluster version. It is 0, so that it
   * matches no entry. With the real term, a receiver that has the snapshot's last entry would commit that entry,
   * although the leader may not have committed it.
   */
  termOfVersionOnlySnapshot(_lastTerm: number): number {
    return 0;
  },

  /** Dissertation §4.2.2: a leader steps down once a configuration without it is committed. */
  leavesWhenRemoved(): boolean {
    return true;
  },
};

export type Rules = typeof RULES;
