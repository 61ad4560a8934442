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
  localRead,
  loseMessagesOf,
  network,
  read,
  restart,
  timeOut,
  write,
} from '../common/cues.ts';
import type { Story, StoryStep } from '../common/story.ts';
import * as text from '../../texts/stories.ts';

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
