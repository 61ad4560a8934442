import { APPEND, NONE, type Effects } from './effects.ts';
import type { RegisterCall } from '../history/history.ts';

/**
 * Tracks one key's operations of unknown outcome. They never return, so hundreds may be candidates at once. Operations
 * with the same effect form a *kind*, and are interchangeable. The search therefore tries only the earliest unplaced
 * operation of each kind. All puts of unobserved values form a single kind.
 */
export class UnknownOutcomes {
  /** A bit set of the operations of unknown outcome that the search has placed in its order. */
  readonly spent: Uint32Array;
  readonly #bits = new Map<number, number>();
  /** `#twins` maps each operation to the previous one of the same kind, and `#heirs` to the next one. */
  readonly #twins = new Map<number, number>();
  readonly #heirs = new Map<number, number>();
  /** For each operation, the position of the earliest call of the same kind. */
  readonly #kindCalls = new Map<number, number>();
  /**
   * A doubly linked list of the first unplaced operation of each kind, ordered by each kind's earliest call. It
   * excludes cas operations, which are in `#cas`.
   */
  readonly #next = new Map<number, number>();
  readonly #previous = new Map<number, number>();
  /**
   * The cas operations, grouped by expected state, because only those that expect the current state can have an effect.
   */
  readonly #cas = new Map<number, number[]>();

  constructor(
    private readonly operations: readonly RegisterCall[],
    private readonly effects: Effects,
    private readonly isPlaced: Uint8Array,
  ) {
    const latest = new Map<string, number>();
    let last = NONE;
    for (const [operation, { f, outcome, input, call }] of operations.entries()) {
      if (outcome === 'ok') continue;
      this.#bits.set(operation, this.#bits.size);
      const expected = effects.expected[operation] ?? NONE;
      const left = effects.left[operation] ?? NONE;
      const kind = f === 'append' ? `append ${JSON.stringify(input)}` : `${f} ${expected} ${left}`;
      const twin = latest.get(kind);
      latest.set(kind, operation);
      this.#kindCalls.set(operation, twin === undefined ? call : (this.#kindCalls.get(twin) ?? call));
      if (twin !== undefined) {
        this.#twins.set(operation, twin);
        this.#heirs.set(twin, operation);
      }
      if (f === 'cas') {
        const group = this.#cas.get(expected);
        if (group === undefined) this.#cas.set(expected, [operation]);
        else group.push(operation);
      } else if (twin === undefined) {
        this.#join(last, operation);
        last = operation;
      }
    }
    this.#join(last, NONE);
    this.spent = new Uint32Array(Math.ceil(this.#bits.size / 32));
  }

  /**
   * Returns the next candidate after `from` that was called before `end`, changes `state` and passes `isWanted`. Starts
   * from the first candidate unless `from` is itself an operation of unknown outcome.
   */
  next(from: number, state: number, end: number, isWanted: (operation: number) => boolean): number {
    if (this.#bits.size === 0) return NONE;
    const isCas = this.operations[from]?.f === 'cas' && this.#bits.has(from);
    if (!isCas) {
      let operation = this.#after(this.#bits.has(from) ? from : NONE);
      for (; operation !== NONE; operation = this.#after(operation)) {
        if ((this.#kindCalls.get(operation) ?? 0) > end) break;
        if (this.#isCalled(operation, end) && isWanted(operation)) return operation;
      }
    }
    const group = this.#cas.get(state) ?? [];
    for (let at = isCas ? group.indexOf(from) + 1 : 0; at < group.length; at += 1) {
      const operation = group[at] ?? NONE;
      if (!this.#isCalled(operation, end)) break;
      const twin = this.#twins.get(operation);
      if (this.isPlaced[operation] === 1 || (twin !== undefined && this.isPlaced[twin] === 0)) continue;
      if (isWanted(operation)) return operation;
    }
    return NONE;
  }

  /** Whether a cas or append of unknown outcome can directly follow `operation` and change the resulting `state`. */
  isNoticed(operation: number, state: number, end: number): boolean {
    const changes = (other: number): boolean =>
      other !== operation &&
      this.isPlaced[other] === 0 &&
      this.#isCalled(other, end) &&
      this.effects.after(other, state) !== state;
    if (this.#cas.get(state)?.some(changes) === true) return true;
    if (!this.effects.hasAppends) return false;
    const heir = this.#heirs.get(operation) ?? NONE;
    if (heir !== NONE && this.effects.kinds[heir] === APPEND && changes(heir)) return true;
    for (let other = this.#after(NONE); other !== NONE; other = this.#after(other))
      if (this.effects.kinds[other] === APPEND && changes(other)) return true;
    return false;
  }

  /** Marks the operation as placed. The next operation of the same kind replaces it in the list. */
  spend(operation: number): void {
    this.#flip(operation);
    if (this.operations[operation]?.f === 'cas') return;
    const before = this.#before(operation);
    const after = this.#after(operation);
    const heir = this.#heirs.get(operation);
    if (heir === undefined) {
      this.#join(before, after);
    } else {
      this.#join(before, heir);
      this.#join(heir, after);
    }
  }

  /** Undoes `spend`. Calls must come in the reverse order of the `spend` calls. */
  giveBack(operation: number): void {
    this.#flip(operation);
    if (this.operations[operation]?.f === 'cas') return;
    this.#join(this.#before(operation), operation);
    this.#join(operation, this.#after(operation));
  }

  #isCalled(operation: number, end: number): boolean {
    return (this.operations[operation]?.call ?? 0) < end;
  }

  #flip(operation: number): void {
    const bit = this.#bits.get(operation) ?? 0;
    this.spent[bit >>> 5] = (this.spent[bit >>> 5] ?? 0) ^ (1 << (bit & 31));
  }

  /** Links two operations in the list. `NONE` is the sentinel at both ends. */
  #join(before: number, after: number): void {
    this.#next.set(before, after);
    this.#previous.set(after, before);
  }

  #after(operation: number): number {
    return this.#next.get(operation) ?? NONE;
  }

  #before(operation: number): number {
    return this.#previous.get(operation) ?? NONE;
  }
}
