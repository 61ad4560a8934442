import { RULES } from '../../src/core/raft/rules.ts';
import { BOOLEAN, CLUSTERS, combinations, comparedWith, configurationOf, INDEX, type Task } from './task.ts';

/** Indexes of different lengths reveal a sort that compares numbers as strings. */
const INDEXES = [3, 4, 10, 0];

const quorumIndex: Task = {
  name: 'quorumIndex',
  section: '§5.3',
  parameters: ['matchIndexes'],
  returns: INDEX,
  cases: CLUSTERS.flatMap((voters) => {
    const choices = voters.length <= 3 ? INDEXES : INDEXES.slice(0, 3);
    return combinations<number[]>(...voters.map(() => choices)).map((indexes) => ({
      args: [indexes],
      judge: comparedWith(
        RULES.quorumIndex(configurationOf(voters), (id) => indexes[voters.indexOf(id)] ?? 0),
      ),
    }));
  }),
  safety: 'the basis of Leader Completeness: a majority stores every committed entry',
  liveness: 'the leader must be able to commit while a minority of the voters is down',
  searches: [{ members: '3', operations: ['write'], slow: 2 }],
  claims: { file: 'section-5.3', titles: /committed once a majority stores it|one slow follower/ },
};

const mayCommit: Task = {
  name: 'mayCommit',
  section: '§5.4.2, Figure 8',
  parameters: ['index', 'entryTerm', 'commitIndex', 'currentTerm'],
  returns: BOOLEAN,
  cases: combinations([4, 3, 10], [2, 1, 3, 4], INDEXES, [4, 2, 1])
    .filter(([, entryTerm, , currentTerm]) => entryTerm <= currentTerm)
    .map((args) => {
      const [index, , commitIndex] = args;
      // Committing the same index again changes nothing.
      return {
        args,
        judge: index === commitIndex ? () => 'correct' : comparedWith(RULES.mayCommit(...args)),
      };
    }),
  safety: 'State Machine Safety: a committed entry stays committed, and no later leader replaces it',
  liveness: "the leader must commit its own term's entries once a majority stores them",
  searches: [
    // Figure 8 with three servers. The entries that A sends in term 2 and C sends in term 3 are lost.
    {
      members: '3',
      operations: ['campaign', 'campaign', 'write'],
      slow: Infinity,
      only: /^(A command|[AC] campaign|(C>.|B>C) vote\w+ 3|[AB]>[AB] \w+ 4)/,
      sendsSingleEntries: true,
    },
    { members: '3', operations: ['write', 'change'], slow: 1 },
  ],
  claims: { file: 'section-5.4', titles: /Figure 8 \([ce]\)/ },
};

const commitIndexAfterAppend: Task = {
  name: 'commitIndexAfterAppend',
  section: '§5.3, Figure 2',
  parameters: ['commitIndex', 'leaderCommit', 'lastMatched'],
  returns: INDEX,
  cases: combinations(INDEXES, INDEXES, INDEXES).map((args) => {
    const [commitIndex] = args;
    const compare = comparedWith(RULES.commitIndexAfterAppend(...args));
    return { args, judge: (result: number) => (result < commitIndex ? 'unsafe' : compare(result)) };
  }),
  safety:
    'State Machine Safety: a follower commits only entries that the leader has committed, and its commit index never decreases',
  liveness: 'a follower must learn which of its entries are committed',
  searches: [
    { members: '3', operations: ['campaign', 'write'], slow: 1, only: /^(A command|B campaign|.>.)/ },
    {
      members: '3',
      operations: ['write', 'write', 'write'],
      slow: 1,
      only: /^(A command|.>.)/,
      sendsSingleEntries: true,
    },
  ],
  claims: { file: 'section-5.3', titles: /a follower’s commit index/ },
};

export const COMMITS = [quorumIndex, mayCommit, commitIndexAfterAppend];
