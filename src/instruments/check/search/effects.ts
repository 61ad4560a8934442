import type { RegisterCall } from '../history/history.ts';
import { casParts } from '../history/models.ts';
import { UNSEEN, Values } from './values.ts';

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
  readonly values: Values;
  readonly #appended = new Map<number, number>();

  constructor(private readonly operations: readonly RegisterCall[]) {
    this.kinds = Uint8Array.from(operations, kindOf);
    this.hasAppends = this.kinds.includes(APPEND);
    this.hasRejections = this.kinds.includes(CAS_REJECTED);
    const observed = operations.map(observedBy);
    const values = new Values(
      observed.filter((value) => typeof value === 'string'),
      this.hasAppends,
    );
    this.values = values;
    this.expected = Int32Array.from(observed, (value) =>
      value === undefined ? NONE : values.stateOf(value),
    );
    this.left = Int32Array.from(operations, (operation) =>
      operation.f === 'put' || operation.f === 'cas' ? values.stateOf(casParts(operation)[1]) : NONE,
    );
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

  #append(operation: number, state: number): number {
    if (state === UNSEEN) return UNSEEN;
    const key = state * this.operations.length + operation;
    const known = this.#appended.get(key);
    if (known !== undefined) return known;
    const { input } = this.operations[operation] ?? { input: null };
    const next = this.values.append(state, typeof input === 'string' ? input : '');
    if (this.#appended.size >= MAX_APPENDED) this.#appended.clear();
    this.#appended.set(key, next);
    return next;
  }
}

/** The value that the operation read or expects, if any. */
function observedBy(operation: RegisterCall): string | null | undefined {
  if (operation.f === 'get') return operation.output;
  return operation.f === 'cas' ? casParts(operation)[0] : undefined;
}

function kindOf({ f, outcome, applied }: RegisterCall): number {
  if (f !== 'cas') return f === 'get' ? GET : f === 'put' ? PUT : APPEND;
  if (outcome !== 'ok') return CAS_UNKNOWN;
  return applied ? CAS_APPLIED : CAS_REJECTED;
}
