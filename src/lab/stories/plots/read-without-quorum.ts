import { CALL_MS, ELECTION_MS, REPAIR_MS, cut, network, read, timeOut, write } from '../common/cues.ts';
import type { Story } from '../common/story.ts';
import * as text from '../texts/plots/read-without-quorum.ts';

export const readWithoutQuorum: Story = [
  { words: text.written, from: { nodes: 3 }, cues: [timeOut('A'), ELECTION_MS, write('A', 'x', 1), CALL_MS] },
  { words: text.deposed, cues: [network(cut('A', 'BC')), timeOut('B'), ELECTION_MS] },
  { words: text.overwritten, cues: [write('B', 'x', 2), CALL_MS] },
  { words: text.asked, cues: [read('A'), CALL_MS] },
  { words: text.healed, cues: [network(), REPAIR_MS] },
];
