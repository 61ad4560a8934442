import {
  halfAJointQuorum,
  opening,
  voteBeforeDurable,
  forgetsVote,
  leaderVotesAgain,
  countsVoteTwice,
  lengthBeforeTerm,
  keepsTail,
  ackBeforeDurable,
  ownWriteNotAwaited,
  commitIndexAssigned,
  commitOlderTerm,
  earlyReadIndex,
  readWithoutQuorum,
} from './plots.ts';
import type { Story } from './story.ts';
import { SAFETY_RULES, type SafetyRule } from '../simulated/safety-rules.ts';
import { openingTitle } from '../texts/stories.ts';

const OF_RULES: Readonly<Record<SafetyRule['mutant'], Story>> = {
  'vote-before-durable': voteBeforeDurable,
  'forgets-vote': forgetsVote,
  'leader-votes-again': leaderVotesAgain,
  'counts-vote-twice': countsVoteTwice,
  'length-before-term': lengthBeforeTerm,
  'keeps-tail': keepsTail,
  'ack-before-durable': ackBeforeDurable,
  'own-write-not-awaited': ownWriteNotAwaited,
  'commit-older-term': commitOlderTerm,
  'commit-index-assigned': commitIndexAssigned,
  'half-a-joint-quorum': halfAJointQuorum,
  'early-read-index': earlyReadIndex,
  'read-without-quorum': readWithoutQuorum,
};

export interface Listing {
  readonly title: string;
  readonly story: Story;
  /** The rule that the story switches off for comparison. Null if it shows a single run with all rules on. */
  readonly rule: { readonly mutant: string; readonly source: string } | null;
}

/** Stories by their `#story=` name. A rule's story is named after the mutant that switches the rule off. */
export const STORIES: ReadonlyMap<string, Listing> = new Map<string, Listing>([
  ['opening', { title: openingTitle, story: opening, rule: null }],
  ...SAFETY_RULES.map(({ mutant, rule, source }): [string, Listing] => [
    mutant,
    { title: rule, story: OF_RULES[mutant], rule: { mutant, source } },
  ]),
]);
