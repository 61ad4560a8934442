import { NONE } from './effects.ts';

/**
 * Groups operations, and finds each group's first operation that the search has not yet placed in its order. A lookup
 * takes constant time on average.
 */
export class Groups {
  /** The operations, group by group. */
  readonly #members: Int32Array;
  /** For each group, its start index in `#members`. */
  readonly #starts: Int32Array;
  /** For each group, the index in `#members` before which all its operations are placed. */
  readonly #firsts: Int32Array;
  readonly #ranks: Int32Array;

  /** Each group keeps the order of `members`. `groupOf` maps each operation to its group. */
  constructor(
    members: Int32Array,
    private readonly groupOf: Int32Array,
    groups: number,
    private readonly isPlaced: Uint8Array,
  ) {
    this.#starts = new Int32Array(groups + 1);
    for (const member of members) {
      const group = (groupOf[member] ?? 0) + 1;
      this.#starts[group] = (this.#starts[group] ?? 0) + 1;
    }
    for (let group = 1; group <= groups; group += 1)
      this.#starts[group] = (this.#starts[group] ?? 0) + (this.#starts[group - 1] ?? 0);
    this.#firsts = this.#starts.slice();
    this.#members = new Int32Array(members.length);
    this.#ranks = new Int32Array(groupOf.length).fill(NONE);
    for (const member of members) {
      const group = groupOf[member] ?? 0;
      const rank = this.#firsts[group] ?? 0;
      this.#members[rank] = member;
      this.#ranks[member] = rank;
      this.#firsts[group] = rank + 1;
    }
    this.#firsts.set(this.#starts);
  }

  /** Returns the group's first unplaced operation other than `except`, or `NONE` if there is none. */
  first(group: number, except: number): number {
    const end = this.#starts[group + 1] ?? 0;
    let at = this.#firsts[group] ?? 0;
    while (at < end && this.isPlaced[this.#members[at] ?? 0] === 1) at += 1;
    this.#firsts[group] = at;
    while (at < end && (this.#members[at] === except || this.isPlaced[this.#members[at] ?? 0] === 1)) at += 1;
    return at < end ? (this.#members[at] ?? NONE) : NONE;
  }

  wasTakenBack(operation: number): void {
    const rank = this.#ranks[operation] ?? NONE;
    if (rank === NONE) return;
    const group = this.groupOf[operation] ?? 0;
    if (rank < (this.#firsts[group] ?? 0)) this.#firsts[group] = rank;
  }
}
