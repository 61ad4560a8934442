import type { Mutant } from '../../../src/sim/common/mutant.ts';
import { runWalks, type Walks, type WalksOutcome } from './walks.ts';

/** A group's turn takes a few hundredths of a second. */
const WALKS_PER_TURN = 10;

/** A plan's row, with the result of its walks so far. */
export interface Group {
  readonly plan: Walks;
  outcome: WalksOutcome;
}

/** Makes the walks of several groups in turns, so that a bug which only the last group shows is found early too. */
export class WalkQueue {
  readonly groups: readonly Group[];
  /** The group that violated an invariant or reached the limit. No walk follows it. */
  stopped: Group | null = null;
  stepsMade = 0;
  readonly #waiting: Group[];

  /** `limit` is called before each walk, with the number of its group's walks so far. */
  constructor(
    plans: readonly Walks[],
    private readonly mutant: Mutant | null,
    private readonly limit: (plan: Walks, walks: number) => string | null,
  ) {
    this.groups = plans.map((plan) => ({ plan, outcome: { verdict: 'passed', walks: 0, stepsMade: 0 } }));
    this.#waiting = [...this.groups];
  }

  /** Takes turns until the walks have made this many steps in all, or none is left. */
  advanceTo(steps: number): void {
    while (this.stopped === null && this.stepsMade < steps) {
      const group = this.#waiting.shift();
      if (group === undefined) return;
      this.#takeTurn(group);
    }
  }

  #takeTurn(group: Group): void {
    const { plan } = group;
    const { walks, stepsMade } = group.outcome;
    const next = { ...plan, seed: plan.seed + walks, count: Math.min(WALKS_PER_TURN, plan.count - walks) };
    const turn = runWalks(next, this.mutant, (more) => this.limit(plan, walks + more));
    group.outcome = { ...turn, walks: walks + turn.walks, stepsMade: stepsMade + turn.stepsMade };
    this.stepsMade += turn.stepsMade;
    if (turn.verdict !== 'passed') this.stopped = group;
    else if (group.outcome.walks < plan.count) this.#waiting.push(group);
  }
}
