import { broken } from '../../../core/common/assert.ts';

export const INITIAL_STATE = 0;
/**
 * The state shared by all values that no operation reads or expects, since the history cannot tell them apart. If the
 * key has appends, each prefix of a read or expected value gets its own state instead, because appends could complete
 * it.
 */
export const UNSEEN = 1;

/** The estimated memory for one state. */
const STATE_BYTES = 150;

/** The first `length` characters of the sorted observed values from `first` up to, but not including, `end`. */
interface Prefix {
  readonly first: number;
  readonly end: number;
  readonly length: number;
}

/**
 * Numbers the values of one key. These numbers are called states. The result of an append is stored as a position in
 * the observed values, so the cost of an append does not depend on the length of the value that it extends.
 */
export class Values {
  /** The estimated memory used by the states that appends have produced. */
  bytes = 0;
  /** The states of the values that the history names. */
  readonly #named = new Map<string, number>();
  /** The values that were read or expected. Sorted, and empty unless the key has appends. */
  readonly #observed: readonly string[];
  /** By state. Only used if the key has appends. */
  readonly #prefixes: Prefix[];
  /** For each observed value, the states of the prefixes of which it is the first, by length. */
  readonly #states: Map<number, number>[] = [];
  #count = UNSEEN + 1;

  constructor(observed: Iterable<string>, hasAppends: boolean) {
    const distinct = [...new Set(observed)];
    this.#observed = hasAppends ? distinct.sort() : [];
    this.#prefixes = [
      { first: 0, end: this.#observed.length, length: 0 },
      { first: 0, end: 0, length: 0 },
    ];
    for (const value of distinct)
      this.#named.set(value, hasAppends ? this.append(INITIAL_STATE, value) : this.#count++);
    this.bytes = 0;
  }

  get count(): number {
    return this.#count;
  }

  stateOf(value: string | null): number {
    if (value === null) return INITIAL_STATE;
    const state = this.#named.get(value) ?? this.append(INITIAL_STATE, value);
    if (state !== UNSEEN) this.#named.set(value, state);
    return state;
  }

  append(state: number, suffix: string): number {
    const { first, end, length } = this.#prefixOf(state);
    const partOf = (at: number): string => (this.#observed[at] ?? '').slice(length, length + suffix.length);
    const from = bisect(first, end, (at) => partOf(at) < suffix);
    const to = bisect(from, end, (at) => partOf(at) === suffix);
    if (from === to) return UNSEEN;
    const prefix = { first: from, end: to, length: length + suffix.length };
    const states = (this.#states[from] ??= new Map<number, number>());
    const known = states.get(prefix.length);
    if (known !== undefined) return known;
    states.set(prefix.length, this.#count);
    this.#prefixes.push(prefix);
    this.bytes += STATE_BYTES;
    return this.#count++;
  }

  // The following methods are only for keys with appends.

  /** The value of a state other than `INITIAL_STATE` and `UNSEEN`. */
  textOf(state: number): string {
    const { first, length } = this.#prefixOf(state);
    return (this.#observed[first] ?? '').slice(0, length);
  }

  lengthOf(state: number): number {
    return this.#prefixOf(state).length;
  }

  /** Whether appends alone can turn the value `from` into the observed value `to`. */
  mayGrow(from: number, to: number): boolean {
    if (from === to) return true;
    const start = this.#prefixOf(from);
    const { first } = this.#prefixOf(to);
    return to !== INITIAL_STATE && start.first <= first && first < start.end;
  }

  /** The states that appends alone can turn into `state`: the initial state, and its named prefixes of these lengths. */
  startsOf(state: number, lengths: readonly number[]): number[] {
    if (state === INITIAL_STATE) return [state];
    const value = this.textOf(state);
    const starts = lengths.filter((length) => length <= value.length).map((length) => value.slice(0, length));
    return [INITIAL_STATE, ...starts.flatMap((start) => this.#named.get(start) ?? [])];
  }

  #prefixOf(state: number): Prefix {
    return this.#prefixes[state] ?? broken(`a key with appends has the state ${state}`);
  }
}

/** The first position from `low` to `high` that is not before the one sought. */
function bisect(low: number, high: number, isBefore: (at: number) => boolean): number {
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
