import {
  CALL_MS,
  COMMIT_MS,
  ELECTION_MS,
  GLANCE_MS,
  REPAIR_MS,
  crash,
  drop,
  loseMessagesOf,
  network,
  read,
  timeOut,
  write,
} from '../common/cues.ts';
import type { Story } from '../common/story.ts';
import * as text from '../texts/plots/early-read-index.ts';

export const earlyReadIndex: Story = [
  {
    words: text.elected,
    from: { nodes: 3 },
    shows: { indexes: true, heartbeats: true, noOps: true },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: text.written,
    cues: [write('A', 'x', 1), COMMIT_MS, crash('A'), loseMessagesOf('A'), GLANCE_MS],
  },
  { words: text.newLeader, cues: [network(drop('B', 'C', 'appendRequest')), timeOut('B'), CALL_MS] },
  { words: text.asked, cues: [read('B'), CALL_MS] },
  { words: text.healed, cues: [network(), REPAIR_MS] },
];
