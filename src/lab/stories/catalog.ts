import { ackBeforeDurable } from './plots/ack-before-durable.ts';
import { commitIndexAssigned } from './plots/commit-index-assigned.ts';
import { commitOlderTerm } from './plots/commit-older-term.ts';
import { countsVoteTwice } from './plots/counts-vote-twice.ts';
import { earlyReadIndex } from './plots/early-read-index.ts';
import { forgetsVote } from './plots/forgets-vote.ts';
import { halfAJointQuorum } from './plots/half-a-joint-quorum.ts';
import { keepsTail } from './plots/keeps-tail.ts';
import { leaderVotesAgain } from './plots/leader-votes-again.ts';
import { lengthBeforeTerm } from './plots/length-before-term.ts';
import { opening } from './plots/opening.ts';
import { ownWriteNotAwaited } from './plots/own-write-not-awaited.ts';
import { readWithoutQuorum } from './plots/read-without-quorum.ts';
import { voteBeforeDurable } from './plots/vote-before-durable.ts';
import type { Story } from './common/story.ts';
import { rules } from '../simulated/texts/safety-rules.ts';
import { openingTitle } from './texts/story-dialog.ts';

const OF_RULES: Readonly<Record<keyof typeof rules, Story>> = {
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
  ...(Object.keys(OF_RULES) as (keyof typeof rules)[]).map((mutant): [string, Listing] => [
    mutant,
    { title: rules[mutant].rule, story: OF_RULES[mutant], rule: { mutant, source: rules[mutant].source } },
  ]),
]);
