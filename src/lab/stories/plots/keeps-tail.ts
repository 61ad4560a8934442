import { CALL_MS, ELECTION_MS, cut, network, read, timeOut, write } from '../common/cues.ts';
import type { Story } from '../common/story.ts';
import * as text from '../texts/plots/keeps-tail.ts';

export const keepsTail: Story = [
  {
    words: text.elected,
    from: { nodes: 3 },
    shows: { noOps: true, entries: [3, 4] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: text.tail,
    cues: [network(cut('A', 'BC')), write('A', 'x', 1, 300), 50, write('A', 'x', 2, 300), CALL_MS],
  },
  { words: text.newLeader, cues: [timeOut('B'), ELECTION_MS] },
  { words: text.conflict, cues: [network(), 800] },
  { words: text.written, cues: [write('B', 'x', 3), CALL_MS] },
  { words: text.asked, cues: [read('A'), CALL_MS, read('B'), CALL_MS] },
];
