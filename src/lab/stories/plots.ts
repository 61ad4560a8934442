import {
  CALL_MS,
  ELECTION_MS,
  GLANCE_MS,
  crash,
  read,
  restart,
  timeOut,
  write,
  REPAIR_MS,
  VOTES_MS,
  cut,
  disk,
  drop,
  loseMessagesOf,
  network,
  localRead,
  COMMIT_MS,
  moveVotes,
  type Story,
  type StoryStep,
} from './story.ts';
import * as text from '../texts/stories.ts';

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

export const keepsTail: Story = [
  {
    words: text.keepsTail.elected,
    from: { nodes: 3 },
    shows: { noOps: true, entries: [3, 4] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: text.keepsTail.tail,
    cues: [network(cut('A', 'BC')), write('A', 'x', 1, 300), 50, write('A', 'x', 2, 300), CALL_MS],
  },
  { words: text.keepsTail.newLeader, cues: [timeOut('B'), ELECTION_MS] },
  { words: text.keepsTail.conflict, cues: [network(), 800] },
  { words: text.keepsTail.written, cues: [write('B', 'x', 3), CALL_MS] },
  { words: text.keepsTail.asked, cues: [read('A'), CALL_MS, read('B'), CALL_MS] },
];

export const ackBeforeDurable: Story = [
  {
    words: text.ackBeforeDurable.elected,
    from: { nodes: 3 },
    shows: { votes: true, noOps: true, entries: [3] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: text.ackBeforeDurable.written,
    cues: [network(cut('AB', 'C')), disk('B', 'slow'), write('A', 'x', 1), CALL_MS],
  },
  {
    words: text.ackBeforeDurable.crashed,
    cues: [crash('A'), crash('B'), GLANCE_MS, disk('B', 'normal'), restart('B'), GLANCE_MS],
  },
  { words: text.ackBeforeDurable.newLeader, cues: [network(), timeOut('C'), ELECTION_MS] },
  { words: text.ackBeforeDurable.asked, cues: [restart('A'), 800, read('C'), CALL_MS] },
];

export const ownWriteNotAwaited: Story = [
  {
    words: text.ownWriteNotAwaited.elected,
    from: { nodes: 3 },
    shows: { votes: true, noOps: true, entries: [3] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: text.ownWriteNotAwaited.written,
    cues: [network(cut('AB', 'C')), disk('A', 'slow'), write('A', 'x', 1), CALL_MS],
  },
  {
    words: text.ownWriteNotAwaited.crashed,
    cues: [crash('A'), crash('B'), GLANCE_MS, disk('A', 'normal'), restart('A'), GLANCE_MS],
  },
  { words: text.ownWriteNotAwaited.newLeader, cues: [network(), timeOut('C'), ELECTION_MS] },
  { words: text.ownWriteNotAwaited.asked, cues: [restart('B'), 800, read('C'), CALL_MS] },
];

/**
 * Local reads need not be linearizable, but this story checks them anyway, to show a replica moving backwards.
 */
export const commitIndexAssigned: Story = [
  {
    words: text.commitIndexAssigned.elected,
    from: { nodes: 3 },
    shows: { indexes: true, heartbeats: true, noOps: true, entries: [2, 3] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: text.commitIndexAssigned.delayed,
    cues: [network({ kind: 'hold', from: 'A', to: 'B', messages: ['heartbeat'] }), 400],
  },
  { words: text.commitIndexAssigned.written, cues: [write('A', 'x', 1), CALL_MS, localRead('B'), 50] },
  { words: text.commitIndexAssigned.arrives, cues: [network(), GLANCE_MS] },
  {
    words: text.commitIndexAssigned.restarted,
    cues: [network(cut('AC', 'B')), timeOut('B'), GLANCE_MS, crash('B'), GLANCE_MS, restart('B'), GLANCE_MS],
  },
  { words: text.commitIndexAssigned.asked, cues: [localRead('B'), GLANCE_MS] },
];

/** Ends when A has heard that C and D store x=1. Entry 4 is then on its way to them. */
const partC: StoryStep = { words: text.commitOlderTerm.partC, cues: [400] };

const partD: StoryStep = {
  words: text.commitOlderTerm.partD,
  cues: [
    crash('A'),
    loseMessagesOf('A'),
    network(),
    restart('E'),
    timeOut('E'),
    VOTES_MS,
    timeOut('E'),
    REPAIR_MS,
  ],
};

/**
 * Figure 8 of the Raft paper. In (b), the paper crashes the first leader. Here it is isolated instead, so that its
 * client is still waiting in (c). E restarts in term 3 and the others have voted in term 4, so E must time out twice.
 * The leader's no-op adds an entry, and in (c), the entry reaches two more servers instead of one.
 */
export const commitOlderTerm: Story = [
  {
    words: text.commitOlderTerm.elected,
    from: { nodes: 5, hasSingleAppends: true },
    shows: { votes: true, noOps: true, entries: [3, 4] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  { words: text.commitOlderTerm.partA, cues: [network(cut('AB', 'CDE')), write('A', 'x', 1), CALL_MS] },
  {
    words: text.commitOlderTerm.partB,
    cues: [network(cut('A', 'BCDE'), drop('E', 'BCD', 'appendRequest')), timeOut('E'), CALL_MS],
  },
  {
    words: text.commitOlderTerm.returns,
    cues: [crash('E'), network(drop('A', 'B', 'appendRequest')), 550, timeOut('A'), VOTES_MS],
  },
  partC,
  partD,
  { words: text.commitOlderTerm.partE, from: partC, cues: [network(), 1200] },
  {
    words: text.commitOlderTerm.refused,
    cues: [crash('A'), restart('E'), timeOut('E'), VOTES_MS, timeOut('E'), VOTES_MS],
  },
  { words: text.commitOlderTerm.asked, from: partD, cues: [read('E'), CALL_MS] },
];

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

export const halfAJointQuorum: Story = [
  {
    words: text.halfAJointQuorum.elected,
    from: { nodes: 3, learners: 2 },
    shows: { votes: true, voters: true },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: text.halfAJointQuorum.changed,
    cues: [network(cut('ADE', 'BC')), moveVotes('A', 'BC', 'DE'), 800],
  },
  { words: text.halfAJointQuorum.written, cues: [write('A', 'x', 1), CALL_MS] },
  { words: text.halfAJointQuorum.oldVoters, cues: [timeOut('B'), ELECTION_MS] },
  { words: text.halfAJointQuorum.asked, cues: [read('B'), CALL_MS] },
];
