import { NONE } from '../search/effects.ts';
import { FailedConfigurations, type SearchConfiguration } from '../search/failed.ts';
import type { HistoryOperation } from '../history/history.ts';
import { LongestOrders, orderOf, type Placed } from '../search/orders.ts';
import type { Limit, SearchLimits, SearchResult } from '../search/search.ts';
import { SearchTimeline } from '../search/timeline.ts';
import { NextSteps, type SearchStep } from './next-steps.ts';
import { StoreNames } from './names.ts';
import { States, type Known } from './states.ts';
import { RevisionOrder } from './revision-order.ts';

const CHECK_EVERY = 256;

/**
 * Searches for a linearization of operations on locks and multiple keys. It uses the single-register algorithm
 * (`../search/search.ts`) with a composite state. Each step places one completed operation, preceded by the operations
 * of unknown outcome that it needs (`NextSteps`).
 *
 * `unexplained` is an operation known not to fit into any order. If it is given, the search also collects the longest
 * orders that omit it.
 */
export function searchStore(
  operations: readonly HistoryOperation[],
  limits: SearchLimits,
  unexplained: HistoryOperation | null = null,
): SearchResult {
  return new StoreSearch(operations, limits, unexplained).run();
}

/** An entry of the backtracking stack: a partial order, and the untried steps that could extend it. */
interface Choice {
  /** The step that led to this position. */
  readonly follower: SearchStep | null;
  readonly state: Known;
  readonly last: Placed | null;
  readonly followers: Iterator<SearchStep>;
  isDeadEnd: boolean;
}

class StoreSearch {
  readonly #timeline: SearchTimeline;
  readonly #isPlaced: Uint8Array;
  readonly #revisionOrder: RevisionOrder;
  readonly #states: States;
  readonly #followers: NextSteps;
  /** For each operation of unknown outcome, its bit index in the configuration's `spent` set. */
  readonly #bits: Int32Array;
  readonly #configuration: SearchConfiguration;
  readonly #failed: FailedConfigurations;
  readonly #longest = new LongestOrders();
  #left: number;
  #stuckAt = 0;
  #checkedAt = 0;
  #reached: Limit | null = null;

  constructor(
    operations: readonly HistoryOperation[],
    private readonly limits: SearchLimits,
    private readonly unexplained: HistoryOperation | null,
  ) {
    const names = new StoreNames(operations);
    this.#timeline = new SearchTimeline(operations);
    this.#left = this.#timeline.returned.length;
    this.#isPlaced = new Uint8Array(operations.length);
    const except = unexplained === null ? NONE : operations.indexOf(unexplained);
    this.#revisionOrder = new RevisionOrder(operations, this.#isPlaced, except);
    this.#states = new States(names);
    this.#followers = new NextSteps(operations, {
      names,
      states: this.#states,
      timeline: this.#timeline,
      revisionOrder: this.#revisionOrder,
      isPlaced: this.#isPlaced,
      isOver: () => this.#checkLimits(),
    });
    let unknown = 0;
    this.#bits = Int32Array.from(operations, ({ outcome }) => (outcome === 'ok' ? NONE : unknown++));
    const open = new Uint32Array(Math.ceil(this.#timeline.slotCount / 32));
    const spent = new Uint32Array(Math.ceil(unknown / 32));
    this.#configuration = { first: 0, state: 0, open, spent };
    this.#failed = new FailedConfigurations(open.length, spent.length, limits.maxBytes);
  }

  run(): SearchResult {
    const choices: Choice[] = [];
    let choice = this.#choose(null, this.#states.first, null);
    while (this.#left > 0) {
      const next = choice.followers.next();
      if (this.#checkLimits()) return this.#end(this.#reached);
      if (next.done !== true) {
        choice.isDeadEnd = false;
        choices.push(choice);
        choice = this.#place(next.value, choice.last);
        continue;
      }
      if (choice.isDeadEnd) this.#noteDeadEnd(choice.last);
      const here = this.#here(choice.state);
      if (!this.#failed.has(here) && !this.#failed.add(here)) return this.#end('memory');
      const before = choices.pop();
      if (choice.follower === null || before === undefined) return this.#end(null);
      this.#takeBack(choice.follower);
      choice = before;
    }
    return { verdict: 'linearizable', order: orderOf(choice.last) };
  }

  /** Ends the search without an order. If it has reached no limit, there is none. */
  #end(limit: Limit | null): SearchResult {
    const verdict = limit === null ? 'not linearizable' : 'unknown';
    return { verdict, limit, longest: this.#longest.list(), stuckAt: this.#stuckAt };
  }

  #choose(follower: SearchStep | null, state: Known, last: Placed | null): Choice {
    const isEnd = this.#left === 0 || this.#failed.has(this.#here(state));
    const followers = isEnd ? [].values() : this.#followers.after(state);
    return { follower, state, last, followers, isDeadEnd: true };
  }

  #place(follower: SearchStep, before: Placed | null): Choice {
    let last = before;
    for (const operation of [...follower.unknown, follower.operation]) {
      this.#isPlaced[operation] = 1;
      last = { operation, depth: (last?.depth ?? 0) + 1, previous: last };
    }
    this.#left -= 1;
    this.#timeline.place(follower.operation);
    for (const operation of follower.unknown) this.#flip(operation);
    return this.#choose(follower, follower.state, last);
  }

  #takeBack({ operation, unknown }: SearchStep): void {
    this.#left += 1;
    this.#timeline.takeBack(operation);
    this.#isPlaced[operation] = 0;
    this.#revisionOrder.wasTakenBack(operation);
    for (const one of unknown) {
      this.#isPlaced[one] = 0;
      this.#flip(one);
    }
  }

  #flip(operation: number): void {
    const bit = this.#bits[operation] ?? 0;
    const { spent } = this.#configuration;
    spent[bit >>> 5] = (spent[bit >>> 5] ?? 0) ^ (1 << (bit & 31));
  }

  #here(state: Known): SearchConfiguration {
    const configuration = this.#configuration;
    configuration.first = this.#timeline.readOpen(configuration.open);
    configuration.state = this.#states.numberOf(state);
    return configuration;
  }

  #checkLimits(): boolean {
    const { steps, bytes } = this.#states;
    if (this.#reached === null && steps - this.#checkedAt >= CHECK_EVERY) {
      this.#checkedAt = steps;
      if (bytes > this.limits.maxBytes) this.#reached = 'memory';
      else if (!this.limits.mayGoOn()) this.#reached = 'time';
    }
    return this.#reached !== null;
  }

  #noteDeadEnd(last: Placed | null): void {
    this.#stuckAt = Math.max(this.#stuckAt, this.#timeline.firstReturn());
    if (this.unexplained !== null && last !== null) this.#longest.add(last);
  }
}
