import { FEW_TABS } from '../../../cluster/lab.ts';

/** Other tabs that a visible page asks at once. With more, it would keep a whole class awake. */
export const AT_ONCE = 4;
/** A round among many learners has so many turns. It ends before a node stops keeping its events at hand. */
const ROUND_TURNS = 30;

/** Picks a few of many, all in turn. */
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
 * Picks the nodes whose events a page asks for. In a large cluster, a question to a learner goes through a voter, and the
 * picture shows little of that learner. So voters get more turns there.
 */
export class WatchTurns {
  readonly #voters = new InTurn();
  readonly #others = new InTurn();
  /** How many learners are due, times `ROUND_TURNS`. */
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
