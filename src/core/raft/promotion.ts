/**
 * How many learners get a vote next. Zero or less: the cluster has enough voters. A second voter alone would add a tab
 * that must not be lost. A second and a third one together add none (docs/decisions/membership.md).
 */
export function promotedTogether(voterCount: number, targetVoters: number): number {
  return Math.min(targetVoters - voterCount, voterCount % 2 === 1 ? 2 : 1);
}
