import { decodeCall, type CallRequest, type Invocation, type RequestHeader } from '../../addon.ts';

export interface ArrivedCall {
  readonly number: number;
  readonly invocation: Invocation;
  /** The monotonic time at which the call arrived. */
  heardAt: number;
  /**
   * The arrival time converted to cluster time, or null until a batch examines the call. The conversion is left to a
   * batch because batches run only while the cluster time is reliable.
   */
  arrivedAt: number | null;
  /**
   * True once this call's duration has been counted against its caller's budget for delaying timers. A retry of the
   * call then runs before a due timer even if that budget is exhausted.
   */
  isPaid: boolean;
}

/**
 * The executor's queue of one opening's calls. Requests may be delayed, duplicated or lost.
 *
 * A call counts as arriving only when the requests that it depends on have arrived too, such as one with a missing
 * earlier call. Otherwise, a caller could cheat a deadline: it could send several alternative calls that cannot run
 * yet, and unblock one of them after the deadline.
 */
export class CallerQueue {
  /** The newest request's header. `first` never decreases, so a delayed request cannot revive a finished call. */
  header: RequestHeader;
  /** The page that sent the newest request. For a guest, this is the page of the member that serves it. */
  page: string;
  /** When the newest request arrived, by the monotonic clock. */
  heardAt = 0;
  /**
   * The number of a call that exceeded the receipt quota, or -1. That call is not run again, and later calls wait until
   * the caller abandons it.
   */
  rejected = -1;
  /** True if no call can run until a new request arrives, because the receipt is full or may have been deleted. */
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

  /** The next call to run, or null if it has not arrived or was rejected. Calls run strictly in numerical order. */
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
      const hasSwitched = header.version !== this.header.version || header.epoch !== this.header.epoch;
      if (this.isHeld || hasSwitched) this.#postponeArrivals(heardAt);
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

  /** Advances or rewinds the queue, so that it continues with the call after `number`. */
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
