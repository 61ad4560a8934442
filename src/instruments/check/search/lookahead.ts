import { CAS_APPLIED, GET, NONE, type Effects } from './effects.ts';
import { Groups } from './groups.ts';
import type { RegisterCall } from '../history/history.ts';
import { INITIAL_STATE } from './values.ts';

/**
 * Prunes search branches in which a value that must still be observed can no longer occur. An *observation* is a read
 * or a successful compare-and-swap. Any operation that may write a value is a *source* of that value. An operation is
 * *unplaced* until the search adds it to the order.
 *
 * Without appends, a value with an unplaced observation may be overwritten only if an unplaced source was called before
 * that observation returned. With appends, the value can also be built from a prefix, and only the next observation is
 * checked.
 */
export class Lookahead {
  readonly #observations: Groups;
  readonly #sources: Groups;
  /** The lengths of the values that sources write. Empty unless the history has appends. */
  readonly #lengths: readonly number[];
  /** Caches the last result of `startsOf`: the states that appends can turn into the observed state `of`. */
  #starts: { readonly of: number; readonly states: readonly number[] } = { of: NONE, states: [] };

  /** `returned` lists the completed operations in return order. `except` is known not to fit into any order. */
  constructor(
    private readonly operations: readonly RegisterCall[],
    private readonly effects: Effects,
    returned: Int32Array,
    except: RegisterCall | null,
    isPlaced: Uint8Array,
  ) {
    const { kinds, expected, left, values, hasAppends } = effects;
    const seen = returned.filter(
      (operation) =>
        (kinds[operation] === GET || kinds[operation] === CAS_APPLIED) && operations[operation] !== except,
    );
    const group = hasAppends ? new Int32Array(operations.length) : expected;
    this.#observations = new Groups(seen, group, hasAppends ? 1 : values.count, isPlaced);
    const sources = left.map((_, operation) => operation).filter((operation) => left[operation] !== NONE);
    this.#sources = new Groups(sources, left, values.count, isPlaced);
    this.#lengths = hasAppends
      ? [...new Set(Array.from(sources, (source) => values.lengthOf(left[source] ?? NONE)))]
      : [];
  }

  /**
   * A quick check before the search. Returns false if an operation observed a value that no write could have produced
   * in time.
   */
  isPossible(): boolean {
    if (this.effects.hasAppends) return true;
    for (let state = 0; state < this.effects.values.count; state += 1)
      if (state !== INITIAL_STATE && !this.#mayLose(state, NONE)) return false;
    return true;
  }

  /** Whether `operation`, which changes the state from `before` to `after`, may be placed now. */
  allows(operation: number, before: number, after: number): boolean {
    if (!this.effects.hasAppends) return before === after || this.#mayLose(before, operation);
    const next = this.#observations.first(0, operation);
    if (next === NONE) return true;
    const seen = this.effects.expected[next] ?? NONE;
    if (this.effects.values.mayGrow(after, seen)) return true;
    if (this.#starts.of !== seen)
      this.#starts = { of: seen, states: this.effects.values.startsOf(seen, this.#lengths) };
    return this.#starts.states.some((state) => this.#hasSource(state, next, operation));
  }

  wasTakenBack(operation: number): void {
    this.#observations.wasTakenBack(operation);
    this.#sources.wasTakenBack(operation);
  }

  #mayLose(state: number, operation: number): boolean {
    const next = this.#observations.first(state, operation);
    return next === NONE || this.#hasSource(state, next, operation);
  }

  /** Whether an unplaced write of `state`, other than `operation`, was called before `observation` returned. */
  #hasSource(state: number, observation: number, operation: number): boolean {
    const source = this.#sources.first(state, operation);
    if (source === NONE) return false;
    return (this.operations[source]?.call ?? 0) < (this.operations[observation]?.return ?? 0);
  }
}
