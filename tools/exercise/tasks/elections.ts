import type { MemberId } from '../../../src/core/common/ids.ts';
import type { LogEnd, Vote } from '../../../src/core/raft/rules.ts';
import { SHIPPED_RULES } from '../../explore/shipped/raft.ts';
import { BOOLEAN, CLUSTERS, combinations, configurationOf, idsOf, tallyOf, type Task } from './task.ts';

const hasVoteToGive: Task<[MemberId | null, MemberId], boolean> = {
  name: 'hasVoteToGive',
  section: '§5.2',
  parameters: ['votedFor', 'candidate'],
  returns: BOOLEAN,
  cases: combinations([null, ...idsOf('ABC')], idsOf('ABC')),
  shipped: (...args) => SHIPPED_RULES.hasVoteToGive(...args),
  explain(_, [votedFor, candidate]) {
    if (votedFor === null) return 'This server has not voted in this term, so its vote is available.';
    if (votedFor === candidate)
      return `${candidate} already has this vote, and asks again if the response was lost.`;
    return `This server has already voted for ${votedFor} in this term, so ${candidate} would get a second vote.`;
  },
  safety: 'Election Safety: at most one leader is elected in a term',
  liveness: 'the first candidate to ask must get the vote',
  searches: [{ members: '3', operations: ['campaign', 'campaign'], slow: 2 }],
  scenarios: ['competing-candidates'],
  claims: { file: 'section-5.2', titles: /votes once a term|vote again in a new term/ },
};

const LOG_ENDS = [
  ...combinations([3, 4, 10, 20_000], [1, 2, 10]).map(([lastIndex, lastTerm]) => ({ lastIndex, lastTerm })),
  { lastIndex: 0, lastTerm: 0 },
];

const isUpToDate: Task<[LogEnd, LogEnd], boolean> = {
  name: 'isUpToDate',
  section: '§5.4.1',
  parameters: ['candidate', 'own'],
  returns: BOOLEAN,
  cases: combinations(LOG_ENDS, LOG_ENDS),
  shipped: (...args) => SHIPPED_RULES.isUpToDate(...args),
  explain(_, [candidate, own]) {
    if (candidate.lastTerm !== own.lastTerm) {
      const [when, how] = candidate.lastTerm > own.lastTerm ? ['a later', 'more'] : ['an earlier', 'less'];
      return `The candidate's log ends in ${when} term, so it is ${how} up-to-date, whatever its length.`;
    }
    if (candidate.lastIndex === own.lastIndex)
      return 'Both logs have the same end, so they are equally up-to-date.';
    return `Both logs end in the same term, and the candidate's is ${candidate.lastIndex > own.lastIndex ? 'longer' : 'shorter'}.`;
  },
  safety: 'Leader Completeness: a new leader has every committed entry',
  liveness: 'in any majority, at least one server must be able to win the votes of all the others',
  searches: [
    { members: '3', operations: ['write'], slow: 1 },
    {
      members: '3',
      operations: ['campaign', 'write', 'write'],
      slow: Infinity,
      only: /^(A command|B campaign|[BC]>[BC])/,
    },
  ],
  scenarios: ['stale-candidate'],
  claims: { file: 'section-5.4', titles: /by last term first/ },
};

/** A is the candidate. Each other server has not responded, has granted its vote, or has refused it. */
function ballotsOf(servers: string): Vote[][] {
  const responses = idsOf(servers).map((voter) => {
    const granted = [{ voter, granted: true }];
    return voter === 'A' ? [granted] : [[], granted, [{ voter, granted: false }]];
  });
  return combinations<Vote[][]>(...responses).map((votes) => votes.flat());
}

const isElected: Task<[MemberId[], Vote[]], boolean> = {
  name: 'isElected',
  section: '§5.2',
  parameters: ['voters', 'votes'],
  returns: BOOLEAN,
  cases: [
    ...CLUSTERS.flatMap((voters) => combinations([voters], ballotsOf(voters.join('')))),
    ...combinations([idsOf('ABC'), idsOf('BCD')], ballotsOf('ABCD')),
  ],
  shipped: (voters, votes) => SHIPPED_RULES.isElected(configurationOf(voters), votes),
  explain(_, [voters, votes]) {
    const supporters = votes.filter(({ granted }) => granted).map(({ voter }) => voter);
    return tallyOf(supporters, voters, 'granted a vote');
  },
  safety: 'Election Safety: at most one leader is elected in a term',
  liveness: 'a candidate that has the votes of a majority must become the leader',
  searches: [
    { members: '3', operations: ['campaign', 'campaign'], slow: 1 },
    { members: '2', operations: ['campaign', 'campaign', 'crash'], slow: 2 },
    { members: '3+1', operations: ['write'], slow: 2 },
  ],
  scenarios: ['competing-candidates', 'stale-candidate'],
  claims: {
    file: 'section-5.2',
    titles: /wins only with a majority|only the votes of voters|a rejection does not/,
  },
};

export const ELECTIONS: readonly Task[] = [hasVoteToGive, isUpToDate, isElected];
