import { mixSeed } from '../../../src/core/common/random.ts';
import type { Mutant } from '../../../src/sim/common/mutant.ts';
import { operationsIn, transitionsOf, type Bounds } from '../explore.ts';
import { OPERATIONS, type OperationKind } from '../search/model.ts';
import { Scheduler, UNRESTRICTED, type Step } from '../search/scheduler.ts';
import type { Limit } from '../search/search.ts';
import type { Transitions } from '../search/transitions.ts';
import { Cluster, violationOf, type Move } from './cluster.ts';
import { RoundWalker } from './round-walker.ts';
import { shrink } from './shrink.ts';
import { Walker } from './walker.ts';

/** Random walks on one cluster. */
export interface Walks extends Pick<Bounds, 'protocol' | 'members' | 'among'> {
  readonly count: number;
  /** The length of each walk, before it heals. */
  readonly steps: number;
  /** The first walk's seed. Each further walk has the next one. */
  readonly seed: number;
  /** Selects the `RoundWalker`, whose messages can arrive many terms late. */
  readonly isInRounds?: true;
}

/** `walks` includes one that failed, and `stepsMade` includes healing. */
export type WalksOutcome = { readonly walks: number; readonly stepsMade: number } & (
  | { readonly verdict: 'passed' }
  | { readonly verdict: 'unfinished'; readonly reason: string }
  | { readonly verdict: 'violated'; readonly invariant: string; readonly moves: readonly Move[] }
);

/** Walks until an invariant is violated. `limit` is called with the number of walks so far. */
export function runWalks(plan: Walks, mutant: Mutant | null = null, limit: Limit = () => null): WalksOutcome {
  const transitions = transitionsOf(plan, mutant);
  const inSetup = violationOf(() => transitions.start());
  if (inSetup !== null)
    return { verdict: 'violated', invariant: inSetup.invariant, walks: 0, stepsMade: 0, moves: [] };
  const kinds = kindsOf(plan);
  let stepsMade = 0;
  for (let walks = 0; walks < plan.count; walks += 1) {
    const reason = limit(walks);
    if (reason !== null) return { verdict: 'unfinished', reason, walks, stepsMade };
    const cluster = new Cluster(transitions.model);
    let walked = 0;
    const violation = violationOf(() => {
      const seed = mixSeed(plan.seed + walks, plan.protocol + plan.members);
      new (plan.isInRounds ? RoundWalker : Walker)(cluster, kinds, seed).walk(plan.steps);
      walked = cluster.moves.length;
      cluster.heal();
    });
    stepsMade += cluster.moves.length;
    if (violation === null) continue;
    const { invariant } = violation;
    // A replay heals by itself, so it needs the steps of healing only if one of them was unsafe.
    const moves = invariant === 'liveness' ? cluster.moves.slice(0, walked) : cluster.moves;
    return { verdict: 'violated', invariant, moves, walks: walks + 1, stepsMade };
  }
  return { verdict: 'passed', walks: plan.count, stepsMade };
}

export function kindsOf({
  protocol,
  among = OPERATIONS,
}: Pick<Walks, 'protocol' | 'among'>): OperationKind[] {
  return operationsIn(protocol).filter((kind) => among.includes(kind));
}

/** Shrinks a failed walk, and returns it as a search would have: as the steps of a scenario. */
export function scenarioOf(
  transitions: Transitions,
  { moves, invariant }: { readonly moves: readonly Move[]; readonly invariant: string },
): { scheduler: Scheduler; steps: Step[] } {
  const shrunk = shrink(transitions.model, moves, invariant);
  const operations = OPERATIONS.flatMap((kind) =>
    shrunk.filter(({ operation }) => operation === kind).map(() => kind),
  );
  // A scenario needs an operation, even if the cluster fails before the first step.
  if (operations.length === 0) operations.push('read');
  const steps = shrunk.map(({ event, operation }) => {
    const id = transitions.events.idOf(event);
    return operation === 'duplicate' ? ~id : id;
  });
  return { scheduler: new Scheduler(transitions, operations, UNRESTRICTED), steps };
}
