import type { NodeStatus } from '../../node/contract.ts';

/** Counts votes in what a node reports. */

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

/** How many voters a majority needs at least besides these members. */
export function missingVotes(status: VoteStatus, present: readonly string[]): number {
  const missing = electoratesOf(status).map(
    (ids) => Math.floor(ids.length / 2) + 1 - ids.filter((id) => present.includes(id)).length,
  );
  return Math.max(0, ...missing);
}

export interface LogEnd {
  readonly lastTerm: number;
  readonly lastIndex: number;
}

export function logEndOf(status: NodeStatus | null): LogEnd {
  return { lastTerm: status?.voting?.lastTerm ?? 0, lastIndex: status?.lastIndex ?? 0 };
}

/** Positive if `one` is the newer log, as elections compare them. */
export function compareLogs(one: LogEnd, other: LogEnd): number {
  return one.lastTerm - other.lastTerm || one.lastIndex - other.lastIndex;
}
