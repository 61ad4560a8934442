import { CALL_MS, ELECTION_MS, GLANCE_MS, crash, read, restart, timeOut, write } from '../common/cues.ts';
import type { Story } from '../common/story.ts';
import * as text from '../../texts/stories.ts';

export const opening: Story = [
  { words: text.opening.oneServer, from: { nodes: 1 }, cues: [GLANCE_MS, write('A', 'x', 1), 300] },
  { words: text.opening.itFails, cues: [crash('A'), GLANCE_MS, read('A'), GLANCE_MS] },
  { words: text.opening.threeServers, from: { nodes: 3 }, cues: [GLANCE_MS, timeOut('A'), ELECTION_MS] },
  { words: text.opening.majority, cues: [write('A', 'x', 1), CALL_MS] },
  { words: text.opening.leaderFails, cues: [crash('A'), 300, timeOut('B'), ELECTION_MS] },
  { words: text.opening.survives, cues: [read('B'), CALL_MS] },
  { words: text.opening.goesOn, cues: [write('B', 'x', 2), CALL_MS] },
  { words: text.opening.agree, cues: [restart('A'), 800] },
];
