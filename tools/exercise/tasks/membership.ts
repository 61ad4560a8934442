import type { MemberId } from '../../../src/core/common/ids.ts';
import { isQuorum } from '../../../src/core/raft/configuration.ts';
import { SHIPPED_RULES } from '../../explore/shipped/raft.ts';
import {
  BOOLEAN,
  combinations,
  compare,
  configurationOf,
  idsOf,
  subsetsOf,
  type Judgement,
  listOf,
  type Task,
} from './task.ts';

const OVERLAP =
  'Leader Completeness: any quorum that can elect a leader overlaps any quorum that has committed an entry';

type Change = [oldVoters: MemberId[], newVoters: MemberId[]];

/**
 * Compares the quorums that result from the groups, so that their order does not matter. Returns the servers that show
 * the most serious difference.
 */
function compareQuorums(
  groups: MemberId[][],
  [oldVoters, newVoters]: Change,
): { readonly judgement: Judgement; readonly servers: MemberId[] } {
  const expected = SHIPPED_RULES.electorates(configurationOf(newVoters, oldVoters));
  const all = subsetsOf([...new Set([...oldVoters, ...newVoters])]).map((servers) => {
    const agrees = (id: MemberId): boolean => servers.includes(id);
    return { servers, judgement: compare(isQuorum(groups, agrees), isQuorum(expected, agrees)) };
  });
  const find = (wanted: Judgement) => all.find(({ judgement }) => judgement === wanted);
  return find('unsafe') ?? find('stalls') ?? { judgement: 'correct', servers: [] };
}

const isGroup = (group: unknown): boolean =>
  Array.isArray(group) && group.every((id) => typeof id === 'string');

const electorates: Task<Change, MemberId[][]> = {
  name: 'electorates',
  section: '§6',
  parameters: ['oldVoters', 'newVoters'],
  returns: {
    description: 'an array of arrays of servers',
    matches: (result) => Array.isArray(result) && result.every(isGroup),
  },
  cases: combinations(['ABC', 'A'].map(idsOf), ['CDE', 'DEF', 'ABD', 'ABCDE', 'B'].map(idsOf)),
  shipped: (oldVoters, newVoters) =>
    SHIPPED_RULES.electorates(configurationOf(newVoters, oldVoters)).map((group) => [...group]),
  judge: (groups, change) => compareQuorums(groups, change).judgement,
  explain(groups, change) {
    const { judgement, servers } = compareQuorums(groups, change);
    if (servers.length === 0) return 'Without any group, a decision would need no agreement at all.';
    if (judgement === 'stalls')
      return `The agreement of ${listOf(servers)} would not be enough, although that is a majority of both the old and the new voters.`;
    const ignored = isQuorum([change[0]], (id) => servers.includes(id)) ? 'new' : 'old';
    return `The agreement of ${listOf(servers)} would be enough, although that is not a majority of the ${ignored} voters.`;
  },
  safety: OVERLAP,
  liveness: 'majorities of the old and the new voters must be able to finish a change',
  searches: [
    { members: '3', operations: ['change'], slow: 2 },
    { members: '1+2', operations: ['change'], slow: 2 },
    { members: '1+2', operations: ['timeout', 'change'], slow: 1, only: /^(A change|A heartbeat|.>.)/ },
  ],
  scenarios: [],
  claims: {
    file: 'section-6',
    titles: /accepts commands during the whole change/,
  },
};

const mayChangeConfiguration: Task<[number, number, number, number], boolean> = {
  name: 'mayChangeConfiguration',
  section: 'dissertation §4.1 and its erratum',
  parameters: ['committedTerm', 'currentTerm', 'configurationIndex', 'commitIndex'],
  returns: BOOLEAN,
  cases: combinations([2, 1, 3], [2, 3, 1], [1, 3, 4, 10], [3, 4, 10]).filter(
    ([committedTerm, currentTerm]) => committedTerm <= currentTerm,
  ),
  shipped: (...args) => SHIPPED_RULES.mayChangeConfiguration(...args),
  explain(result, [, currentTerm, configurationIndex, commitIndex]) {
    if (!result) return "The previous change is committed, and so is an entry of the leader's own term.";
    if (configurationIndex > commitIndex)
      return `The previous change, at index ${configurationIndex}, is not committed yet.`;
    return `The leader has committed no entry of its term ${currentTerm}, so an earlier leader's change may still be committed.`;
  },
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
  scenarios: [],
  claims: { file: 'dissertation-4', titles: /the next change may follow|accepts a change once/ },
};

export const MEMBERSHIP: readonly Task[] = [electorates, mayChangeConfiguration];
