import { CALL_MS, ELECTION_MS, GLANCE_MS, crash, read, restart, timeOut, write } from '../common/cues.ts';
import type { Story } from '../common/story.ts';
import * as text from '../texts/plots/opening.ts';

export const opening: Story = [
  { words: text.oneServer, from: { nodes: 1 }, cues: [GLANCE_MS, write('A', 'x', 1), 300] },
  { words: text.itFails, cues: [crash('A'), GLANCE_MS, read('A'), GLANCE_MS] },
  { words: text.threeServers, from: { nodes: 3 }, cues: [GLANCE_MS, timeOut('A'), ELECTION_MS] },
  { words: text.majority, cues: [write('A', 'x', 1), CALL_MS] },
  { words: text.leaderFails, cues: [crash('A'), 300, timeOut('B'), ELECTION_MS] },
  { words: text.survives, cues: [read('B'), CALL_MS] },
  { words: text.goesOn, cues: [write('B', 'x', 2), CALL_MS] },
  { words: text.agree, cues: [restart('A'), 800] },
];
