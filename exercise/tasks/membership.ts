import type { MemberId } from '../../src/core/common/ids.ts';
import { isQuorum } from '../../src/core/raft/configuration.ts';
import { RULES } from '../../src/core/raft/rules.ts';
import {
  BOOLEAN,
  combinations,
  comparedWith,
  configurationOf,
  idsOf,
  subsetsOf,
  type Judgement,
  type Task,
} from './task.ts';

const OVERLAP =
  'Leader Completeness: any quorum that can elect a leader overlaps any quorum that has committed an entry';

/** Compares the quorums that result from the groups, so that their order does not matter. */
function judgeGroups(groups: MemberId[][], oldVoters: MemberId[], newVoters: MemberId[]): Judgement {
  const expected = RULES.electorates(configurationOf(newVoters, oldVoters));
  const judgements = subsetsOf([...new Set([...oldVoters, ...newVoters])]).map((servers) => {
    const agrees = (id: MemberId): boolean => servers.includes(id);
    return comparedWith(isQuorum(expected, agrees))(isQuorum(groups, agrees));
  });
  if (judgements.includes('unsafe')) return 'unsafe';
  return judgements.includes('stalls') ? 'stalls' : 'correct';
}

const isGroup = (group: unknown): boolean =>
  Array.isArray(group) && group.every((id) => typeof id === 'string');

const electorates: Task = {
  name: 'electorates',
  section: '§6',
  parameters: ['oldVoters', 'newVoters'],
  returns: {
    description: 'an array of arrays of servers',
    matches: (result) => Array.isArray(result) && result.every(isGroup),
  },
  cases: combinations(['ABC', 'A'].map(idsOf), ['CDE', 'DEF', 'ABD', 'ABCDE', 'B'].map(idsOf)).map(
    (args) => ({
      args,
      judge: (groups: MemberId[][]) => judgeGroups(groups, ...args),
    }),
  ),
  safety: OVERLAP,
  liveness: 'a change must be able to finish while minorities of the old and the new voters are down',
  searches: [
    { members: '3', operations: ['change'], slow: 2 },
    { members: '1+2', operations: ['change'], slow: 2 },
    { members: '1+2', operations: ['timeout', 'change'], slow: 1, only: /^(A change|A heartbeat|.>.)/ },
  ],
  claims: {
    file: 'section-6',
    titles: /accepts commands during the whole change/,
  },
};

const mayChangeConfiguration: Task = {
  name: 'mayChangeConfiguration',
  section: 'dissertation §4.1 and its erratum',
  parameters: ['committedTerm', 'currentTerm', 'configurationIndex', 'commitIndex'],
  returns: BOOLEAN,
  cases: combinations([2, 1, 3], [2, 3, 1], [1, 3, 4, 10], [3, 4, 10])
    .filter(([committedTerm, currentTerm]) => committedTerm <= currentTerm)
    .map((args) => ({ args, judge: comparedWith(RULES.mayChangeConfiguration(...args)) })),
  safety: OVERLAP,
  liveness: 'the leader must accept a change once no other change can be in progress',
  searches: [
    { members: '3', operations: ['change', 'change'], slow: 2, only: /^(A change [BC]$|.>.)/ },
    // The erratum: two leaders each demote one voter, and the second does not know of the first change.
    {
      members: '4',
      operations: ['campaign', 'change', 'change'],
      slow: Infinity,
      only: /^(A change D$|B campaign|B change A$|[BC]>[BC] vote|[BD]>[BD])/,
    },
  ],
  claims: { file: 'dissertation-4', titles: /the next change may follow|accepts a change once/ },
};

export const MEMBERSHIP = [electorates, mayChangeConfiguration];
