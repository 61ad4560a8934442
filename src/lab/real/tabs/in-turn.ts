import { FEW_TABS } from '../../../tab/index.ts';

/** How many other tabs a visible page polls at once. Polling more would keep a whole classroom's tabs busy. */
export const AT_ONCE = 4;
/** Every learner is polled once in this many turns, which is often enough that its events are still in memory. */
const ROUND_TURNS = 30;

/** Selects a few items at a time, round-robin. */
export class InTurn {
  #next = 0;

  take<T>(all: readonly T[], count = AT_ONCE): readonly T[] {
    if (all.length <= count) return all;
    const first = this.#next % all.length;
    this.#next = first + count;
    return [...all.slice(first), ...all.slice(0, first)].slice(0, count);
  }
}

/**
 * Selects the nodes to poll for events. In a large cluster, voters are polled more often, because requests to learners
 * are routed through a voter and the diagram shows little about them.
 */
export class WatchTurns {
  readonly #voters = new InTurn();
  readonly #others = new InTurn();
  /** The fractional number of learners due for polling, multiplied by `ROUND_TURNS` to keep it an integer. */
  #due = 0;

  take<T>(all: readonly T[], isVoter: (one: T) => boolean): readonly T[] {
    if (all.length <= FEW_TABS) return this.#others.take(all);
    const voters = all.filter(isVoter);
    const learners = all.filter((one) => !isVoter(one));
    this.#due = (this.#due % ROUND_TURNS) + learners.length;
    return [
      ...this.#voters.take(voters, voters.length > AT_ONCE ? AT_ONCE : 1),
      ...this.#others.take(learners, Math.floor(this.#due / ROUND_TURNS)),
    ];
  }
}
