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
import * as text from '../../texts/stories.ts';

export const earlyReadIndex: Story = [
  {
    words: text.earlyReadIndex.elected,
    from: { nodes: 3 },
    shows: { indexes: true, heartbeats: true, noOps: true },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: text.earlyReadIndex.written,
    cues: [write('A', 'x', 1), COMMIT_MS, crash('A'), loseMessagesOf('A'), GLANCE_MS],
  },
  {
    words: text.earlyReadIndex.newLeader,
    cues: [network(drop('B', 'C', 'appendRequest')), timeOut('B'), CALL_MS],
  },
  { words: text.earlyReadIndex.asked, cues: [read('B'), CALL_MS] },
  { words: text.earlyReadIndex.healed, cues: [network(), REPAIR_MS] },
];

export const readWithoutQuorum: Story = [
  {
    words: text.readWithoutQuorum.written,
    from: { nodes: 3 },
    cues: [timeOut('A'), ELECTION_MS, write('A', 'x', 1), CALL_MS],
  },
  { words: text.readWithoutQuorum.deposed, cues: [network(cut('A', 'BC')), timeOut('B'), ELECTION_MS] },
  { words: text.readWithoutQuorum.overwritten, cues: [write('B', 'x', 2), CALL_MS] },
  { words: text.readWithoutQuorum.asked, cues: [read('A'), CALL_MS] },
  { words: text.readWithoutQuorum.healed, cues: [network(), REPAIR_MS] },
];
