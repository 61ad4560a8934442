import type { NodeStatus } from '../../node/contract/contract.ts';

/** The sets of voters that each need a majority. There are two while the configuration is joint. */
export type Electorates = readonly (readonly string[])[];

export function listedVoters({ members }: Pick<NodeStatus, 'members'>): string[] {
  return members.filter(({ kind }) => kind === 'voter').map(({ id }) => id);
}

export function reachableOf({ members }: Pick<NodeStatus, 'members'>): string[] {
  return members.filter(({ reachable }) => reachable).map(({ id }) => id);
}

/** The minimum number of voters needed for a quorum, in addition to those `present`. */
export function missingVotesIn(electorates: Electorates, present: readonly string[]): number {
  const missing = electorates.map(
    (ids) => Math.floor(ids.length / 2) + 1 - ids.filter((id) => present.includes(id)).length,
  );
  return Math.max(0, ...missing);
}
