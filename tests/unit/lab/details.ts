import { namedIn } from '../../../src/lab/texts/narration.ts';
import type { StageDetails } from '../../../src/lab/model/view.ts';

/** The names of the details that are on, and the indexes of the entries. */
export function stated({ entries = [], ...switches }: StageDetails = {}): Set<string | number> {
  return new Set([...Object.entries(switches).flatMap(([name, isOn]) => (isOn ? name : [])), ...entries]);
}

/** The same, as English words mention them. */
export function mentionedIn(words: string): Set<string | number> {
  return stated({
    votes: /\bvot(?:e|es|ed|ing)\b/i.test(words),
    voters: /\b(?:old|new) voters\b/i.test(words),
    indexes: /\b(?:commit|match|next) index/i.test(words),
    heartbeats: /\bheartbeat/i.test(words),
    noOps: /\bno-op\b/i.test(words),
    entries: namedIn(words, []).indexes,
  });
}
