import type { MemberId } from '../../../src/core/common/ids.ts';
import { electorates, isQuorum, quorumIndex } from '../../../src/core/raft/configuration.ts';
import type { Configuration, Payload } from '../../../src/core/raft/log-entry.ts';
import type { LeaderOperation, RaftMessage } from '../../../src/core/raft/message.ts';
import type { LogEnd, ReadRounds, Vote } from '../../../src/core/raft/rules.ts';

/**
 * The reference with which the explorer and the exercise compare edited rules. No node runs this copy. To break a rule,
 * edit src/core/raft/rules.ts, which also explains each one.
 *
 * Git cannot provide the reference, because an archive has no history and a student may commit the edit. A copy made
 * at install time could contain the edit too. Helpers such as `isQuorum` are shared with the core, so an edit of those
 * counts as outside the rules.
 */
export const SHIPPED_RULES = {
  isUpToDate(candidate: LogEnd, own: LogEnd): boolean {
    return (
      candidate.lastTerm > own.lastTerm ||
      (candidate.lastTerm === own.lastTerm && candidate.lastIndex >= own.lastIndex)
    );
  },
  hasVoteToGive(votedFor: MemberId | null, candidate: MemberId): boolean {
    return votedFor === null || votedFor === candidate;
  },
  countsVote(replyTerm: number, currentTerm: number): boolean {
    return replyTerm === currentTerm;
  },
  recordVote(votes: readonly Vote[], vote: Vote): readonly Vote[] {
    return [...votes.filter(({ voter }) => voter !== vote.voter), vote];
  },
  isElected(configuration: Configuration, votes: readonly Vote[]): boolean {
    const granted = (id: MemberId): boolean => votes.some((vote) => vote.voter === id && vote.granted);
    return isQuorum(this.electorates(configuration), granted);
  },
  staysCandidate(isVoter: boolean): boolean {
    return isVoter;
  },
  asksBeforeCampaign(): boolean {
    return true;
  },
  hasRecentLeader(ticksSinceLeader: number, minElectionTimeoutTicks: number): boolean {
    return ticksSinceLeader < minElectionTimeoutTicks;
  },
  tellsOlderLeader(): boolean {
    return true;
  },
  mayCommit(
    quorumIndex: number,
    termAtQuorumIndex: number | null,
    commitIndex: number,
    term: number,
  ): boolean {
    return quorumIndex > commitIndex && termAtQuorumIndex === term;
  },
  ownMatchIndex(durableIndex: number, lastIndex: number): number {
    return Math.min(durableIndex, lastIndex);
  },
  quorumIndex(configuration: Configuration, matchIndexOf: (id: MemberId) => number): number {
    return quorumIndex(this.electorates(configuration), matchIndexOf);
  },
  commitIndexAfterAppend(commitIndex: number, leaderCommit: number, lastMatched: number): number {
    return Math.max(commitIndex, Math.min(leaderCommit, lastMatched));
  },
  commitIndexForFollower(commitIndex: number, matchIndex: number): number {
    return Math.min(commitIndex, matchIndex);
  },
  commitIndexAfterResponse(commitIndex: number, index: number, term: number, ownTerm: number | null): number {
    return ownTerm === term ? Math.max(commitIndex, index) : commitIndex;
  },
  offeredIndex(durableIndex: number, lastIndex: number): number {
    return Math.min(durableIndex, lastIndex);
  },
  isQuorumOfTwo(configuration: Configuration, leader: MemberId, follower: MemberId): boolean {
    return isQuorum(this.electorates(configuration), (id) => id === leader || id === follower);
  },
  storedByBoth(offeredIndex: number, durableIndex: number, lastIndex: number): number {
    return Math.min(offeredIndex, durableIndex, lastIndex);
  },
  nextIndexAfterRejection(
    matchIndex: number,
    rejectedPrevIndex: number,
    lastPossibleAgreement: number,
  ): number {
    return Math.max(matchIndex + 1, Math.min(rejectedPrevIndex, lastPossibleAgreement + 1));
  },
  durableBefore(message: RaftMessage): 'nothing' | 'term' | 'log' {
    return message.type === 'appendResponse' && message.result.kind === 'accepted' ? 'log' : 'term';
  },
  lastForObserver(_lastIndex: number, commitIndex: number): number {
    return commitIndex;
  },
  mayServeReads(termAtCommitIndex: number | null, term: number): boolean {
    return termAtCommitIndex === term;
  },
  highestOffer(offeredIndex: number, storedIndex: number): number {
    return Math.max(offeredIndex, storedIndex);
  },
  readIndex(commitIndex: number, offeredIndex: number): number {
    return Math.max(commitIndex, offeredIndex);
  },
  isReadIndexVoid(readIndex: number, givenInTerm: number, commitIndex: number, term: number): boolean {
    return givenInTerm < term && readIndex > commitIndex;
  },
  readsThatWait({ waitingReads }: ReadRounds): ReadRounds['waitingReads'] {
    return waitingReads;
  },
  readsConfirmedByQuestion(_: ReadRounds, asker: MemberId): readonly MemberId[] {
    return [asker];
  },
  whyUnreadable: (() => null) as (command: Uint8Array, clusterVersion: number) => string | null,
  firstEntry: (): Payload => ({ kind: 'noop' }),
  allowedAbsenceTicks: (usualTicks: number): number => usualTicks,
  entryBeforeEviction: (() => null) as (absent: readonly MemberId[]) => Payload | null,
  uncompressedLength: (command: Uint8Array): number => command.length,
  isReadConfirmed(configuration: Configuration, confirmed: (id: MemberId) => boolean): boolean {
    return isQuorum(this.electorates(configuration), confirmed);
  },
  logTimeOfLeader(_own: number, newestInLog: number): number {
    return newestInLog;
  },
  isCertainlyUndone(isQueued: boolean, attempts: number): boolean {
    return isQueued && attempts === 0;
  },
  staysPossible({ kind }: LeaderOperation): boolean {
    return kind === 'command';
  },
  electorates(configuration: Configuration): readonly (readonly MemberId[])[] {
    return electorates(configuration);
  },
  mayChangeConfiguration(
    termAtCommitIndex: number | null,
    term: number,
    configurationIndex: number,
    commitIndex: number,
  ): boolean {
    return termAtCommitIndex === term && configurationIndex <= commitIndex;
  },
  isSoleVoter(voters: readonly MemberId[], leader: MemberId): boolean {
    return voters.length === 1 && voters[0] === leader;
  },
  mayCountReplicas(isHandOverPending: boolean): boolean {
    return !isHandOverPending;
  },
  commonVersion(read: readonly number[]): number {
    return Math.min(...read);
  },
  termOfVersionOnlySnapshot(_lastTerm: number): number {
    return 0;
  },
  leavesWhenRemoved(): boolean {
    return true;
  },
};
