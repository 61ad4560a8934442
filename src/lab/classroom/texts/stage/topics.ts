import type { StageDetails } from '../../../model/view.ts';

/** The details that a sentence talks about. Only the viewers of a teacher's page before 0.5.0 need this. */
export function topicsIn(words: string): StageDetails {
  return {
    votes: /\bvot(?:e|es|ed|ing)\b/i.test(words),
    voters: /\b(?:old|new) voters\b/i.test(words),
    indexes: /\b(?:commit|match|next) index/i.test(words),
    heartbeats: /\bheartbeat/i.test(words),
    noOps: /\bno-op\b/i.test(words),
  };
}
