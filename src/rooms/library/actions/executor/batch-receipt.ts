import { RECEIPTS_PREFIX, type ItemView, type Write } from '../../addon.ts';
import { receiptIn, writeOf, type CallOutcome } from '../stored-state.ts';
import type { CallerQueue } from './caller-queue.ts';
import { EMPTY_RECEIPT_CHARS } from './receipt-quota.ts';

export function receiptKeyOf({ header }: CallerQueue): string {
  return RECEIPTS_PREFIX + header.opening;
}

/**
 * A caller's receipt as updated by one batch. It starts from the stored receipt, drops the outcomes that the caller has
 * already received, and adds the calls that the batch executes.
 */
export class BatchReceipt {
  /** The number of the last call that was executed. */
  last: number;
  /** False if the caller's calls must not run, because its receipt is full or may have been deleted. */
  readonly isUsable: boolean;
  /** The receipt's approximate size in the replicated state. */
  chars: number;
  readonly #storedChars: number;
  readonly #outcomes: Record<number, CallOutcome>;
  #at: number;

  /** `deletedReceiptsUpTo` is the highest revision of a receipt that was deleted. */
  constructor(
    private readonly queue: CallerQueue,
    item: ItemView | undefined,
    deletedReceiptsUpTo: number,
    maxOutcomeChars: number,
  ) {
    const { first, since } = queue.header;
    const { last, at, outcomes } = receiptIn(item);
    this.last = last;
    this.#at = at;
    this.#outcomes = Object.fromEntries(
      Object.entries(outcomes).filter(([number]) => Number(number) >= first),
    );
    const outcomeChars = JSON.stringify(this.#outcomes).length;
    this.chars = EMPTY_RECEIPT_CHARS + outcomeChars;
    this.#storedChars = item === undefined ? 0 : EMPTY_RECEIPT_CHARS + item.value.length;
    // If the receipt may have been deleted, the call may already have run, so it must not run now.
    const isInDoubt = item === undefined && since < deletedReceiptsUpTo;
    this.isUsable = !isInDoubt && outcomeChars < maxOutcomeChars;
  }

  get write(): Write {
    return writeOf(receiptKeyOf(this.queue), { last: this.last, at: this.#at, outcomes: this.#outcomes });
  }

  /**
   * Returns the number of characters by which storing `outcome` would grow the replicated state. `isFirst` is true if
   * the batch has not changed this receipt yet.
   */
  growthBy(outcome: CallOutcome, isFirst: boolean): number {
    const before = isFirst ? this.#storedChars : Math.max(this.#storedChars, this.chars);
    return this.chars + charsOf(outcome) - before;
  }

  add(number: number, at: number, outcome: CallOutcome): void {
    const chars = charsOf(outcome);
    if (chars > 0) this.#outcomes[number] = outcome;
    this.chars += chars;
    this.last = number;
    this.#at = at;
  }
}

/** Returns an outcome's size in the receipt. It is 0 if the call returned `undefined`, which is not stored. */
function charsOf(outcome: CallOutcome): number {
  return outcome.value === undefined && outcome.error === undefined ? 0 : JSON.stringify(outcome).length;
}
