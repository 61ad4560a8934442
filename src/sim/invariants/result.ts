import type { ProfileName } from '../../core/raft/profiles.ts';
import type { Violation } from './invariants.ts';
import type { Mutant } from '../common/mutant.ts';
import type { ScheduledFault } from '../common/fault-kinds.ts';
import type { RoomChoice } from '../common/seed-profiles.ts';
import type { SimTraces } from '../common/traces.ts';

export interface SeedOptions {
  readonly seed: number;
  /** Voters at the start. Null: the seed chooses. */
  readonly nodes: number | null;
  /** The workload's name in `Workloads.descriptions`. */
  readonly algorithm: string;
  /** Defaults to `lab`. Whole tabs ignore it, because they always form a room. */
  readonly profile?: ProfileName | undefined;
  /** The rooms of whole tabs. Defaults to `drawn`. */
  readonly rooms?: RoomChoice | undefined;
  readonly mutant: Mutant | null;
  /** Replaces the faults of the seed. */
  readonly faults?: readonly ScheduledFault[];
  /** Runs only these faults of the seed, numbered from 1. Absent: all. */
  readonly keep?: readonly number[] | undefined;
  readonly narrate?: (line: string) => void;
  readonly traces?: SimTraces;
}

export interface RunResult {
  readonly seed: number;
  readonly violation: Violation | null;
  readonly hash: string;
  readonly steps: number;
  readonly virtualMs: number;
  readonly operations: number;
  readonly acknowledged: number;
  readonly elections: number;
  readonly committed: number;
  /** The cluster lost its quorum permanently, so liveness was not checked. */
  readonly isLost: boolean;
  readonly faults: ReadonlyMap<string, number>;
  readonly coverage: ReadonlyMap<string, number>;
}
