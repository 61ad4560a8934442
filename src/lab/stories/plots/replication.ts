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
import * as figure8 from '../texts/plots/commit-older-term.ts';
import * as tail from '../texts/plots/keeps-tail.ts';
import * as earlyAck from '../texts/plots/ack-before-durable.ts';
import * as ownWrite from '../texts/plots/own-write-not-awaited.ts';
import * as commitIndex from '../texts/plots/commit-index-assigned.ts';

export const keepsTail: Story = [
  {
    words: tail.elected,
    from: { nodes: 3 },
    shows: { noOps: true, entries: [3, 4] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: tail.tail,
    cues: [network(cut('A', 'BC')), write('A', 'x', 1, 300), 50, write('A', 'x', 2, 300), CALL_MS],
  },
  { words: tail.newLeader, cues: [timeOut('B'), ELECTION_MS] },
  { words: tail.conflict, cues: [network(), 800] },
  { words: tail.written, cues: [write('B', 'x', 3), CALL_MS] },
  { words: tail.asked, cues: [read('A'), CALL_MS, read('B'), CALL_MS] },
];

export const ackBeforeDurable: Story = [
  {
    words: earlyAck.elected,
    from: { nodes: 3 },
    shows: { votes: true, noOps: true, entries: [3] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: earlyAck.written,
    cues: [network(cut('AB', 'C')), disk('B', 'slow'), write('A', 'x', 1), CALL_MS],
  },
  {
    words: earlyAck.crashed,
    cues: [crash('A'), crash('B'), GLANCE_MS, disk('B', 'normal'), restart('B'), GLANCE_MS],
  },
  { words: earlyAck.newLeader, cues: [network(), timeOut('C'), ELECTION_MS] },
  { words: earlyAck.asked, cues: [restart('A'), 800, read('C'), CALL_MS] },
];

export const ownWriteNotAwaited: Story = [
  {
    words: ownWrite.elected,
    from: { nodes: 3 },
    shows: { votes: true, noOps: true, entries: [3] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: ownWrite.written,
    cues: [network(cut('AB', 'C')), disk('A', 'slow'), write('A', 'x', 1), CALL_MS],
  },
  {
    words: ownWrite.crashed,
    cues: [crash('A'), crash('B'), GLANCE_MS, disk('A', 'normal'), restart('A'), GLANCE_MS],
  },
  { words: ownWrite.newLeader, cues: [network(), timeOut('C'), ELECTION_MS] },
  { words: ownWrite.asked, cues: [restart('B'), 800, read('C'), CALL_MS] },
];

/**
 * Local reads need not be linearizable, but this story checks them anyway, to show a replica moving backwards.
 */
export const commitIndexAssigned: Story = [
  {
    words: commitIndex.elected,
    from: { nodes: 3 },
    shows: { indexes: true, heartbeats: true, noOps: true, entries: [2, 3] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  {
    words: commitIndex.delayed,
    cues: [network({ kind: 'hold', from: 'A', to: 'B', messages: ['heartbeat'] }), 400],
  },
  { words: commitIndex.written, cues: [write('A', 'x', 1), CALL_MS, localRead('B'), 50] },
  { words: commitIndex.arrives, cues: [network(), GLANCE_MS] },
  {
    words: commitIndex.restarted,
    cues: [network(cut('AC', 'B')), timeOut('B'), GLANCE_MS, crash('B'), GLANCE_MS, restart('B'), GLANCE_MS],
  },
  { words: commitIndex.asked, cues: [localRead('B'), GLANCE_MS] },
];

/** Ends when A has heard that C and D store x=1. Entry 4 is then on its way to them. */
const partC: StoryStep = { words: figure8.partC, cues: [400] };

const partD: StoryStep = {
  words: figure8.partD,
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
    words: figure8.elected,
    from: { nodes: 5, hasSingleAppends: true },
    shows: { votes: true, noOps: true, entries: [3, 4] },
    cues: [timeOut('A'), ELECTION_MS],
  },
  { words: figure8.partA, cues: [network(cut('AB', 'CDE')), write('A', 'x', 1), CALL_MS] },
  {
    words: figure8.partB,
    cues: [network(cut('A', 'BCDE'), drop('E', 'BCD', 'appendRequest')), timeOut('E'), CALL_MS],
  },
  {
    words: figure8.returns,
    cues: [crash('E'), network(drop('A', 'B', 'appendRequest')), 550, timeOut('A'), VOTES_MS],
  },
  partC,
  partD,
  { words: figure8.partE, from: partC, cues: [network(), 1200] },
  {
    words: figure8.refused,
    cues: [crash('A'), restart('E'), timeOut('E'), VOTES_MS, timeOut('E'), VOTES_MS],
  },
  { words: figure8.asked, from: partD, cues: [read('E'), CALL_MS] },
];
