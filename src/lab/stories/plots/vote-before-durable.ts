import {
  CALL_MS,
  ELECTION_MS,
  GLANCE_MS,
  REPAIR_MS,
  VOTES_MS,
  crash,
  cut,
  disk,
  network,
  read,
  restart,
  timeOut,
  write,
} from '../common/cues.ts';
import type { Story } from '../common/story.ts';
import * as text from '../texts/plots/vote-before-durable.ts';

export const voteBeforeDurable: Story = [
  {
    words: text.slowVote,
    from: { nodes: 3 },
    shows: { votes: true },
    cues: [network(cut('A', 'C')), disk('B', 'slow'), timeOut('A'), VOTES_MS],
  },
  {
    words: text.forgotten,
    cues: [crash('B'), network(cut('A', 'BC')), GLANCE_MS, disk('B', 'normal'), restart('B'), GLANCE_MS],
  },
  { words: text.secondVote, cues: [timeOut('C'), ELECTION_MS] },
  { words: text.written, cues: [write('C', 'x', 1), CALL_MS] },
  { words: text.asked, cues: [network(cut('AB', 'C')), GLANCE_MS, restart('B'), read('A'), REPAIR_MS] },
  { words: text.healed, cues: [network(), REPAIR_MS] },
];
