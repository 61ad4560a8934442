/**
 * How many learners get a vote next. Zero or less: all voters are there. A second voter would add a tab that must not be lost, a second and a third one
 * together add none (docs/decisions/0029).
 */
export function promotedTogether(voterCount: number, targetVoters: number): number {
  return Math.min(targetVoters - voterCount, voterCount % 2 === 1 ? 2 : 1);
}
