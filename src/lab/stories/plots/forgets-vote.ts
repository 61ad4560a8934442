import {
  CALL_MS,
  ELECTION_MS,
  GLANCE_MS,
  REPAIR_MS,
  cut,
  network,
  read,
  restart,
  timeOut,
  write,
} from '../common/cues.ts';
import type { Story } from '../common/story.ts';
import * as text from '../texts/plots/forgets-vote.ts';

export const forgetsVote: Story = [
  {
    words: text.twoCandidates,
    from: { nodes: 3 },
    shows: { votes: true, entries: [3, 4] },
    cues: [network(cut('A', 'C')), timeOut('A'), 50, timeOut('C'), ELECTION_MS],
  },
  { words: text.firstWrite, cues: [write('A', 'x', 1), CALL_MS] },
  {
    words: text.secondWrite,
    cues: [network(cut('A', 'BC')), GLANCE_MS, restart('B'), write('C', 'x', 2), 900],
  },
  { words: text.healed, cues: [network(), REPAIR_MS] },
  { words: text.asked, cues: [read('B'), CALL_MS, read('C'), CALL_MS] },
];
