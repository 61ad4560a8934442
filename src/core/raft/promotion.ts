/**
 * Returns how many learners to promote at once. The result is zero or negative if there are enough voters. An odd
 * number of voters grows by two, because one extra voter would enlarge the quorum without tolerating another failure
 * (docs/decisions/membership.md).
 */
export function promotedTogether(voterCount: number, targetVoters: number): number {
  return Math.min(targetVoters - voterCount, voterCount % 2 === 1 ? 2 : 1);
}
