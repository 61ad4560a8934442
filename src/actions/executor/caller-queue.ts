import { decodeCall, type CallRequest, type Invocation, type RequestHeader } from '../../cluster/addon.ts';
import { MAX_PENDING_CALLS } from '../common/context.ts';

export interface ArrivedCall {
  readonly number: number;
  readonly invocation: Invocation;
  /** The cluster's time at which it first arrived. */
  readonly arrivedAt: number;
}

/** The calls of one opening, as the executor has them. Requests may come late, twice, or not at all. */
export class CallerQueue {
  /** From the newest request. `first` never falls, so a late request cannot bring back a call that has ended. */
  header: RequestHeader;
  /** The page that has sent that request. For a guest, it is its member's. */
  page: string;
  /** When that request came, by the monotonic clock. */
  heardAt = 0;
  readonly #calls = new Map<number, ArrivedCall>();
  /** The calls up to this number are in a batch, or were executed. Only the receipt is certain, and each batch reads it. */
  #takenUpTo = 0;

  constructor(header: RequestHeader, page: string) {
    this.header = header;
    this.page = page;
  }

  /** Null: the next call has not arrived. Calls run in the order of their numbers, so later ones wait for it. */
  get next(): ArrivedCall | null {
    return this.#calls.get(Math.max(this.#takenUpTo + 1, this.header.first)) ?? null;
  }

  add(
    request: CallRequest,
    page: string,
    times: { readonly heardAt: number; readonly arrivedAt: number },
  ): void {
    const { calls, ...header } = request;
    if (header.first >= this.header.first) {
      this.header = header;
      this.page = page;
      this.heardAt = times.heardAt;
    }
    const { first } = this.header;
    for (const number of this.#calls.keys()) if (number < first) this.#calls.delete(number);
    for (const { number, action, args } of calls.map(decodeCall)) {
      if (number >= first + MAX_PENDING_CALLS || this.#calls.has(number)) continue;
      this.#calls.set(number, { number, invocation: { action, args }, arrivedAt: times.arrivedAt });
    }
  }

  /** The next call is the one after this number. */
  continueAfter(number: number): void {
    this.#takenUpTo = number;
  }

  /** Batches have been lost, so any call may have to run again. */
  rewind(): void {
    this.#takenUpTo = 0;
  }
}
