import type { Algorithm } from '../../../model/api.ts';

/** The things that a sentence mentions, which the diagram highlights. */
export interface Named {
  readonly members: readonly string[];
  readonly indexes: readonly number[];
  readonly terms: readonly number[];
  /** The labels of the mentioned writes, such as `x=1`. */
  readonly writes: readonly string[];
  readonly isClient: boolean;
  /** The first algorithm mentioned. */
  readonly algorithm: Algorithm | null;
}

/**
 * Finds the items that a sentence mentions. A sentence must not begin with the article "A", which would be mistaken for
 * the member of that name.
 */
export function namedIn(sentence: string, members: readonly string[]): Named {
  const words = sentence.split(/[^\p{L}\p{N}_=-]+/u);
  const numbers = (pattern: RegExp): number[] =>
    [...sentence.matchAll(pattern)].flatMap(([found]) => found.match(/\d+/g) ?? []).map(Number);
  const algorithm = words.find((word) => word === 'Raft' || word === 'ABD');
  return {
    members: members.filter((name) => words.includes(name)),
    indexes: numbers(/\b(?:entry|index) \d+|\bentries \d+(?:(?:, | and | to )\d+)*/gi),
    terms: numbers(/\bterm \d+/gi),
    writes: words.filter((word) => word.includes('=')),
    isClient: /\bclient\b/i.test(sentence),
    algorithm: algorithm === undefined ? null : algorithm === 'ABD' ? 'abd' : 'raft',
  };
}
