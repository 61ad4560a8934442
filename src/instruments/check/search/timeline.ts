import { NONE } from './effects.ts';
import type { HistoryOperation } from '../history/history.ts';

/**
 * A linked list of the call and return events of all successful operations, in history order. Node `i` is the call of
 * operation `i`, and node `count + i` is its return. Both are unlinked when the search places the operation in its
 * order.
 */
export class SearchTimeline {
  readonly #next: Int32Array;
  readonly #previous: Int32Array;
  readonly #head: number;
  /** Each operation's bit index in the set of open operations. Concurrent operations have different slots. */
  readonly #slots: Int32Array;
  /** The operations that returned, in the order of their returns. */
  readonly returned: Int32Array;
  /** The maximum number of operations that are in progress at the same time. */
  readonly slotCount: number;
  readonly #count: number;

  constructor(private readonly operations: readonly Pick<HistoryOperation, 'call' | 'return' | 'outcome'>[]) {
    const count = operations.length;
    this.#count = count;
    this.#head = 2 * count;
    this.#next = new Int32Array(2 * count + 1).fill(NONE);
    this.#previous = new Int32Array(2 * count + 1).fill(NONE);
    this.#slots = new Int32Array(count);
    this.returned = returnedOf(operations);
    this.slotCount = this.#link();
  }

  /** Returns the first node of the list: the earliest call or return of an unplaced operation. */
  first(): number {
    return this.#next[this.#head] ?? NONE;
  }

  after(node: number): number {
    return this.#next[node] ?? NONE;
  }

  /** The remaining operation that returns first. */
  firstReturning(): number {
    let node = this.first();
    while (node < this.#count) node = this.after(node);
    return node - this.#count;
  }

  /** Returns the history position of the earliest return that is still in the list. */
  firstReturn(): number {
    return this.operations[this.firstReturning()]?.return ?? 0;
  }

  /**
   * Finds the unplaced operation that returns first, and returns its index. Also fills the bit set `open` with the
   * unplaced operations that were called before that return.
   */
  readOpen(open: Uint32Array): number {
    open.fill(0);
    let node = this.first();
    for (; node < this.#count; node = this.after(node)) {
      const slot = this.#slots[node] ?? 0;
      open[slot >>> 5] = (open[slot >>> 5] ?? 0) | (1 << (slot & 31));
    }
    return node - this.#count;
  }

  place(operation: number): void {
    this.#lift(operation);
    this.#lift(this.#count + operation);
  }

  /** Undoes `place`. Calls must come in reverse order, because each node is relinked to its former neighbours. */
  takeBack(operation: number): void {
    this.#unlift(this.#count + operation);
    this.#unlift(operation);
  }

  #lift(node: number): void {
    const before = this.#previous[node] ?? NONE;
    const after = this.after(node);
    this.#next[before] = after;
    if (after !== NONE) this.#previous[after] = before;
  }

  #unlift(node: number): void {
    const before = this.#previous[node] ?? NONE;
    const after = this.after(node);
    this.#next[before] = node;
    if (after !== NONE) this.#previous[after] = node;
  }

  /** Builds the linked list and assigns `#slots`. Returns the number of slots used. */
  #link(): number {
    const free: number[] = [];
    let slots = 0;
    let last = this.#head;
    const append = (node: number): void => {
      this.#next[last] = node;
      this.#previous[node] = last;
      last = node;
    };
    let call = 0;
    for (const returning of this.returned) {
      const end = this.operations[returning]?.return ?? 0;
      for (; call < this.#count && (this.operations[call]?.call ?? 0) < end; call += 1) {
        if (this.operations[call]?.outcome !== 'ok') continue;
        this.#slots[call] = free.pop() ?? slots++;
        append(call);
      }
      free.push(this.#slots[returning] ?? 0);
      append(this.#count + returning);
    }
    return slots;
  }
}

function returnedOf(operations: readonly Pick<HistoryOperation, 'return' | 'outcome'>[]): Int32Array {
  const count = operations.length;
  // Pack each return position and operation index into one number, because numbers sort faster than objects.
  const keys = new Float64Array(count);
  let returned = 0;
  for (const [operation, { outcome, return: end }] of operations.entries()) {
    if (outcome !== 'ok') continue;
    keys[returned] = end * count + operation;
    returned += 1;
  }
  return Int32Array.from(keys.subarray(0, returned).sort(), (key) => key % count);
}
