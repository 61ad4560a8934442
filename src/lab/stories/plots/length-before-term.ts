import {
  CALL_MS,
  ELECTION_MS,
  REPAIR_MS,
  VOTES_MS,
  crash,
  cut,
  loseMessagesOf,
  network,
  read,
  timeOut,
  write,
} from '../common/cues.ts';
import type { Story } from '../common/story.ts';
import * as text from '../texts/plots/length-before-term.ts';

/**
 * C must not learn of the commit, because a follower rejects entries that conflict with those it knows are committed. B
 * receives the write while still a candidate, so that it sends its no-op and the write in one append.
 */
export const lengthBeforeTerm: Story = [
  {
    words: text.elected,
    from: { nodes: 3 },
    shows: { votes: true, noOps: true, entries: [4, 5] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: text.longLog,
    cues: [
      network(cut('A', 'BC')),
      ...[1, 2, 3].flatMap((value) => [write('A', 'y', value, 300), 50]),
      CALL_MS,
    ],
  },
  {
    words: text.written,
    cues: [timeOut('B'), write('B', 'x', 1), VOTES_MS, 175],
  },
  { words: text.returns, cues: [crash('B'), loseMessagesOf('B'), network(), 550] },
  { words: text.candidate, cues: [timeOut('A'), REPAIR_MS] },
  { words: text.asked, cues: [timeOut('C'), REPAIR_MS, read('C'), CALL_MS] },
];
