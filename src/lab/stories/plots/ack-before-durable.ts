import {
  CALL_MS,
  ELECTION_MS,
  GLANCE_MS,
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
import * as text from '../texts/plots/ack-before-durable.ts';

export const ackBeforeDurable: Story = [
  {
    words: text.elected,
    from: { nodes: 3 },
    shows: { votes: true, noOps: true, entries: [3] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  { words: text.written, cues: [network(cut('AB', 'C')), disk('B', 'slow'), write('A', 'x', 1), CALL_MS] },
  {
    words: text.crashed,
    cues: [crash('A'), crash('B'), GLANCE_MS, disk('B', 'normal'), restart('B'), GLANCE_MS],
  },
  { words: text.newLeader, cues: [network(), timeOut('C'), ELECTION_MS] },
  { words: text.asked, cues: [restart('A'), 800, read('C'), CALL_MS] },
];
