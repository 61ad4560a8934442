import type { TestName } from '../../src/harness/engine/catalog.ts';

interface StoryBug {
  /** The mutant that has the same bug. */
  readonly name: string;
  /** The test that aims at the bug. An earlier test may meet it by chance. */
  readonly test: TestName;
  readonly property: string;
  /** Replacements in one file of src/core/raft, by default rules.ts. */
  readonly edits: Readonly<Record<string, string>>;
  readonly file?: string;
}

const DURABLE_BEFORE =
  "return message.type === 'appendResponse' && message.result.kind === 'accepted' ? 'log' : 'term';";

/** The bugs of the lab's stories that the consistency tests must catch, as plain edits of the source. */
export const STORY_BUGS: readonly StoryBug[] = [
  {
    name: 'ack-before-durable',
    test: 'read-after-write',
    property: 'durable acknowledgements',
    edits: { [DURABLE_BEFORE]: "return 'term';" },
  },
  {
    name: 'own-write-not-awaited',
    test: 'read-after-write',
    property: 'commit by a majority',
    edits: {
      'ownMatchIndex(durableIndex: number, lastIndex: number): number {':
        'ownMatchIndex(_: number, lastIndex: number): number { return lastIndex;',
    },
  },
  {
    name: 'vote-before-durable',
    test: 'competing-candidates',
    property: 'durable votes',
    edits: { [DURABLE_BEFORE]: `if (message.type === 'voteResponse') return 'nothing'; ${DURABLE_BEFORE}` },
  },
  {
    name: 'forgets-vote',
    test: 'competing-candidates',
    property: 'one vote a term',
    file: 'election.ts',
    edits: { 'raft.rules.hasVoteToGive(raft.votedFor, message.from)': 'raft.votedFor !== raft.id' },
  },
  {
    name: 'leader-votes-again',
    test: 'competing-candidates',
    property: 'one vote a term',
    file: 'election.ts',
    edits: { 'raft.rules.hasVoteToGive(': "raft.role === 'leader' || raft.rules.hasVoteToGive(" },
  },
  {
    name: 'length-before-term',
    test: 'stale-candidate',
    property: 'leader completeness',
    edits: {
      'candidate.lastTerm > own.lastTerm': 'candidate.lastIndex > own.lastIndex',
      'candidate.lastTerm === own.lastTerm && candidate.lastIndex >= own.lastIndex':
        'candidate.lastIndex === own.lastIndex && candidate.lastTerm >= own.lastTerm',
    },
  },
  {
    name: 'keeps-tail',
    test: 'conflicting-tails',
    property: 'log matching',
    file: 'replication.ts',
    edits: {
      'if (present !== null) truncateLog(raft, entry.index);': `if (present !== null) {
        const tail = raft.log.range(entry.index + 1, raft.log.lastIndex);
        truncateLog(raft, entry.index);
        for (const kept of [entry, ...tail]) appendToLog(raft, { ...kept, term: entry.term });
        return;
      }`,
    },
  },
  {
    name: 'commit-older-term',
    test: 'figure-8',
    property: 'leader completeness',
    edits: { ' && termAtQuorumIndex === term': '' },
  },
  {
    name: 'read-without-quorum',
    test: 'deposed-leader',
    property: 'linearizability',
    edits: { 'return isQuorum(this.electorates(configuration), confirmed);': 'return true;' },
  },
  {
    name: 'early-read-index',
    test: 'new-leader',
    property: 'linearizability',
    edits: { 'return termAtCommitIndex === term;': 'return true;' },
  },
  {
    name: 'commit-index-assigned',
    test: 'duplicated-replies',
    property: 'commit index never falls',
    edits: {
      'Math.max(commitIndex, Math.min(leaderCommit, lastMatched))': 'Math.min(leaderCommit, lastMatched)',
    },
  },
  {
    name: 'counts-vote-twice',
    test: 'duplicated-replies',
    property: 'election safety',
    edits: {
      '...votes.filter(({ voter }) => voter !== vote.voter)': '...votes',
      'isQuorum(this.electorates(configuration), granted)':
        'this.electorates(configuration).every((ids) => votes.filter((vote) => vote.granted).length > ids.length / 2)',
    },
  },
];
