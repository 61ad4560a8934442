import type { MemberId } from '../../../src/core/common/ids.ts';
import { SHIPPED_RULES } from '../../explore/shipped/raft.ts';
import {
  BOOLEAN,
  CLUSTERS,
  combinations,
  configurationOf,
  idsOf,
  subsetsOf,
  tallyOf,
  type Task,
} from './task.ts';

const mayServeReads: Task<[number, number], boolean> = {
  name: 'mayServeReads',
  section: '§8',
  parameters: ['committedTerm', 'currentTerm'],
  returns: BOOLEAN,
  cases: combinations([2, 1, 3, 10, 0], [3, 2, 10, 1]).filter(
    ([committedTerm, currentTerm]) => committedTerm <= currentTerm,
  ),
  shipped: (...args) => SHIPPED_RULES.mayServeReads(...args),
  explain: (result, [, currentTerm]) =>
    result
      ? `The leader has committed no entry of its term ${currentTerm}, so its commit index may miss earlier leaders' commits.`
      : `The leader has committed an entry of its term ${currentTerm}, and with it all earlier entries.`,
  safety: 'Linearizability: a read sees every write that completed before the read began',
  liveness: 'a leader whose commit index is up to date must serve reads',
  searches: [{ members: '2', operations: ['campaign', 'write', 'read'], slow: 1 }],
  scenarios: ['new-leader'],
  claims: { file: 'section-8', titles: /a read sees every write/ },
};

const isReadConfirmed: Task<[MemberId[], MemberId[]], boolean> = {
  name: 'isReadConfirmed',
  section: '§8',
  parameters: ['voters', 'confirmedBy'],
  returns: BOOLEAN,
  cases: [
    ...CLUSTERS.flatMap((voters) => combinations([voters], subsetsOf(voters))),
    ...combinations([idsOf('ABC'), idsOf('BCD')], subsetsOf(idsOf('ABCDE'))),
  ].filter(([, confirmedBy]) => confirmedBy[0] === 'A'),
  shipped: (voters, confirmedBy) =>
    SHIPPED_RULES.isReadConfirmed(configurationOf(voters), (id) => confirmedBy.includes(id)),
  explain: (_, [voters, confirmedBy]) => tallyOf(confirmedBy, voters, 'confirmed the leader'),
  safety: 'the basis of linearizable reads: a majority of the voters confirms the leader for each read',
  liveness: 'a leader that a majority has confirmed must answer the read',
  searches: [
    { members: '3', operations: ['campaign', 'write', 'read'], slow: 1 },
    {
      members: '3+1',
      operations: ['campaign', 'write', 'read'],
      slow: Infinity,
      only: /^(A read|B campaign|B command|[AD]>[AD]|[BC]>[BC])/,
    },
  ],
  scenarios: ['deposed-leader'],
  claims: { file: 'dissertation-6', titles: /a majority must answer a heartbeat round/ },
};

export const READS: readonly Task[] = [mayServeReads, isReadConfirmed];
