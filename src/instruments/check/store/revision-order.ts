import { Groups } from '../search/groups.ts';
import type { HistoryOperation } from '../history/history.ts';

const REVISIONS = 0;

/**
 * Makes the search place operations in ascending order of the revision or fencing token that they returned, because
 * both increase over time.
 */
export class RevisionOrder {
  readonly #groupOf: Int32Array;
  readonly #numbers: Float64Array;
  readonly #groups: Groups;

  /** `except` is an operation to ignore, because it is already known not to fit into any valid order. */
  constructor(
    operations: readonly HistoryOperation[],
    isPlaced: Uint8Array,
    private readonly except: number,
  ) {
    const locks = new Map<string, number>();
    const numbered: number[] = [];
    this.#groupOf = new Int32Array(operations.length).fill(-1);
    this.#numbers = new Float64Array(operations.length);
    for (const [position, { f, key, outcome, output, revision }] of operations.entries()) {
      const number = f === 'acquire' ? output : revision;
      if (outcome !== 'ok' || number === null) continue;
      if (f === 'acquire' && !locks.has(key)) locks.set(key, locks.size + 1);
      this.#groupOf[position] = f === 'acquire' ? (locks.get(key) ?? 0) : REVISIONS;
      this.#numbers[position] = number;
      numbered.push(position);
    }
    const numbers = this.#numbers;
    numbered.sort((one, other) => (numbers[one] ?? 0) - (numbers[other] ?? 0));
    this.#groups = new Groups(Int32Array.from(numbered), this.#groupOf, locks.size + 1, isPlaced);
  }

  isNext(operation: number): boolean {
    const group = this.#groupOf[operation] ?? -1;
    return group === -1 || (this.#numbers[operation] ?? 0) <= this.#lowest(group);
  }

  /** The lowest revision that a remaining operation returned, or Infinity. */
  get next(): number {
    return this.#lowest(REVISIONS);
  }

  /** Whether the next write can have this revision, which requires that no remaining operation returned a lower one. */
  mayUse(revision: number): boolean {
    return revision <= this.next;
  }

  wasTakenBack(operation: number): void {
    if (this.#groupOf[operation] !== -1) this.#groups.wasTakenBack(operation);
  }

  #lowest(group: number): number {
    const first = this.#groups.first(group, this.except);
    return first === -1 ? Number.POSITIVE_INFINITY : (this.#numbers[first] ?? 0);
  }
}
