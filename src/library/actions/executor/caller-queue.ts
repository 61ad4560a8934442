import { decodeCall, type CallRequest, type Invocation, type RequestHeader } from '../../addon.ts';

export interface ArrivedCall {
  readonly number: number;
  readonly invocation: Invocation;
  /** When it arrived, by the monotonic clock. */
  heardAt: number;
  /** The arrival in cluster time. Null until a batch examines the call, because only a batch is sure of that time. */
  arrivedAt: number | null;
  /**
   * True once the caller has been charged for the time by which this call delayed a timer. A retry of the call still
   * runs before the timer.
   */
  isPaid: boolean;
}

/**
 * The executor's queue of one opening's calls. Requests may be delayed, duplicated or lost.
 *
 * A call's arrival time is that of the last request that it needs in order to run. Otherwise a caller could send
 * several calls that cannot run yet, choose one of them later, and keep the early time.
 */
export class CallerQueue {
  /** The newest request's header. `first` never decreases, so a delayed request cannot revive a finished call. */
  header: RequestHeader;
  /** The page that sent the newest request. For a guest, this is the page of the member that serves it. */
  page: string;
  /** When the newest request arrived, by the monotonic clock. */
  heardAt = 0;
  /** The number of a call that must not run again, or -1. Later calls wait until the caller abandons it. */
  rejected = -1;
  /** A batch has found that the receipt blocks all calls. Only a new request can change that. */
  isHeld = false;
  readonly #calls = new Map<number, ArrivedCall>();
  /**
   * The number of the last call that is in a batch or was executed. Each batch corrects it from the receipt. Null until
   * a batch has read the receipt.
   */
  #takenUpTo: number | null = null;
  /** When `header.first` last rose, by the monotonic clock. */
  #firstRoseAt = -Infinity;

  constructor(
    header: RequestHeader,
    page: string,
    private readonly maxCalls: number,
  ) {
    this.header = header;
    this.page = page;
  }

  /** Null: the next call has not arrived. Calls run in the order of their numbers, so later ones wait for it. */
  get next(): ArrivedCall | null {
    const number = Math.max((this.#takenUpTo ?? 0) + 1, this.header.first);
    return number === this.rejected ? null : (this.#calls.get(number) ?? null);
  }

  has(number: number): boolean {
    return this.#calls.has(number);
  }

  add(request: CallRequest, page: string, heardAt: number): void {
    const { calls, ...header } = request;
    if (header.first >= this.header.first) {
      if (header.first > this.header.first) this.#firstRoseAt = heardAt;
      if (this.isHeld || header.version !== this.header.version) this.#postponeArrivals(heardAt);
      this.header = header;
      this.page = page;
      this.heardAt = heardAt;
    }
    const { first } = this.header;
    for (const number of this.#calls.keys()) if (number < first) this.#calls.delete(number);
    let lowestAdded = Infinity;
    for (const { number, action, args } of calls.map(decodeCall)) {
      if (number < first || number >= first + this.maxCalls || this.#calls.has(number)) continue;
      lowestAdded = Math.min(lowestAdded, number);
      this.#calls.set(number, {
        number,
        invocation: { action, args },
        heardAt,
        arrivedAt: null,
        isPaid: false,
      });
    }
    // If this request filled a gap, the later calls could not run until now, so they count as arriving now.
    this.#postponeArrivals(heardAt, lowestAdded);
    this.#noteWithdrawal();
  }

  /** The next call is the one after this number. */
  continueAfter(number: number): void {
    this.#takenUpTo = number;
    this.#noteWithdrawal();
  }

  /** Resets the queue's position after failed batches, because any call may have to run again. */
  rewind(): void {
    this.#takenUpTo = null;
  }

  /** If the caller has abandoned an unexecuted call, its later calls count as arriving at that moment. */
  #noteWithdrawal(): void {
    if (this.#takenUpTo !== null && this.#takenUpTo + 1 < this.header.first)
      this.#postponeArrivals(this.#firstRoseAt);
  }

  /** Raises the arrival time to at least `heardAt` for all calls from `fromNumber` on. */
  #postponeArrivals(heardAt: number, fromNumber = 0): void {
    for (const call of this.#calls.values()) {
      if (call.number < fromNumber || call.heardAt >= heardAt) continue;
      call.heardAt = heardAt;
      call.arrivedAt = null;
    }
  }
}
