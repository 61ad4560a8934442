import type { Mutant } from '../../src/sim/common/mutant.ts';
import { ABD_OPERATIONS, abdModel } from './abd/model.ts';
import { RAFT_OPERATIONS, raftModel } from './raft/model.ts';
import { idOf, OPERATIONS, USUAL_OPERATIONS, type OperationKind, type Topology } from './search/model.ts';
import { Scheduler, type Channels, type Step } from './search/scheduler.ts';
import { search, type Limit } from './search/search.ts';
import { Transitions } from './search/transitions.ts';

/** Raft under each shipped profile, and the registers. */
export const PROTOCOLS = ['room', 'lab', 'abd'] as const;
export type Protocol = (typeof PROTOCOLS)[number];

export interface Bounds extends Channels {
  readonly protocol: Protocol;
  /** The number of voters, optionally with learners, as in "3" or "1+2". */
  readonly members: string;
  /** One scenario, or a number that stands for every scenario with that many operations. */
  readonly operations: number | readonly OperationKind[];
  /** Restricts the generated scenarios to these operations. */
  readonly among?: readonly OperationKind[];
}

export type Outcome = { readonly states: number; readonly scenarios: number } & (
  | { readonly verdict: 'passed' }
  | { readonly verdict: 'unfinished'; readonly reason: string }
  | {
      readonly verdict: 'violated';
      readonly invariant: string;
      readonly scheduler: Scheduler;
      readonly steps: readonly Step[];
    }
);

/** Scenarios share their cached transitions until the cache holds this many values. */
const MAX_CACHED_VALUES = 600_000;

/** Searches each scenario within the bounds, and stops at the first one that does not pass. */
export function explore(bounds: Bounds, mutant: Mutant | null = null, limit: Limit = () => null): Outcome {
  let transitions = transitionsOf(bounds, mutant);
  let states = 0;
  let scenarios = 0;
  for (const operations of scenariosOf(bounds)) {
    if (transitions.freezer.size > MAX_CACHED_VALUES) transitions = transitionsOf(bounds, mutant);
    const scheduler = new Scheduler(transitions, operations, bounds);
    const result = search(scheduler, (more) => limit(states + more));
    states += result.states;
    if (result.verdict === 'violated') return { ...result, states, scenarios, scheduler };
    if (result.verdict === 'unfinished') return { ...result, states, scenarios };
    scenarios += 1;
  }
  return { verdict: 'passed', states, scenarios };
}

export function transitionsOf(
  { protocol, members }: Pick<Bounds, 'protocol' | 'members'>,
  mutant: Mutant | null,
): Transitions {
  const topology = topologyOf(members);
  return new Transitions(
    protocol === 'abd' ? abdModel(topology, mutant) : raftModel(protocol, topology, mutant),
  );
}

export function topologyOf(members: string): Topology {
  const [voters = 0, learners = 0] = members.split('+').map(Number);
  const ids = Array.from({ length: voters + learners }, (_, at) => idOf(String.fromCharCode(65 + at)));
  return { voters: ids.slice(0, voters), learners: ids.slice(voters) };
}

export function operationsIn(protocol: Protocol): readonly OperationKind[] {
  return protocol === 'abd' ? ABD_OPERATIONS : RAFT_OPERATIONS;
}

/** A scenario is a sorted multiset of operations. The search chooses their order, times, nodes and arguments. */
export function scenariosOf({ protocol, operations, among = USUAL_OPERATIONS }: Bounds): OperationKind[][] {
  const kinds = operationsIn(protocol);
  if (typeof operations === 'number')
    return multisets(
      kinds.filter((kind) => among.includes(kind)),
      operations,
    );
  if (!operations.every((kind) => kinds.includes(kind))) return [];
  return [operations.toSorted((a, b) => OPERATIONS.indexOf(a) - OPERATIONS.indexOf(b))];
}

function multisets(kinds: readonly OperationKind[], size: number): OperationKind[][] {
  if (size === 0) return [[]];
  return kinds.flatMap((first, at) => multisets(kinds.slice(at), size - 1).map((rest) => [first, ...rest]));
}
