import {
  CALL_MS,
  ELECTION_MS,
  REPAIR_MS,
  VOTES_MS,
  crash,
  cut,
  drop,
  loseMessagesOf,
  network,
  read,
  restart,
  timeOut,
  write,
} from '../common/cues.ts';
import type { StoryStep, Story } from '../common/story.ts';
import * as text from '../texts/plots/commit-older-term.ts';

/** Ends when A has heard that C and D store x=1. Entry 4 is then on its way to them. */
const partC: StoryStep = { words: text.partC, cues: [400] };

const partD: StoryStep = {
  words: text.partD,
  cues: [
    crash('A'),
    loseMessagesOf('A'),
    network(),
    restart('E'),
    timeOut('E'),
    VOTES_MS,
    timeOut('E'),
    REPAIR_MS,
  ],
};

/**
 * Figure 8 of the Raft paper. In (b), the paper crashes the first leader. Here it is isolated instead, so that its
 * client is still waiting in (c). E restarts in term 3 and the others have voted in term 4, so E must time out twice.
 */
export const commitOlderTerm: Story = [
  {
    words: text.elected,
    from: { nodes: 5, hasSingleAppends: true },
    shows: { votes: true, noOps: true, entries: [3, 4] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  { words: text.partA, cues: [network(cut('AB', 'CDE')), write('A', 'x', 1), CALL_MS] },
  {
    words: text.partB,
    cues: [network(cut('A', 'BCDE'), drop('E', 'BCD', 'appendRequest')), timeOut('E'), CALL_MS],
  },
  {
    words: text.returns,
    cues: [crash('E'), network(drop('A', 'B', 'appendRequest')), 550, timeOut('A'), VOTES_MS],
  },
  partC,
  partD,
  { words: text.partE, from: partC, cues: [network(), 1200] },
  { words: text.refused, cues: [crash('A'), restart('E'), timeOut('E'), VOTES_MS, timeOut('E'), VOTES_MS] },
  { words: text.asked, from: partD, cues: [read('E'), CALL_MS] },
];
