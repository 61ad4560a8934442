import { APP_DEFAULTS } from '../../../shared/config/node-config.ts';
import type { RoomStatus, VotingStatus } from '../contract/room-contract.ts';
import { whyNotStartAnew } from '../../../tab/supervisor/phase.ts';
import { type Electorates, listedVoters, missingVotesIn } from '../../../tab/supervisor/quorum.ts';

/** The part of a node's status that is needed to count votes. */

export type VoteStatus = Pick<RoomStatus, 'members' | 'voting'>;

function electoratesOf(status: VoteStatus): Electorates {
  return status.voting?.electorates ?? [listedVoters(status)];
}

/** Returns all voters. In a joint configuration, that includes both the old and the new ones. */
export function votersOf(status: VoteStatus): string[] {
  return [...new Set(electoratesOf(status).flat())];
}

/** The minimum number of voters needed for a quorum, in addition to those `present`. */
export function missingVotes(status: VoteStatus, present: readonly string[]): number {
  return missingVotesIn(electoratesOf(status), present);
}

/**
 * Returns the reason why this tab must not create a successor, or null if it may. During a joint configuration, both
 * voter sets are considered.
 */
export function whyNotStartRoomAnew(status: RoomStatus | null): string | null {
  return whyNotStartAnew(status, status?.voting?.electorates);
}

export interface ReportedLogEnd {
  readonly lastTerm: number;
  readonly lastIndex: number;
}

export function logEndOf(status: RoomStatus | null): ReportedLogEnd {
  return { lastTerm: status?.voting?.lastTerm ?? 0, lastIndex: status?.lastIndex ?? 0 };
}

/** A member's last log position, and the voters according to that log. */
export interface LogView extends ReportedLogEnd {
  readonly member: string;
  readonly ballot: VotingStatus['ballot'];
}

export function logViewOf(status: RoomStatus): LogView {
  const ballot = status.voting?.ballot ?? [status.members.filter(({ kind }) => kind === 'voter')];
  return { ...logEndOf(status), member: status.memberId, ballot };
}

/** Returns the lower bound of the randomized election timeout, which is at least eight round trips. */
export function electionTimeoutOf(status: RoomStatus | null): number {
  return status?.voting?.electionTimeoutMs ?? APP_DEFAULTS.timing.electionTimeoutMs[0];
}

/**
 * The round trip to the leader or to a majority, whichever is longer. It is rounded down, so it is 0 on a fast network.
 */
export function roundTripOf(status: RoomStatus | null): number {
  return status?.voting?.roundTripMs ?? 0;
}

/** Compares two logs by last term and then last index, as Raft elections do. Positive if `one` is newer. */
export function compareLogs(one: ReportedLogEnd, other: ReportedLogEnd): number {
  return one.lastTerm - other.lastTerm || one.lastIndex - other.lastIndex;
}
