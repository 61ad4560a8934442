import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RuleName } from '../../tools/exercise/solution/adapter.ts';

export const TEMPLATE = readFileSync(join(import.meta.dirname, '../../tools/exercise/template.txt'), 'utf8');

/** Fills in the template as a student does. A body without a semicolon is an expression to return. */
export function filledIn(bodies: Partial<Record<RuleName, string>>): string {
  return TEMPLATE.replace(
    /(export function (\w+)[^]*?)throw new Error\('TODO'\);/g,
    (blank, head: string, name: RuleName) => {
      const body = bodies[name];
      if (body === undefined) return blank;
      return head + (body.includes(';') ? body : `return ${body};`);
    },
  );
}

/** Correct rules that modify their arguments, or return other results than the built-in ones where Raft allows it. */
export const UNUSUAL: Record<RuleName, string> = {
  hasVoteToGive: '(votedFor ?? candidate) == candidate',
  isUpToDate: '((candidate.lastTerm -= own.lastTerm) || candidate.lastIndex - own.lastIndex) >= 0',
  isElected:
    'votes.splice(0).reduce((n, v) => n + 2 * (v.granted && voters.includes(v.voter)), 0) > voters.length',
  durableBefore: "'log'",
  nextIndexAfterRejection: 'rejectedIndex + Number(rejectedIndex === matchIndex)',
  quorumIndex:
    'let n = 0; while (2 * matchIndexes.filter((m) => m > n).length > matchIndexes.length) n++; return n;',
  mayCommit: '!(index < commitIndex || entryTerm < currentTerm)',
  commitIndexAfterAppend:
    'while (commitIndex < leaderCommit && commitIndex < lastMatched) commitIndex++; return commitIndex;',
  mayServeReads: '!(committedTerm < currentTerm)',
  isReadConfirmed: 'voters.splice(0).reduce((n, id) => n + (confirmedBy.includes(id) ? 1 : -1), 0) > 0',
  electorates: '[oldVoters.reverse(), newVoters, oldVoters]',
  mayChangeConfiguration: 'mayServeReads(committedTerm, currentTerm) && !(commitIndex < configurationIndex)',
};

/** `evidence` is the invariant in the explorer's counterexample, or a part of the title of a failed paper test. */
type Mistake = readonly [rule: RuleName, body: string, evidence: string];

const GRANTED = 'votes.filter((v) => v.granted && voters.includes(v.voter)).length';

export const UNSAFE: readonly Mistake[] = [
  ['hasVoteToGive', 'votedFor !== candidate', 'election safety'],
  ['isUpToDate', 'candidate.lastTerm > own.lastTerm || candidate.lastIndex >= own.lastIndex', 'durability'],
  ['isElected', `${GRANTED} >= voters.length / 2`, 'election safety'],
  ['durableBefore', "'term'", 'durability'],
  ['nextIndexAfterRejection', 'rejectedIndex - 1', 'assertions'],
  ['quorumIndex', 'Math.max(...matchIndexes)', 'durability'],
  ['mayCommit', 'index > commitIndex', 'durability'],
  ['commitIndexAfterAppend', 'Math.min(leaderCommit, lastMatched)', 'monotonic commit index'],
  ['mayServeReads', 'committedTerm <= currentTerm', 'linearizable reads'],
  ['isReadConfirmed', 'confirmedBy.length > voters.length / 2', 'linearizable reads'],
  ['electorates', '[newVoters]', 'durability'],
  ['mayChangeConfiguration', 'configurationIndex <= commitIndex', 'durability'],
];

export const MORE_UNSAFE: readonly Mistake[] = [
  ['isUpToDate', 'candidate.lastTerm >= own.lastTerm', 'durability'],
  ['isUpToDate', 'candidate.lastIndex >= own.lastIndex', 'durability'],
  ['isElected', 'votes.length > voters.length / 2', 'election safety'],
  ['isElected', 'votes.filter((v) => v.granted).length > voters.length / 2', 'durability'],
  ['durableBefore', "response === 'vote' ? 'nothing' : 'log'", 'election safety'],
  ['nextIndexAfterRejection', 'hint + 1', 'assertions'],
  ['nextIndexAfterRejection', 'rejectedIndex', 'assertions'],
  [
    'quorumIndex',
    'matchIndexes.sort((a, b) => a - b)[matchIndexes.length >> 1]',
    'once a majority stores it',
  ],
  ['quorumIndex', 'matchIndexes.sort()[(matchIndexes.length - 1) >> 1]', 'work from the call above'],
  ['mayCommit', 'entryTerm === currentTerm', 'monotonic commit index'],
  ['commitIndexAfterAppend', 'Math.max(commitIndex, leaderCommit)', 'up to the last matching entry'],
  ['commitIndexAfterAppend', 'Math.max(commitIndex, lastMatched)', 'durability'],
  [
    'commitIndexAfterAppend',
    'leaderCommit > commitIndex ? Math.min(leaderCommit, lastMatched) : commitIndex',
    'monotonic commit index',
  ],
  ['isReadConfirmed', 'confirmedBy.length > 0', 'linearizable reads'],
  ['electorates', '[oldVoters]', 'durability'],
  ['electorates', '[[...new Set([...oldVoters, ...newVoters])]]', 'durability'],
  ['mayChangeConfiguration', 'committedTerm === currentTerm', 'durability'],
];

/** `durableBefore` is absent because it cannot refuse anything. */
export const REFUSALS: readonly Mistake[] = [
  ['hasVoteToGive', 'false', 'votes once a term'],
  ['isUpToDate', 'false', 'the same last term and the same length'],
  ['isElected', 'false', 'wins only with a majority'],
  ['nextIndexAfterRejection', 'rejectedIndex + 1', 'Figure 7'],
  ['quorumIndex', '0', 'once a majority stores it'],
  ['mayCommit', 'false', 'Figure 8 (e)'],
  ['commitIndexAfterAppend', 'commitIndex', 'follows the leader’s'],
  ['mayServeReads', 'false', 'a read sees every write'],
  ['isReadConfirmed', 'false', 'a majority must answer'],
  ['electorates', '[[]]', 'accepts commands during the whole change'],
  ['mayChangeConfiguration', 'false', 'the next change may follow'],
];
