import { assert } from '../core/common/assert.ts';
import {
  FAULT_KINDS,
  LAST_FAULT_KIND,
  LINK_FAULT_KINDS,
  MOVE_VOTES_KIND,
  REGISTER_FAULT_KINDS,
  type ScheduledFault,
} from './common/fault-kinds.ts';
import type { Mutant } from './common/mutant.ts';
import { drawFaults, isOfNodes, type NodeAlgorithm } from './common/schedule.ts';
import type { RoomChoice, SweepProfile } from './common/seed-profiles.ts';
import type { RunResult, SeedOptions } from './invariants/result.ts';
import { WORLD_MUTANTS } from './mutants/world-mutants.ts';
import { checkIdleWorld } from './world/idle-world.ts';
import { checkRegisterRecovery, REMOVAL_IN_TRANSFER } from './world/register-recovery.ts';
import { createWorld, playWorld } from './world/world-run.ts';
import { withNames } from './world/world.ts';

/** The runs of a sweep. A null algorithm is the mix of the nodes' workloads. */
export interface SweptRuns {
  readonly algorithm: string | null;
  readonly profile: SweepProfile;
  readonly rooms: RoomChoice;
}

/** What a sweep can run. The package has the workloads of nodes, and a checkout adds those of rooms (tests/sim). */
export interface Workloads {
  /** Each workload's line in the help text. */
  readonly descriptions: Readonly<Record<string, string>>;
  readonly mutants: readonly Mutant[];
  /** A seed's fault schedule, from which `keep` chooses. */
  faultsOf(options: Pick<SeedOptions, 'seed' | 'algorithm' | 'profile'>): readonly ScheduledFault[];
  /** Runs one seed. */
  run(options: SeedOptions): Promise<RunResult>;
  /** The events that a long sweep must produce. */
  mustHappen(runs: SweptRuns): readonly string[];
  /** How many operations per seed a long sweep must complete. */
  minOperations(runs: SweptRuns): number;
}

/** The events that every sweep must produce, in addition to all kinds of faults. */
const MUST_HAPPEN = [
  'late-delivery',
  'lost-write',
  'torn-batch',
  'unacknowledged-write',
  'becomes leader',
  'quorum-lost',
  'truncate',
  'snapshot taken',
  'snapshot installed',
  'joint configuration',
  'transfer done',
  'removed',
  'gap',
  'stopped by its disk',
  'level raised',
];
const MUST_HAPPEN_TO: Record<NodeAlgorithm, readonly string[]> = {
  raft: ['client retry', 'session expired'],
  abd: [...REGISTER_FAULT_KINDS, 'epoch opened', REMOVAL_IN_TRANSFER, 'registers copied'],
  coordination: ['revisions begin', 'lock granted', 'session ended'],
};

function mustHappen({ algorithm, profile }: SweptRuns): readonly string[] {
  assert(algorithm === null || isOfNodes(algorithm), 'the workload runs nodes');
  const own = algorithm === null ? Object.values(MUST_HAPPEN_TO).flat() : MUST_HAPPEN_TO[algorithm];
  const events = [...FAULT_KINDS, LAST_FAULT_KIND, ...MUST_HAPPEN, ...own];
  const hasRooms = (profile === 'shipped' || profile === 'room') && algorithm !== 'abd';
  return [...events, ...LINK_FAULT_KINDS, ...(hasRooms ? [MOVE_VOTES_KIND, 'sole voter'] : [])];
}

const faultsOf: Workloads['faultsOf'] = ({ seed, algorithm, profile }) => {
  assert(isOfNodes(algorithm), 'the workload runs nodes');
  return drawFaults(seed, algorithm, profile);
};

async function run(options: SeedOptions): Promise<RunResult> {
  const { algorithm, seed } = options;
  assert(isOfNodes(algorithm), 'the workload runs nodes');
  const world = createWorld({ ...options, algorithm });
  // Take the result and its hash before the idle check, because a lab link to the seed replays only this part.
  const result = await playWorld(world, seed);
  let violation = result.violation ?? (result.isLost ? null : await checkIdleWorld(world));
  if (algorithm === 'abd' && !result.isLost) violation ??= await checkRegisterRecovery(world, seed);
  return { ...result, violation: violation && { ...violation, detail: withNames(violation.detail) } };
}

export const NODE_WORKLOADS: Workloads = {
  descriptions: {
    raft: 'reads and writes through Raft',
    abd: 'the quorum registers',
    coordination: 'locks, sessions and watches',
  },
  mutants: WORLD_MUTANTS,
  faultsOf,
  run,
  mustHappen,
  minOperations: () => 50,
};
