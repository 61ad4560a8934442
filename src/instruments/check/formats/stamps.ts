import type { TextPlace } from '../../../shared/text/place.ts';
import type { HistoryEvent, HistoryOperation, Reordered } from '../history/history.ts';
import { compareDecimals, type Decimal } from './decimal.ts';

/** An event with its exact time and index. The event's own fields are doubles, which only the visualization may use. */
export interface StampedEvent {
  readonly event: HistoryEvent;
  readonly time: Decimal;
  readonly index: Decimal;
}

/**
 * Tracks the order given by the events' `time` and `index` fields. It may differ from the file order, because one
 * recording thread can overtake another between reading the clock and writing the event.
 */
export class Stamps {
  readonly #times: Decimal[] = [];
  readonly #indexes: Decimal[] = [];
  #firstBackwards: Omit<Reordered, 'operations'> | null = null;

  /** Whether `time` is earlier than the time of the last event. */
  isBackwards(time: Decimal): boolean {
    return compareDecimals(time, this.#times.at(-1) ?? time) < 0;
  }

  add({ time, index }: StampedEvent, place: TextPlace): void {
    const position = this.#times.length;
    const field = this.isBackwards(time) ? 'time' : 'index';
    this.#times.push(time);
    this.#indexes.push(index);
    if (position > 0 && this.#compare(position - 1, position) > 0) this.#firstBackwards ??= { field, place };
  }

  /** Returns the operations sorted by time and index, or null if the file is already in that order. */
  reorder(operations: readonly HistoryOperation[]): Reordered | null {
    if (this.#firstBackwards === null) return null;
    const sorted = [...this.#times.keys()].sort((one, other) => this.#compare(one, other));
    const ranks = new Uint32Array(sorted.length);
    for (const [rank, position] of sorted.entries()) ranks[position] = rank;
    const moved = operations.map((operation) => {
      const ends = [operation.call, operation.return].map((end) => ranks[end] ?? Number.POSITIVE_INFINITY);
      // Swap call and return if necessary, because the clock may have been set back during the operation.
      return { ...operation, call: Math.min(...ends), return: Math.max(...ends) };
    });
    moved.sort((one, other) => one.call - other.call);
    return { ...this.#firstBackwards, operations: moved.map((operation, id) => ({ ...operation, id })) };
  }

  #compare(one: number, other: number): number {
    return differenceIn(this.#times, one, other) || differenceIn(this.#indexes, one, other);
  }
}

function differenceIn(numbers: readonly Decimal[], one: number, other: number): number {
  return compareDecimals(numbers[one] ?? 0, numbers[other] ?? 0);
}
