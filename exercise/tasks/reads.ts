import { RULES } from '../../src/core/raft/rules.ts';
import {
  BOOLEAN,
  CLUSTERS,
  combinations,
  comparedWith,
  configurationOf,
  idsOf,
  subsetsOf,
  type Task,
} from './task.ts';

const mayServeReads: Task = {
  name: 'mayServeReads',
  section: '§8',
  parameters: ['committedTerm', 'currentTerm'],
  returns: BOOLEAN,
  cases: combinations([2, 1, 3, 10, 0], [3, 2, 10, 1])
    .filter(([committedTerm, currentTerm]) => committedTerm <= currentTerm)
    .map((args) => ({ args, judge: comparedWith(RULES.mayServeReads(...args)) })),
  safety: 'Linearizability: a read sees every write that completed before the read began',
  liveness: 'a leader whose commit index is up to date must serve reads',
  searches: [{ members: '2', operations: ['campaign', 'write', 'read'], slow: 1 }],
  claims: { file: 'section-8', titles: /a read sees every write/ },
};

const isReadConfirmed: Task = {
  name: 'isReadConfirmed',
  section: '§8',
  parameters: ['voters', 'confirmedBy'],
  returns: BOOLEAN,
  cases: [
    ...CLUSTERS.flatMap((voters) => combinations([voters], subsetsOf(voters))),
    ...combinations([idsOf('ABC'), idsOf('BCD')], subsetsOf(idsOf('ABCDE'))),
  ]
    .filter(([, confirmedBy]) => confirmedBy[0] === 'A')
    .map(([voters, confirmedBy]) => ({
      args: [voters, confirmedBy],
      judge: comparedWith(RULES.isReadConfirmed(configurationOf(voters), (id) => confirmedBy.includes(id))),
    })),
  safety: 'the basis of linearizable reads: a majority of the voters confirms the leader for each read',
  liveness: 'the leader must be able to serve reads while a minority of the voters is down',
  searches: [
    { members: '3', operations: ['campaign', 'read'], slow: 1 },
    {
      members: '3+1',
      operations: ['campaign', 'read'],
      slow: Infinity,
      only: /^(A read|B campaign|[AD]>[AD]|[BC]>[BC])/,
    },
  ],
  claims: { file: 'dissertation-6', titles: /a majority must answer a round/ },
};

export const READS = [mayServeReads, isReadConfirmed];
