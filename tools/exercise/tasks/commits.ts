import { SHIPPED_RULES } from '../../explore/shipped/raft.ts';
import {
  BOOLEAN,
  CLUSTERS,
  combinations,
  compare,
  configurationOf,
  INDEX,
  idsOf,
  tally,
  type Task,
} from './task.ts';

/** Indexes of different lengths reveal a sort that compares numbers as strings. */
const INDEXES = [3, 4, 10, 0];

function storedByMajority(matchIndexes: number[]): number {
  const voters = idsOf('ABCDE').slice(0, matchIndexes.length);
  return SHIPPED_RULES.quorumIndex(configurationOf(voters), (id) => matchIndexes[voters.indexOf(id)] ?? 0);
}

const quorumIndex: Task<[number[]], number> = {
  name: 'quorumIndex',
  section: '§5.3',
  parameters: ['matchIndexes'],
  returns: INDEX,
  cases: CLUSTERS.flatMap((voters) => {
    const choices = voters.length <= 3 ? INDEXES : INDEXES.slice(0, 3);
    return combinations(combinations<number[]>(...voters.map(() => choices)));
  }),
  shipped: storedByMajority,
  explain(result, [matchIndexes]) {
    const index = Math.max(result, storedByMajority(matchIndexes));
    const { length } = matchIndexes.filter((stored) => stored >= index);
    return tally(length, matchIndexes.length, `stored entry ${index}`);
  },
  safety: 'the basis of Leader Completeness: a majority stores every committed entry',
  liveness: 'the leader must be able to commit every entry that a majority stores',
  searches: [{ members: '3', operations: ['write'], slow: 2 }],
  scenarios: ['conflicting-tails'],
  claims: { file: 'section-5.3', titles: /committed once a majority stores it|one slow follower/ },
};

const mayCommit: Task<[number, number, number, number], boolean> = {
  name: 'mayCommit',
  section: '§5.4.2, Figure 8',
  parameters: ['index', 'entryTerm', 'commitIndex', 'currentTerm'],
  returns: BOOLEAN,
  cases: combinations([4, 3, 10], [2, 1, 3, 4], INDEXES, [4, 2, 1]).filter(
    ([, entryTerm, , currentTerm]) => entryTerm <= currentTerm,
  ),
  shipped: (...args) => SHIPPED_RULES.mayCommit(...args),
  judge(result, args) {
    const [index, , commitIndex] = args;
    // Committing the same index again changes nothing.
    return index === commitIndex ? 'correct' : compare(result, SHIPPED_RULES.mayCommit(...args));
  },
  explain(_, [index, entryTerm, commitIndex, currentTerm]) {
    if (index < commitIndex) return `The commit index would decrease from ${commitIndex} to ${index}.`;
    if (entryTerm === currentTerm)
      return `Entry ${index} is from the leader's own term, and is not committed yet.`;
    return `Entry ${index} is from term ${entryTerm}, not from the leader's term ${currentTerm}, so a later leader can still replace it.`;
  },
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
  scenarios: ['figure-8'],
  claims: { file: 'section-5.4', titles: /Figure 8 \([ce]\)/ },
};

const commitIndexAfterAppend: Task<[number, number, number], number> = {
  name: 'commitIndexAfterAppend',
  section: '§5.3, Figure 2',
  parameters: ['commitIndex', 'leaderCommit', 'lastMatched'],
  returns: INDEX,
  cases: combinations(INDEXES, INDEXES, INDEXES),
  shipped: (...args) => SHIPPED_RULES.commitIndexAfterAppend(...args),
  judge: (result, args) =>
    result < args[0] ? 'unsafe' : compare(result, SHIPPED_RULES.commitIndexAfterAppend(...args)),
  explain(result, [commitIndex, leaderCommit, lastMatched]) {
    if (result < commitIndex) return `The commit index would decrease from ${commitIndex} to ${result}.`;
    if (result > lastMatched)
      return `Entry ${result} is not known to match the leader's log: the request proves a match only up to index ${lastMatched}.`;
    if (result > leaderCommit) return `The leader has not committed entry ${result}.`;
    return `The leader has committed entry ${result + 1} too, and the follower's log matches there.`;
  },
  safety: 'State Machine Safety: a committed entry stays committed, and is the same on every server',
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
  scenarios: ['duplicated-replies', 'conflicting-tails'],
  claims: { file: 'section-5.3', titles: /a follower’s commit index/ },
};

export const COMMITS: readonly Task[] = [quorumIndex, mayCommit, commitIndexAfterAppend];
