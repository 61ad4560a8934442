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
import * as text from '../texts/plots/counts-vote-twice.ts';

export const countsVoteTwice: Story = [
  {
    words: text.repeated,
    from: { nodes: 5 },
    shows: { votes: true },
    cues: [
      network(cut('AB', 'CDE'), {
        kind: 'duplicate',
        from: 'B',
        messages: ['voteResponse'],
        delayMs: [50, 50],
      }),
      timeOut('A'),
      ELECTION_MS,
    ],
  },
  { words: text.majority, cues: [timeOut('E'), ELECTION_MS] },
  { words: text.written, cues: [write('E', 'x', 1), CALL_MS] },
  { words: text.asked, cues: [network(cut('ABC', 'DE')), GLANCE_MS, restart('C'), read('A'), REPAIR_MS] },
  { words: text.healed, cues: [network(), REPAIR_MS] },
];
