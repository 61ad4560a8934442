import type { MemberId } from '../../../src/core/common/ids.ts';
import { allMembers } from '../../../src/core/raft/configuration.ts';
import type { LogEnd, Rules, Vote } from '../../../src/core/raft/rules.ts';
import { SHIPPED_RULES } from '../../explore/shipped/raft.ts';

/** The functions of template.txt. Unlike the core's rules, they take only plain values, and one set of voters. */
export interface Solution {
  hasVoteToGive: Rules['hasVoteToGive'];
  isUpToDate: Rules['isUpToDate'];
  isElected: (voters: MemberId[], votes: Vote[]) => boolean;
  durableBefore: (response: 'vote' | 'acknowledgement') => 'nothing' | 'term' | 'log';
  nextIndexAfterRejection: Rules['nextIndexAfterRejection'];
  quorumIndex: (matchIndexes: number[]) => number;
  mayCommit: Rules['mayCommit'];
  commitIndexAfterAppend: Rules['commitIndexAfterAppend'];
  mayServeReads: Rules['mayServeReads'];
  isReadConfirmed: (voters: MemberId[], confirmedBy: MemberId[]) => boolean;
  electorates: (oldVoters: MemberId[], newVoters: MemberId[]) => MemberId[][];
  mayChangeConfiguration: Rules['mayChangeConfiguration'];
}

export type RuleName = keyof Solution;

const endOf = ({ lastIndex, lastTerm }: LogEnd): LogEnd => ({ lastIndex, lastTerm });

/** Turns the named functions into rules for the core. They receive copies, so they may modify their arguments. */
export function rulesOf(solution: Solution, names: readonly RuleName[]): Partial<Rules> {
  const rules: Pick<Rules, RuleName> = {
    hasVoteToGive: (votedFor, candidate) => solution.hasVoteToGive(votedFor, candidate),
    isUpToDate: (candidate, own) => solution.isUpToDate(endOf(candidate), endOf(own)),
    isElected(configuration, votes) {
      const copyVotes = (): Vote[] => votes.map((vote) => ({ ...vote }));
      return this.electorates(configuration).every((voters) => solution.isElected([...voters], copyVotes()));
    },
    durableBefore(message) {
      if (message.type === 'voteResponse') return solution.durableBefore('vote');
      if (message.type === 'appendResponse' && message.result.kind === 'accepted')
        return solution.durableBefore('acknowledgement');
      return SHIPPED_RULES.durableBefore(message);
    },
    nextIndexAfterRejection: (matchIndex, rejectedIndex, hint) =>
      solution.nextIndexAfterRejection(matchIndex, rejectedIndex, Math.min(hint, rejectedIndex - 1)),
    quorumIndex(configuration, matchIndexOf) {
      const groups = this.electorates(configuration);
      return Math.min(...groups.map((voters) => solution.quorumIndex(voters.map(matchIndexOf))));
    },
    mayCommit: (index, entryTerm, ...rest) => solution.mayCommit(index, entryTerm ?? 0, ...rest),
    commitIndexAfterAppend: (...indexes) => solution.commitIndexAfterAppend(...indexes),
    mayServeReads: (committedTerm, term) => solution.mayServeReads(committedTerm ?? 0, term),
    isReadConfirmed(configuration, hasConfirmed) {
      const ids = allMembers(configuration).map(({ id }) => id);
      return this.electorates(configuration).every((voters) =>
        solution.isReadConfirmed([...voters], ids.filter(hasConfirmed)),
      );
    },
    electorates(configuration) {
      const [newVoters = [], oldVoters] = SHIPPED_RULES.electorates(configuration);
      return oldVoters === undefined ? [newVoters] : solution.electorates([...oldVoters], [...newVoters]);
    },
    mayChangeConfiguration: (committedTerm, ...rest) =>
      solution.mayChangeConfiguration(committedTerm ?? 0, ...rest),
  };
  return Object.fromEntries(names.map((name) => [name, rules[name]]));
}
