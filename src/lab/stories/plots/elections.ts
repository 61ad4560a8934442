import {
  CALL_MS,
  ELECTION_MS,
  GLANCE_MS,
  REPAIR_MS,
  VOTES_MS,
  crash,
  cut,
  disk,
  drop,
  loseMessagesOf,
  network,
  read,
  restart,
  timeOut,
  write,
} from '../common/cues.ts';
import type { Story } from '../common/story.ts';
import * as text from '../../texts/stories.ts';

export const voteBeforeDurable: Story = [
  {
    words: text.voteBeforeDurable.slowVote,
    from: { nodes: 3 },
    shows: { votes: true },
    cues: [network(cut('A', 'C')), disk('B', 'slow'), timeOut('A'), VOTES_MS],
  },
  {
    words: text.voteBeforeDurable.forgotten,
    cues: [crash('B'), network(cut('A', 'BC')), GLANCE_MS, disk('B', 'normal'), restart('B'), GLANCE_MS],
  },
  { words: text.voteBeforeDurable.secondVote, cues: [timeOut('C'), ELECTION_MS] },
  { words: text.voteBeforeDurable.written, cues: [write('C', 'x', 1), CALL_MS] },
  {
    words: text.voteBeforeDurable.asked,
    cues: [network(cut('AB', 'C')), GLANCE_MS, restart('B'), read('A'), REPAIR_MS],
  },
  { words: text.voteBeforeDurable.healed, cues: [network(), REPAIR_MS] },
];

export const forgetsVote: Story = [
  {
    words: text.forgetsVote.twoCandidates,
    from: { nodes: 3 },
    shows: { votes: true, entries: [3, 4] },
    cues: [network(cut('A', 'C')), timeOut('A'), 50, timeOut('C'), ELECTION_MS],
  },
  { words: text.forgetsVote.firstWrite, cues: [write('A', 'x', 1), CALL_MS] },
  {
    words: text.forgetsVote.secondWrite,
    cues: [network(cut('A', 'BC')), GLANCE_MS, restart('B'), write('C', 'x', 2), 900],
  },
  { words: text.forgetsVote.healed, cues: [network(), REPAIR_MS] },
  { words: text.forgetsVote.asked, cues: [read('B'), CALL_MS, read('C'), CALL_MS] },
];

export const leaderVotesAgain: Story = [
  {
    words: text.leaderVotesAgain.elected,
    from: { nodes: 3 },
    shows: { votes: true },
    cues: [network(cut('AB', 'C')), timeOut('A'), ELECTION_MS],
  },
  { words: text.leaderVotesAgain.written, cues: [write('A', 'x', 1), CALL_MS] },
  {
    words: text.leaderVotesAgain.secondVote,
    cues: [network(cut('B', 'C'), drop('A', 'C', 'heartbeat', 'appendRequest')), timeOut('C'), VOTES_MS],
  },
  {
    words: text.leaderVotesAgain.asked,
    cues: [network(cut('A', 'BC')), GLANCE_MS, restart('B'), read('C'), REPAIR_MS],
  },
  { words: text.leaderVotesAgain.healed, cues: [network(), REPAIR_MS] },
];

export const countsVoteTwice: Story = [
  {
    words: text.countsVoteTwice.repeated,
    from: { nodes: 5 },
    shows: { votes: true },
    cues: [
      network(cut('AB', 'CDE'), {
        kind: 'duplicate',
        from: 'B',
        messages: ['voteResponse'],
        delayMs: [50, 50],
      }),
      timeOut('A'),
      ELECTION_MS,
    ],
  },
  { words: text.countsVoteTwice.majority, cues: [timeOut('E'), ELECTION_MS] },
  { words: text.countsVoteTwice.written, cues: [write('E', 'x', 1), CALL_MS] },
  {
    words: text.countsVoteTwice.asked,
    cues: [network(cut('ABC', 'DE')), GLANCE_MS, restart('C'), read('A'), REPAIR_MS],
  },
  { words: text.countsVoteTwice.healed, cues: [network(), REPAIR_MS] },
];

/**
 * C must not learn of the commit, because a follower rejects entries that conflict with those it knows are committed. B
 * receives the write while still a candidate, so that it sends its no-op and the write in one append.
 */
export const lengthBeforeTerm: Story = [
  {
    words: text.lengthBeforeTerm.elected,
    from: { nodes: 3 },
    shows: { votes: true, noOps: true, entries: [4, 5] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: text.lengthBeforeTerm.longLog,
    cues: [
      network(cut('A', 'BC')),
      ...[1, 2, 3].flatMap((value) => [write('A', 'y', value, 300), 50]),
      CALL_MS,
    ],
  },
  {
    words: text.lengthBeforeTerm.written,
    cues: [timeOut('B'), write('B', 'x', 1), VOTES_MS, 175],
  },
  { words: text.lengthBeforeTerm.returns, cues: [crash('B'), loseMessagesOf('B'), network(), 550] },
  { words: text.lengthBeforeTerm.candidate, cues: [timeOut('A'), REPAIR_MS] },
  { words: text.lengthBeforeTerm.asked, cues: [timeOut('C'), REPAIR_MS, read('C'), CALL_MS] },
];
