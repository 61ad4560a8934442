/** The end of the id of each rule that a split vote sets. Other tabs clear these rules if their author closes. */
export const SPLIT_VOTE = 'split-vote';

export function isOfSplitVote(id: string): boolean {
  return id === SPLIT_VOTE || id.endsWith(`:${SPLIT_VOTE}`);
}
