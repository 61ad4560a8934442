import { APP_DEFAULTS } from '../../config/node-config.ts';
import type { NodeStatus, VotingStatus } from '../../node/contract/contract.ts';

/** Counts the votes in a node's status. */

export type VoteStatus = Pick<NodeStatus, 'members' | 'voting'>;

/** The sets of voters that each need a majority. */
function electoratesOf({ members, voting }: VoteStatus): readonly (readonly string[])[] {
  return voting?.electorates ?? [members.filter(({ kind }) => kind === 'voter').map(({ id }) => id)];
}

/** While the configuration is joint, these are the old and the new voters. */
export function votersOf(status: VoteStatus): string[] {
  return [...new Set(electoratesOf(status).flat())];
}

export function reachableOf({ members }: VoteStatus): string[] {
  return members.filter(({ reachable }) => reachable).map(({ id }) => id);
}

/** The minimum number of voters needed for a quorum, in addition to those `present`. */
export function missingVotes(status: VoteStatus, present: readonly string[]): number {
  const missing = electoratesOf(status).map(
    (ids) => Math.floor(ids.length / 2) + 1 - ids.filter((id) => present.includes(id)).length,
  );
  return Math.max(0, ...missing);
}

export interface ReportedLogEnd {
  readonly lastTerm: number;
  readonly lastIndex: number;
}

export function logEndOf(status: NodeStatus | null): ReportedLogEnd {
  return { lastTerm: status?.voting?.lastTerm ?? 0, lastIndex: status?.lastIndex ?? 0 };
}

/** What a member's log says about the next election. */
export interface LogView extends ReportedLogEnd {
  readonly member: string;
  readonly ballot: VotingStatus['ballot'];
}

export function logViewOf(status: NodeStatus): LogView {
  const ballot = status.voting?.ballot ?? [status.members.filter(({ kind }) => kind === 'voter')];
  return { ...logEndOf(status), member: status.memberId, ballot };
}

/** The shortest election timeout. It is at least eight round trips. */
export function electionTimeoutOf(status: NodeStatus | null): number {
  return status?.voting?.electionTimeoutMs ?? APP_DEFAULTS.timing.electionTimeoutMs[0];
}

/**
 * The round trip to the leader or to a majority, whichever is longer. It is rounded down, so it is 0 on a fast network.
 */
export function roundTripOf(status: NodeStatus | null): number {
  return status?.voting?.roundTripMs ?? 0;
}

/** Positive if `one` is the newer log, as elections compare them. */
export function compareLogs(one: ReportedLogEnd, other: ReportedLogEnd): number {
  return one.lastTerm - other.lastTerm || one.lastIndex - other.lastIndex;
}
