import { dueAt, type Deadline } from '../../shared/base/deadline.ts';
import type { RequestId } from '../../core/common/ids.ts';
import { IntegerMap } from '../../core/common/integer-map.ts';

/** Called when a request seems lost. The request stays pending until its deadline, unless `cancel` is called. */
export type OnLost = (cancel: () => void) => void;

interface Pending<R> {
  readonly onLost: OnLost | undefined;
  readonly onResult: (result: R) => void;
  readonly deadline: Deadline;
}

/** Tracks pending requests and their deadlines, and ensures that each request gets exactly one result. */
export class PendingRequests<R> {
  readonly #pending = new IntegerMap<Pending<R>>();
  #next: RequestId;
  /** A lower bound on all deadlines. It saves `due` from scanning thousands of requests on every tick. */
  #earliest = Number.POSITIVE_INFINITY;

  /**
   * Request ids count up from `first`. Pass a random value, so that a late response from before a restart cannot match
   * a new request.
   */
  constructor(first: RequestId) {
    this.#next = first;
  }

  get size(): number {
    return this.#pending.size;
  }

  add(deadline: Deadline, onResult: (result: R) => void, onLost?: OnLost): RequestId {
    const request = this.#next;
    this.#next += 1;
    this.#pending.set(request, { onResult, onLost, deadline });
    this.#earliest = Math.min(this.#earliest, dueAt(deadline));
    return request;
  }

  /** The requests whose deadline has passed. They stay until they get a result. */
  due(now: number): RequestId[] {
    if (now < this.#earliest) return [];
    this.#earliest = Number.POSITIVE_INFINITY;
    const due = this.#pending.where(({ deadline }) => {
      this.#earliest = Math.min(this.#earliest, dueAt(deadline));
      return dueAt(deadline) <= now;
    });
    return due.map(([request]) => request);
  }

  answer(request: RequestId, result: R): void {
    const pending = this.#pending.get(request);
    this.#pending.delete(request);
    pending?.onResult(result);
  }

  onLost(request: RequestId, cancel: () => void): void {
    this.#pending.get(request)?.onLost?.(cancel);
  }

  respondToAll(result: R): void {
    for (const [request] of this.#pending) this.answer(request, result);
  }
}
