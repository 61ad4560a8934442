import type { TestRun } from '../common/test-run.ts';
import type { TestName } from '../common/catalog.ts';
import { duplicatedReplies } from '../scenarios/duplicates.ts';
import { competingCandidates, staleCandidate } from '../scenarios/elections.ts';
import { concurrentWrites, partialWrite } from '../scenarios/quorums.ts';
import { deposedLeader, newLeader } from '../scenarios/reads.ts';
import { conflictingTails, figure8 } from '../scenarios/replication.ts';
import { scenario } from '../scenarios/scenario.ts';
import { durability } from './durability.ts';
import { eventualConsistency } from './eventual-consistency.ts';
import { faultTolerance } from './fault-tolerance.ts';
import { nemesis } from './nemesis.ts';
import { performanceFigures } from './performance.ts';
import { readAfterWrite } from './read-after-write.ts';
import { stateMachine } from './state-machine.ts';

/** The implementation of each test, which throws if one of its checks fails. */
export const RUNS: Readonly<Record<TestName, (run: TestRun) => Promise<void>>> = {
  'read-after-write': readAfterWrite,
  'competing-candidates': scenario(competingCandidates),
  'stale-candidate': scenario(staleCandidate),
  'conflicting-tails': scenario(conflictingTails),
  'figure-8': scenario(figure8),
  'deposed-leader': scenario(deposedLeader),
  'new-leader': scenario(newLeader),
  'duplicated-replies': duplicatedReplies,
  'fault-tolerant-linearizability': faultTolerance,
  'eventual-consistency': eventualConsistency,
  'partial-write': partialWrite,
  'concurrent-writes': concurrentWrites,
  durability,
  'state-machine': stateMachine,
  performance: performanceFigures,
  nemesis,
};
