export type ChallengeName = 'two-at-once' | 'shorter-log' | 'unknown-write' | 'stale-read' | 'lost-write';

export type ChallengeCondition =
  | 'twoLeaders'
  | 'shorterLogWins'
  | 'unknownWrite'
  | 'unknownIsRead'
  | 'acknowledged'
  | 'leaderLacksWrite'
  | 'staleRead'
  | 'noViolation'
  | 'linearizable'
  | 'notLinearizable';

export interface Grade {
  readonly name: ChallengeName;
  readonly conditions: readonly { readonly id: ChallengeCondition; readonly isMet: boolean }[];
  readonly isSolved: boolean;
  /** The number of writes so far. */
  readonly writes: number;
}
