import { CALL_MS, ELECTION_MS, cut, moveVotes, network, read, timeOut, write } from '../common/cues.ts';
import type { Story } from '../common/story.ts';
import * as text from '../texts/plots/half-a-joint-quorum.ts';

export const halfAJointQuorum: Story = [
  {
    words: text.elected,
    from: { nodes: 3, learners: 2 },
    shows: { votes: true, voters: true },
    cues: [timeOut('A'), ELECTION_MS],
  },
  { words: text.changed, cues: [network(cut('ADE', 'BC')), moveVotes('A', 'BC', 'DE'), 800] },
  { words: text.written, cues: [write('A', 'x', 1), CALL_MS] },
  { words: text.oldVoters, cues: [timeOut('B'), ELECTION_MS] },
  { words: text.asked, cues: [read('B'), CALL_MS] },
];
