import { topicsIn } from '../../../src/lab/classroom/texts/stage/topics.ts';
import { namedIn } from '../../../src/lab/diagram/texts/ring/named.ts';
import type { StageDetails } from '../../../src/lab/model/view.ts';

/** The names of the details that are on, and the indexes of the entries. */
export function stated({ entries = [], ...switches }: StageDetails = {}): Set<string | number> {
  return new Set([...Object.entries(switches).flatMap(([name, isOn]) => (isOn ? name : [])), ...entries]);
}

/** The same, as English words mention them. */
export function mentionedIn(words: string): Set<string | number> {
  return stated({ ...topicsIn(words), entries: namedIn(words, []).indexes });
}
