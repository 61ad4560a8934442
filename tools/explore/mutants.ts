/**
 * Bugs that measure the explorer (docs/testing/explorer.md). They were written before it had run on any of them. The
 * simulator does not run them, so `breaks` names one of the explorer's invariants.
 * `tests/explore/unsafe.test.ts` scripts a run that violates safety for each. A new measurement needs new bugs.
 */

import type { MemberId } from '../../src/core/common/ids.ts';
import type { RaftMessage } from '../../src/core/raft/message.ts';
import { step } from '../../src/core/raft/raft.ts';
import { configurationInForce, type Raft } from '../../src/core/raft/state.ts';
import type { Mutant } from '../../src/sim/common/mutant.ts';

type Step = typeof step;

/** A node that takes each message for what `misread` returns. */
function misreading(misread: (message: RaftMessage, raft: Raft) => RaftMessage): Step {
  return (raft, inputs) =>
    step(
      raft,
      inputs.map((input) =>
        input.type === 'message' ? { ...input, message: misread(input.message, raft) } : input,
      ),
    );
}

/** A node that takes one type of message from an earlier term for a current one. */
function withoutTermCheck(type: 'appendRequest' | 'appendResponse' | 'heartbeatResponse'): Step {
  return misreading((message, { term }) =>
    message.type === type && message.term < term ? { ...message, term } : message,
  );
}

const takeOldOffer = misreading((message, { term, leader }) =>
  message.type === 'commitOffer' && message.term < term && leader !== null
    ? { ...message, term, from: leader }
    : message,
);

const takeAnyReadIndex = misreading((message, { reads }) =>
  message.type === 'readIndexResponse' && reads.inFlight !== null
    ? { ...message, batch: reads.inFlight.batch }
    : message,
);

const countPreVote = misreading((message, { role }) =>
  message.type === 'preVoteResponse' && message.granted && role === 'candidate'
    ? { ...message, type: 'voteResponse' }
    : message,
);

const clearVote = misreading((message, raft) => {
  const isFromLeader = message.type === 'heartbeat' || message.type === 'appendRequest';
  if (isFromLeader && message.term === raft.term) raft.votedFor = null;
  return message;
});

/** Keeps its state in the node, because the explorer copies only nodes. */
const keepMatchIndexes: Step = (raft: Raft & { matched?: Map<MemberId, number> }, inputs) => {
  const before = raft.leadership;
  const effects = step(raft, inputs);
  if (raft.leadership === before) return effects;
  if (before !== null)
    raft.matched = new Map(Array.from(before.progress, ([id, { matchIndex }]) => [id, matchIndex]));
  for (const [id, progress] of raft.leadership?.progress ?? [])
    progress.matchIndex = raft.matched?.get(id) ?? 0;
  return effects;
};

const keepConfiguration: Step = (raft, inputs) => {
  const before = configurationInForce(raft);
  const effects = step(raft, inputs);
  const isTruncated = effects.some((effect) => effect.type === 'trace' && effect.event.kind === 'truncate');
  if (isTruncated && configurationInForce(raft).index < before.index) raft.configurations.push(before);
  return effects;
};

const snapshotNewestConfiguration: Step = (raft, inputs) => {
  const effects = step(raft, inputs);
  const { configuration } = configurationInForce(raft);
  raft.snapshots.inFlight &&= { ...raft.snapshots.inFlight, configuration };
  return effects;
};

export const EXPLORER_MUTANTS: readonly Mutant[] = [
  {
    name: 'counts-stale-ack',
    breaks: 'durability',
    bug: 'a leader counts an acknowledgement from an earlier term',
    step: withoutTermCheck('appendResponse'),
  },
  {
    name: 'counts-stale-heartbeat',
    breaks: 'linearizable reads',
    bug: 'a heartbeat response from an earlier term confirms a read',
    step: withoutTermCheck('heartbeatResponse'),
  },
  {
    name: 'takes-stale-entries',
    breaks: 'durability',
    bug: 'a node that knows no leader accepts entries from the leader of an earlier term',
    step: withoutTermCheck('appendRequest'),
  },
  {
    name: 'takes-stale-offer',
    breaks: 'durability',
    bug: 'a follower applies a commit offer from an earlier term to the new leader’s entries',
    step: takeOldOffer,
  },
  {
    name: 'takes-stale-read-index',
    breaks: 'linearizable reads',
    bug: 'a follower uses the read index of an earlier read for a later one',
    step: takeAnyReadIndex,
  },
  {
    name: 'counts-pre-vote',
    breaks: 'election safety',
    bug: 'a candidate counts a late pre-vote as a vote',
    step: countPreVote,
  },
  {
    name: 'follower-clears-vote',
    breaks: 'election safety',
    bug: 'a node clears its vote when it hears from the leader of the same term',
    step: clearVote,
  },
  {
    name: 'keeps-match-indexes',
    breaks: 'durability',
    bug: 'a re-elected leader keeps the match indexes of its earlier term',
    step: keepMatchIndexes,
  },
  {
    name: 'keeps-lost-configuration',
    breaks: 'durability',
    bug: 'a configuration stays in force after its entry is overwritten',
    step: keepConfiguration,
  },
  {
    name: 'snapshot-of-new-voters',
    breaks: 'durability',
    bug: 'a snapshot has the newest configuration, not the one at its last entry',
    step: snapshotNewestConfiguration,
  },
];
