/** What the words of a story or a lesson talk about. The stage shows each of these, although it is a detail. */
export interface TopicWords {
  /** Whom each member has voted for. */
  readonly votes: boolean;
  /** Which members each one takes for the voters. */
  readonly voters: boolean;
  /** The commit, match and next indexes. */
  readonly indexes: boolean;
  readonly heartbeats: boolean;
  readonly noOps: boolean;
}

export function topicsIn(words: string): TopicWords {
  return {
    votes: /\bvot(?:e|es|ed|ing)\b/i.test(words),
    voters: /\b(?:old|new) voters\b/i.test(words),
    indexes: /\b(?:commit|match|next) index/i.test(words),
    heartbeats: /\bheartbeat/i.test(words),
    noOps: /\bno-op\b/i.test(words),
  };
}
