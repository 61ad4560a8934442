import {
  CALL_MS,
  ELECTION_MS,
  GLANCE_MS,
  crash,
  cut,
  localRead,
  network,
  restart,
  timeOut,
  write,
} from '../common/cues.ts';
import type { Story } from '../common/story.ts';
import * as text from '../texts/plots/commit-index-assigned.ts';

export const commitIndexAssigned: Story = [
  {
    words: text.elected,
    from: { nodes: 3 },
    shows: { indexes: true, heartbeats: true, noOps: true, entries: [2, 3] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: text.delayed,
    cues: [network({ kind: 'hold', from: 'A', to: 'B', messages: ['heartbeat'] }), 400],
  },
  { words: text.written, cues: [write('A', 'x', 1), CALL_MS, localRead('B'), 50] },
  { words: text.arrives, cues: [network(), GLANCE_MS] },
  {
    words: text.restarted,
    cues: [network(cut('AC', 'B')), timeOut('B'), GLANCE_MS, crash('B'), GLANCE_MS, restart('B'), GLANCE_MS],
  },
  { words: text.asked, cues: [localRead('B'), GLANCE_MS] },
];
