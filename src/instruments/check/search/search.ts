import { CAS_REJECTED, Effects, GET, NONE, PUT } from './effects.ts';
import { FailedConfigurations, type SearchConfiguration } from './failed.ts';
import { Lookahead } from './lookahead.ts';
import type { RegisterCall } from '../history/history.ts';
import { LongestOrders, orderOf, type Placed } from './orders.ts';
import { SearchTimeline } from './timeline.ts';
import { UnknownOutcomes } from './unknown-outcomes.ts';
import { INITIAL_STATE, UNSEEN } from './values.ts';

export interface SearchLimits {
  /** Called periodically. If it returns false, the search stops with the verdict `unknown`. */
  mayGoOn(): boolean;
  /** The memory limit for the search's caches. If the search cannot stay within it, the verdict is `unknown`. */
  readonly maxBytes: number;
}

export type Limit = 'time' | 'memory';

export type SearchResult =
  /** `order` lists the operations' indexes in a valid sequential order. */
  | { readonly verdict: 'linearizable'; readonly order: readonly number[] }
  | {
      readonly verdict: 'not linearizable' | 'unknown';
      /** The limit that made the verdict `unknown`, and otherwise null. */
      readonly limit: Limit | null;
      /**
       * The longest valid partial orders (see `LongestOrders`). Empty unless the search was given an `unexplained`
       * operation.
       */
      readonly longest: readonly (readonly number[])[];
      /** The history position of the furthest return that the search reached. The history is linearizable before it. */
      readonly stuckAt: number;
    };

const CHECK_EVERY = 1024;

/**
 * Searches for a linearization of one key's operations: an order that the model allows, in which an operation comes
 * first if it returned before another was called. This is the algorithm of Wing & Gong (1993), with Lowe's memoization
 * of configurations (2017).
 *
 * The search *places* operations one at a time at the end of the order. An operation is *open*, and can be placed next,
 * if no unplaced operation returned before its call. A *configuration* describes the search's progress: the first
 * remaining return, the open operations, the placed ("spent") operations of unknown outcome, and the key's value. Its
 * size depends on the concurrency, not on the history's length.
 *
 * These pruning rules keep the result exact, because any valid order can be rearranged into one that is tried:
 *
 * - A read or a rejected cas is placed as soon as it is allowed. Any valid order could move it to that position.
 * - If two open puts write the same value, the one that returns first is placed first. They are interchangeable.
 * - An open put whose value is never observed is placed before any other put, which overwrites it unnoticed. This
 *   requires a key with no appends and no rejected cas, because those could depend on the put's original position.
 * - An operation of unknown outcome is placed only if the next operation depends on it (`UnknownOutcomes`).
 * - A configuration is skipped if it has already failed with a subset of its spent operations. Any order that completes
 *   the new configuration would also have completed the failed one.
 * - A value that must still be observed is overwritten only if it can be restored (`Lookahead`).
 *
 * `unexplained` is an operation known not to fit into any order. If it is given, the search also collects the longest
 * orders that omit it.
 */
export function search(
  operations: readonly RegisterCall[],
  limits: SearchLimits,
  unexplained: RegisterCall | null = null,
): SearchResult {
  return new Search(operations, limits, unexplained).run();
}

/** An entry of the backtracking stack: one operation added to the order. */
interface Frame extends Placed {
  readonly stateBefore: number;
  /** True if there is no alternative to this operation, so backtracking skips the frame. */
  readonly isForced: boolean;
  readonly previous: Frame | null;
}

class Search {
  readonly #effects: Effects;
  readonly #kinds: Uint8Array;
  readonly #timeline: SearchTimeline;
  readonly #isPlaced: Uint8Array;
  readonly #unknown: UnknownOutcomes;
  readonly #lookahead: Lookahead;
  readonly #failed: FailedConfigurations;
  readonly #configuration: SearchConfiguration;
  #state = INITIAL_STATE;
  #left: number;
  #frame: Frame | null = null;
  #steps = 0;
  readonly #longest = new LongestOrders();
  #stuckAt = 0;

  constructor(
    private readonly operations: readonly RegisterCall[],
    private readonly limits: SearchLimits,
    private readonly unexplained: RegisterCall | null,
  ) {
    const count = operations.length;
    this.#effects = new Effects(operations);
    this.#kinds = this.#effects.kinds;
    this.#isPlaced = new Uint8Array(count);
    this.#timeline = new SearchTimeline(operations);
    const { returned, slotCount } = this.#timeline;
    this.#left = returned.length;
    this.#unknown = new UnknownOutcomes(operations, this.#effects, this.#isPlaced);
    this.#lookahead = new Lookahead(operations, this.#effects, returned, unexplained, this.#isPlaced);
    const open = new Uint32Array(Math.ceil(slotCount / 32));
    this.#configuration = { first: 0, state: 0, open, spent: this.#unknown.spent };
    this.#failed = new FailedConfigurations(open.length, this.#unknown.spent.length, limits.maxBytes);
  }

  run(): SearchResult {
    if (!this.#lookahead.isPossible()) return this.#end(null);
    let from = NONE;
    while (this.#left > 0) {
      this.#steps += 1;
      if (this.#steps % CHECK_EVERY === 0 && !this.limits.mayGoOn()) return this.#end('time');
      if (this.#effects.values.bytes > this.limits.maxBytes) return this.#end('memory');
      if (from === NONE) {
        const forced = this.#forced();
        if (forced !== NONE) {
          this.#place(forced, this.#state, true);
          continue;
        }
      }
      const hasFailed = from === NONE && this.#failed.has(this.#here());
      const candidate = hasFailed ? NONE : this.#candidateAfter(from);
      if (candidate !== NONE) {
        this.#place(candidate, this.#effects.after(candidate, this.#state), false);
        from = NONE;
        continue;
      }
      if (from === NONE) this.#noteDeadEnd();
      if (!hasFailed && !this.#failed.add(this.#here())) return this.#end('memory');
      from = this.#backtrack();
      if (from === NONE) return this.#end(null);
    }
    return { verdict: 'linearizable', order: orderOf(this.#frame) };
  }

  /** Ends the search without an order. If it has reached no limit, there is none. */
  #end(limit: Limit | null): SearchResult {
    const verdict = limit === null ? 'not linearizable' : 'unknown';
    return { verdict, limit, longest: this.#longest.list(), stuckAt: this.#stuckAt };
  }

  // ── Candidates: operations called before the first remaining return ───────────────────────────

  #forced(): number {
    const count = this.operations.length;
    const { expected } = this.#effects;
    for (let node = this.#timeline.first(); node < count; node = this.#timeline.after(node)) {
      const kind = this.#kinds[node];
      if (
        kind === GET
          ? expected[node] === this.#state
          : kind === CAS_REJECTED && expected[node] !== this.#state
      )
        return node;
    }
    return NONE;
  }

  /** The next operation to try after `from`. Those with an unknown outcome come last. */
  #candidateAfter(from: number): number {
    const count = this.operations.length;
    if (from === NONE || this.operations[from]?.outcome === 'ok') {
      for (
        let node = from === NONE ? this.#timeline.first() : this.#timeline.after(from);
        node < count;
        node = this.#timeline.after(node)
      ) {
        const state = this.#effects.after(node, this.#state);
        if (state !== NONE && this.#lookahead.allows(node, this.#state, state) && this.#isFirstPut(node))
          return node;
      }
    }
    return this.#unknown.next(from, this.#state, this.#timeline.firstReturn(), (operation) => {
      const state = this.#effects.after(operation, this.#state);
      return (
        state !== this.#state &&
        this.#isOfUse(operation, state) &&
        this.#lookahead.allows(operation, this.#state, state)
      );
    });
  }

  /**
   * Returns false if another put that could come next must precede this one, according to the pruning rules listed at
   * `search`.
   */
  #isFirstPut(put: number): boolean {
    if (this.#kinds[put] !== PUT) return true;
    const count = this.operations.length;
    const { left, hasAppends, hasRejections } = this.#effects;
    const isSeen = left[put] !== UNSEEN && !hasAppends && !hasRejections;
    const end = this.operations[put]?.return ?? 0;
    for (let node = this.#timeline.first(); node < count; node = this.#timeline.after(node)) {
      if (node === put || this.#kinds[node] !== PUT) continue;
      if (isSeen && left[node] === UNSEEN) return false;
      if (left[node] === left[put] && (this.operations[node]?.return ?? 0) < end) return false;
    }
    return true;
  }

  /**
   * Whether it is worth placing `operation`, whose outcome is unknown and which would produce `state`. It is if some
   * possible next operation is allowed in that state and is not a put, which would just overwrite it. Skipping it
   * otherwise is safe, because a valid order stays valid without an unknown write that nothing observes.
   */
  #isOfUse(operation: number, state: number): boolean {
    const count = this.operations.length;
    for (let node = this.#timeline.first(); node < count; node = this.#timeline.after(node))
      if (this.#kinds[node] !== PUT && this.#effects.after(node, state) !== NONE) return true;
    return this.#unknown.isNoticed(operation, state, this.#timeline.firstReturn());
  }

  #here(): SearchConfiguration {
    const configuration = this.#configuration;
    configuration.first = this.#timeline.readOpen(configuration.open);
    configuration.state = this.#state;
    return configuration;
  }

  // ── Placing and taking back ───────────────────────────────────────────────────────────────────

  #place(operation: number, state: number, isForced: boolean): void {
    const previous = this.#frame;
    const depth = (previous?.depth ?? 0) + 1;
    this.#frame = { operation, stateBefore: this.#state, isForced, depth, previous };
    this.#state = state;
    this.#isPlaced[operation] = 1;
    if (this.operations[operation]?.outcome === 'ok') {
      this.#left -= 1;
      this.#timeline.place(operation);
    } else {
      this.#unknown.spend(operation);
    }
  }

  /**
   * Backtracks to the last choice that may have an alternative, and returns the operation chosen there, so that the
   * search can try the next candidate. Returns `NONE` if no such choice remains.
   */
  #backtrack(): number {
    for (;;) {
      const frame = this.#frame;
      if (frame === null) return NONE;
      const { operation, stateBefore, isForced } = frame;
      this.#frame = frame.previous;
      this.#isPlaced[operation] = 0;
      if (this.operations[operation]?.outcome === 'ok') {
        this.#left += 1;
        this.#timeline.takeBack(operation);
      } else {
        this.#unknown.giveBack(operation);
      }
      this.#lookahead.wasTakenBack(operation);
      this.#state = stateBefore;
      if (!isForced) return operation;
    }
  }

  // ── Explaining ────────────────────────────────────────────────────────────────────────────────

  #noteDeadEnd(): void {
    this.#stuckAt = Math.max(this.#stuckAt, this.#timeline.firstReturn());
    if (this.unexplained !== null && this.#frame !== null) this.#longest.add(this.#frame);
  }
}
