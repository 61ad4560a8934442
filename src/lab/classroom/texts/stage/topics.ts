import type { StageDetails } from '../../../model/view.ts';

/** Infers which details a sentence mentions. Needed only when the teacher runs a release before 0.5.0. */
export function topicsIn(words: string): StageDetails {
  return {
    votes: /\bvot(?:e|es|ed|ing)\b/i.test(words),
    voters: /\b(?:old|new) voters\b/i.test(words),
    indexes: /\b(?:commit|match|next) index/i.test(words),
    heartbeats: /\bheartbeat/i.test(words),
    noOps: /\bno-op\b/i.test(words),
  };
}
