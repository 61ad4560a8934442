import { RULES, type Vote } from '../../src/core/raft/rules.ts';
import { BOOLEAN, CLUSTERS, combinations, comparedWith, configurationOf, idsOf, type Task } from './task.ts';

const hasVoteToGive: Task = {
  name: 'hasVoteToGive',
  section: '§5.2',
  parameters: ['votedFor', 'candidate'],
  returns: BOOLEAN,
  cases: combinations([null, ...idsOf('ABC')], idsOf('ABC')).map((args) => ({
    args,
    judge: comparedWith(RULES.hasVoteToGive(...args)),
  })),
  safety: 'Election Safety: at most one leader is elected in a term',
  liveness: 'the first candidate to ask must get the vote, even if the response is lost and it asks again',
  searches: [{ members: '3', operations: ['campaign', 'campaign'], slow: 2 }],
  claims: { file: 'section-5.2', titles: /votes once a term|vote again in a new term/ },
};

const LOG_ENDS = [
  ...combinations([3, 4, 10, 20_000], [1, 2, 10]).map(([lastIndex, lastTerm]) => ({ lastIndex, lastTerm })),
  { lastIndex: 0, lastTerm: 0 },
];

const isUpToDate: Task = {
  name: 'isUpToDate',
  section: '§5.4.1',
  parameters: ['candidate', 'own'],
  returns: BOOLEAN,
  cases: combinations(LOG_ENDS, LOG_ENDS).map((args) => ({
    args,
    judge: comparedWith(RULES.isUpToDate(...args)),
  })),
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
  claims: { file: 'section-5.4', titles: /the last term decides first/ },
};

/** A is the candidate. Each other server has not responded, has granted its vote, or has refused it. */
function ballotsOf(servers: string): Vote[][] {
  const responses = idsOf(servers).map((voter) => {
    const granted = [{ voter, granted: true }];
    return voter === 'A' ? [granted] : [[], granted, [{ voter, granted: false }]];
  });
  return combinations<Vote[][]>(...responses).map((votes) => votes.flat());
}

const isElected: Task = {
  name: 'isElected',
  section: '§5.2',
  parameters: ['voters', 'votes'],
  returns: BOOLEAN,
  cases: [
    ...CLUSTERS.flatMap((voters) => combinations([voters], ballotsOf(voters.join('')))),
    ...combinations([idsOf('ABC'), idsOf('BCD')], ballotsOf('ABCD')),
  ].map(([voters, votes]) => ({
    args: [voters, votes],
    judge: comparedWith(RULES.isElected(configurationOf(voters), votes)),
  })),
  safety: 'Election Safety: at most one leader is elected in a term',
  liveness: 'the cluster must be able to elect a leader while a minority of the voters is down',
  searches: [
    { members: '3', operations: ['campaign', 'campaign'], slow: 1 },
    { members: '2', operations: ['campaign', 'campaign', 'crash'], slow: 2 },
    { members: '3+1', operations: ['write'], slow: 2 },
  ],
  claims: {
    file: 'section-5.2',
    titles: /more than half of the voters|only the votes of voters|a rejection does not/,
  },
};

export const ELECTIONS = [hasVoteToGive, isUpToDate, isElected];
