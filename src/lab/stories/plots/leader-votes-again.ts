import {
  CALL_MS,
  ELECTION_MS,
  GLANCE_MS,
  REPAIR_MS,
  VOTES_MS,
  cut,
  drop,
  network,
  read,
  restart,
  timeOut,
  write,
} from '../common/cues.ts';
import type { Story } from '../common/story.ts';
import * as text from '../texts/plots/leader-votes-again.ts';

export const leaderVotesAgain: Story = [
  {
    words: text.elected,
    from: { nodes: 3 },
    shows: { votes: true },
    cues: [network(cut('AB', 'C')), timeOut('A'), ELECTION_MS],
  },
  { words: text.written, cues: [write('A', 'x', 1), CALL_MS] },
  {
    words: text.secondVote,
    cues: [network(cut('B', 'C'), drop('A', 'C', 'heartbeat', 'appendRequest')), timeOut('C'), VOTES_MS],
  },
  { words: text.asked, cues: [network(cut('A', 'BC')), GLANCE_MS, restart('B'), read('C'), REPAIR_MS] },
  { words: text.healed, cues: [network(), REPAIR_MS] },
];
