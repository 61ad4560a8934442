import type { RegisterCall } from '../history/history.ts';
import { casParts, INITIAL } from '../history/models.ts';

/** Numeric codes for the kinds of register operation. */
export const GET = 0;
export const PUT = 1;
export const APPEND = 2;
/** A cas whose comparison succeeded. */
export const CAS_APPLIED = 3;
/** A cas whose comparison failed. */
export const CAS_REJECTED = 4;
/** A cas of unknown outcome. */
export const CAS_UNKNOWN = 5;

/** A sentinel for "no state" or "no operation". `Effects.after` returns it if an operation is not allowed. */
export const NONE = -1;
export const INITIAL_STATE = 0;
/**
 * The state shared by all values that no operation reads or expects, since the history cannot tell them apart. If the
 * key has appends, each prefix of a read or expected value gets its own state instead, because appends could complete
 * it.
 */
export const UNSEEN = 1;

/** The estimated memory overhead of a stored value, in addition to its characters. */
const OVERHEAD_BYTES = 250;
/** The maximum number of cached append results. The cache is cleared when it is full. */
const MAX_APPENDED = 1_000_000;

/**
 * Computes how each operation changes one key. For speed, each value is represented by a small integer, called a state.
 */
export class Effects {
  readonly kinds: Uint8Array;
  /** For each operation, the state that it read (get) or expects (cas). `NONE` for other operations. */
  readonly expected: Int32Array;
  /** For each put or cas, the state that it writes if it succeeds. `NONE` for other operations. */
  readonly left: Int32Array;
  readonly hasAppends: boolean;
  readonly hasRejections: boolean;
  /** The estimated memory used by the intermediate values that are stored for a key with appends. */
  bytes = 0;
  readonly #values: (string | null)[] = [INITIAL, null];
  readonly #states = new Map<string | null, number>([[INITIAL, INITIAL_STATE]]);
  /** The values that were read or expected, sorted. Empty unless the history has appends. */
  readonly #seen: readonly string[];
  readonly #appended = new Map<number, number>();

  constructor(private readonly operations: readonly RegisterCall[]) {
    this.kinds = Uint8Array.from(operations, kindOf);
    this.hasAppends = this.kinds.includes(APPEND);
    this.hasRejections = this.kinds.includes(CAS_REJECTED);
    this.expected = Int32Array.from(operations, (operation) => {
      if (operation.f === 'get') return this.#add(operation.output);
      return operation.f === 'cas' ? this.#add(casParts(operation)[0]) : NONE;
    });
    this.#seen = this.hasAppends ? this.#values.filter((value) => value !== null).sort() : [];
    this.left = Int32Array.from(operations, (operation) =>
      operation.f === 'put' || operation.f === 'cas' ? this.#stateOf(casParts(operation)[1]) : NONE,
    );
  }

  get stateCount(): number {
    return this.#values.length;
  }

  /** Returns the state after the operation, or `NONE` if the operation's response is impossible in `state`. */
  after(operation: number, state: number): number {
    const isExpected = state === this.expected[operation];
    switch (this.kinds[operation]) {
      case GET:
        return isExpected ? state : NONE;
      case PUT:
        return this.left[operation] ?? NONE;
      case APPEND:
        return this.#append(operation, state);
      case CAS_APPLIED:
        return isExpected ? (this.left[operation] ?? NONE) : NONE;
      case CAS_REJECTED:
        return isExpected ? NONE : state;
      default:
        return isExpected ? (this.left[operation] ?? NONE) : state;
    }
  }

  /** Whether appends alone can turn the value `from` into the value `to`. */
  mayGrow(from: number, to: number): boolean {
    if (from === to) return true;
    return from !== UNSEEN && this.#values[to]?.startsWith(this.#values[from] ?? '') === true;
  }

  lengthOf(state: number): number {
    return this.#values[state]?.length ?? 0;
  }

  /** The states that appends alone can turn into `state`: the initial state, and its prefixes of the given lengths. */
  startsOf(state: number, lengths: readonly number[]): number[] {
    const value = this.#values[state] ?? null;
    if (value === null) return [state];
    const starts = lengths.filter((length) => length <= value.length).map((length) => value.slice(0, length));
    return [INITIAL_STATE, ...starts.flatMap((start) => this.#states.get(start) ?? [])];
  }

  #append(operation: number, state: number): number {
    if (state === UNSEEN) return UNSEEN;
    const key = state * this.operations.length + operation;
    const known = this.#appended.get(key);
    if (known !== undefined) return known;
    const { input } = this.operations[operation] ?? { input: null };
    const next = this.#stateOf((this.#values[state] ?? '') + (typeof input === 'string' ? input : ''));
    if (this.#appended.size >= MAX_APPENDED) this.#appended.clear();
    this.#appended.set(key, next);
    return next;
  }

  #stateOf(value: string | null): number {
    const known = this.#states.get(value);
    if (known !== undefined) return known;
    if (value === null || !this.#isStartOfSeen(value)) return UNSEEN;
    this.bytes += OVERHEAD_BYTES + 2 * value.length;
    return this.#add(value);
  }

  #isStartOfSeen(value: string): boolean {
    let low = 0;
    let high = this.#seen.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#seen[middle] ?? '') < value) low = middle + 1;
      else high = middle;
    }
    return this.#seen[low]?.startsWith(value) ?? false;
  }

  #add(value: string | null): number {
    let state = this.#states.get(value);
    if (state === undefined) {
      state = this.#values.length;
      this.#values.push(value);
      this.#states.set(value, state);
    }
    return state;
  }
}

function kindOf({ f, outcome, applied }: RegisterCall): number {
  if (f !== 'cas') return f === 'get' ? GET : f === 'put' ? PUT : APPEND;
  if (outcome !== 'ok') return CAS_UNKNOWN;
  return applied ? CAS_APPLIED : CAS_REJECTED;
}
