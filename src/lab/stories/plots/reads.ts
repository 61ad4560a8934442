import {
  CALL_MS,
  COMMIT_MS,
  ELECTION_MS,
  GLANCE_MS,
  REPAIR_MS,
  crash,
  cut,
  drop,
  loseMessagesOf,
  network,
  read,
  timeOut,
  write,
} from '../common/cues.ts';
import type { Story } from '../common/story.ts';
import * as earlyRead from '../texts/plots/early-read-index.ts';
import * as loneRead from '../texts/plots/read-without-quorum.ts';

export const earlyReadIndex: Story = [
  {
    words: earlyRead.elected,
    from: { nodes: 3 },
    shows: { indexes: true, heartbeats: true, noOps: true },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: earlyRead.written,
    cues: [write('A', 'x', 1), COMMIT_MS, crash('A'), loseMessagesOf('A'), GLANCE_MS],
  },
  { words: earlyRead.newLeader, cues: [network(drop('B', 'C', 'appendRequest')), timeOut('B'), CALL_MS] },
  { words: earlyRead.asked, cues: [read('B'), CALL_MS] },
  { words: earlyRead.healed, cues: [network(), REPAIR_MS] },
];

export const readWithoutQuorum: Story = [
  {
    words: loneRead.written,
    from: { nodes: 3 },
    cues: [timeOut('A'), ELECTION_MS, write('A', 'x', 1), CALL_MS],
  },
  { words: loneRead.deposed, cues: [network(cut('A', 'BC')), timeOut('B'), ELECTION_MS] },
  { words: loneRead.overwritten, cues: [write('B', 'x', 2), CALL_MS] },
  { words: loneRead.asked, cues: [read('A'), CALL_MS] },
  { words: loneRead.healed, cues: [network(), REPAIR_MS] },
];
