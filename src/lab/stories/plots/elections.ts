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
import * as earlyVote from '../texts/plots/vote-before-durable.ts';
import * as lostVote from '../texts/plots/forgets-vote.ts';
import * as leaderVote from '../texts/plots/leader-votes-again.ts';
import * as doubleCount from '../texts/plots/counts-vote-twice.ts';
import * as longLog from '../texts/plots/length-before-term.ts';

export const voteBeforeDurable: Story = [
  {
    words: earlyVote.slowVote,
    from: { nodes: 3 },
    shows: { votes: true },
    cues: [network(cut('A', 'C')), disk('B', 'slow'), timeOut('A'), VOTES_MS],
  },
  {
    words: earlyVote.forgotten,
    cues: [crash('B'), network(cut('A', 'BC')), GLANCE_MS, disk('B', 'normal'), restart('B'), GLANCE_MS],
  },
  { words: earlyVote.secondVote, cues: [timeOut('C'), ELECTION_MS] },
  { words: earlyVote.written, cues: [write('C', 'x', 1), CALL_MS] },
  { words: earlyVote.asked, cues: [network(cut('AB', 'C')), GLANCE_MS, restart('B'), read('A'), REPAIR_MS] },
  { words: earlyVote.healed, cues: [network(), REPAIR_MS] },
];

export const forgetsVote: Story = [
  {
    words: lostVote.twoCandidates,
    from: { nodes: 3 },
    shows: { votes: true, entries: [3, 4] },
    cues: [network(cut('A', 'C')), timeOut('A'), 50, timeOut('C'), ELECTION_MS],
  },
  { words: lostVote.firstWrite, cues: [write('A', 'x', 1), CALL_MS] },
  {
    words: lostVote.secondWrite,
    cues: [network(cut('A', 'BC')), GLANCE_MS, restart('B'), write('C', 'x', 2), 900],
  },
  { words: lostVote.healed, cues: [network(), REPAIR_MS] },
  { words: lostVote.asked, cues: [read('B'), CALL_MS, read('C'), CALL_MS] },
];

export const leaderVotesAgain: Story = [
  {
    words: leaderVote.elected,
    from: { nodes: 3 },
    shows: { votes: true },
    cues: [network(cut('AB', 'C')), timeOut('A'), ELECTION_MS],
  },
  { words: leaderVote.written, cues: [write('A', 'x', 1), CALL_MS] },
  {
    words: leaderVote.secondVote,
    cues: [network(cut('B', 'C'), drop('A', 'C', 'heartbeat', 'appendRequest')), timeOut('C'), VOTES_MS],
  },
  { words: leaderVote.asked, cues: [network(cut('A', 'BC')), GLANCE_MS, restart('B'), read('C'), REPAIR_MS] },
  { words: leaderVote.healed, cues: [network(), REPAIR_MS] },
];

export const countsVoteTwice: Story = [
  {
    words: doubleCount.repeated,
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
  { words: doubleCount.majority, cues: [timeOut('E'), ELECTION_MS] },
  { words: doubleCount.written, cues: [write('E', 'x', 1), CALL_MS] },
  {
    words: doubleCount.asked,
    cues: [network(cut('ABC', 'DE')), GLANCE_MS, restart('C'), read('A'), REPAIR_MS],
  },
  { words: doubleCount.healed, cues: [network(), REPAIR_MS] },
];

/**
 * C must not learn of the commit, because a follower rejects entries that conflict with those it knows are committed. B
 * receives the write while still a candidate, so that it sends its no-op and the write in one append.
 */
export const lengthBeforeTerm: Story = [
  {
    words: longLog.elected,
    from: { nodes: 3 },
    shows: { votes: true, noOps: true, entries: [4, 5] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: longLog.longLog,
    cues: [
      network(cut('A', 'BC')),
      ...[1, 2, 3].flatMap((value) => [write('A', 'y', value, 300), 50]),
      CALL_MS,
    ],
  },
  {
    words: longLog.written,
    cues: [timeOut('B'), write('B', 'x', 1), VOTES_MS, 175],
  },
  { words: longLog.returns, cues: [crash('B'), loseMessagesOf('B'), network(), 550] },
  { words: longLog.candidate, cues: [timeOut('A'), REPAIR_MS] },
  { words: longLog.asked, cues: [timeOut('C'), REPAIR_MS, read('C'), CALL_MS] },
];
