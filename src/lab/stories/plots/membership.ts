import { CALL_MS, ELECTION_MS, cut, moveVotes, network, read, timeOut, write } from '../common/cues.ts';
import type { Story } from '../common/story.ts';
import * as text from '../../texts/stories.ts';

export const halfAJointQuorum: Story = [
  {
    words: text.halfAJointQuorum.elected,
    from: { nodes: 3, learners: 2 },
    shows: { votes: true, voters: true },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: text.halfAJointQuorum.changed,
    cues: [network(cut('ADE', 'BC')), moveVotes('A', 'BC', 'DE'), 800],
  },
  { words: text.halfAJointQuorum.written, cues: [write('A', 'x', 1), CALL_MS] },
  { words: text.halfAJointQuorum.oldVoters, cues: [timeOut('B'), ELECTION_MS] },
  { words: text.halfAJointQuorum.asked, cues: [read('B'), CALL_MS] },
];
