import type { HistoryOperation } from '../history/history.ts';
import type { StoreNames } from './names.ts';
import { contentOf, EMPTY, step, type ModelState } from './state.ts';

/** The estimated memory overhead of a stored state, in addition to its serialized form. */
const OVERHEAD_BYTES = 500;

/** A model state that the search has reached, with an id for fast comparison. */
export interface Known {
  readonly state: ModelState;
  /** An id for the state's keys and locks. States that differ only in their revision share it. */
  readonly content: number;
}

/** Numbers the states of a search, so that it can compare them fast. */
export class States {
  readonly #numbers = new Map<string, number>();
  /** The number of state transitions computed so far. */
  steps = 0;
  /** An estimate of the memory for all states. */
  bytes = 0;
  readonly first: Known;

  constructor(private readonly names: StoreNames) {
    this.first = this.#known(EMPTY);
  }

  /** The state after the operation, or null if its response is impossible in the state `from`. */
  after(from: Known, operation: HistoryOperation, guess: number | null): Known | null {
    this.steps += 1;
    const state = step(from.state, operation, this.names, guess);
    if (state === null) return null;
    return state === from.state ? from : this.#known(state);
  }

  /** Returns an id for the whole state, including its revision. Equal states get the same id. */
  numberOf({ content, state }: Known): number {
    return this.#number(`${content} ${state.newest}`);
  }

  #known(state: ModelState): Known {
    return { state, content: this.#number(contentOf(state)) };
  }

  #number(text: string): number {
    let number = this.#numbers.get(text);
    if (number === undefined) {
      number = this.#numbers.size;
      this.#numbers.set(text, number);
      this.bytes += OVERHEAD_BYTES + 2 * text.length;
    }
    return number;
  }
}
