import type { Clock } from '../../shared/base/clock.ts';
import {
  afterTimeout,
  deadlineOf,
  dueAt,
  timeoutUntil,
  type Deadline,
  type Timeout,
} from '../../shared/base/deadline.ts';
import type { Failure } from '../../shared/base/results.ts';

export interface QueuedCall {
  /** The call's timeout. With `Infinity`, the call stays queued until it starts or is cancelled. */
  readonly timeout: Timeout;
  /** Tries to start the call with its remaining timeout. Returns false if it cannot start yet. */
  start(left: Timeout): boolean;
  /** Called if the call ends without having started. */
  fail?(failure: Failure): void;
}

const OVERLOADED: Failure = {
  outcome: 'failed',
  code: 'overloaded',
  reason: 'Too many calls are pending in this tab.',
};

/**
 * Starts calls in first-in, first-out order. A call that cannot start yet blocks all later calls, which can time out
 * while they are queued.
 */
export class CallQueue {
  readonly #waiting = new Map<
    QueuedCall,
    { readonly deadline: Deadline; readonly cancelTimer: (() => void) | null }
  >();
  #isStarting = false;

  /**
   * Once `maxWaiting` calls are queued, new calls fail as `overloaded`. Calls without a timeout are exempt, because
   * they either release a resource or have no way to report that error.
   */
  constructor(
    private readonly clock: Clock,
    private readonly maxWaiting: number,
    private readonly timedOut: Failure,
  ) {}

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  add(call: QueuedCall): void {
    const { clock } = this;
    const { timeout } = call;
    if (this.#waiting.size === 0 && call.start(timeout)) return;
    if (timeout !== Infinity && this.#waiting.size >= this.maxWaiting) {
      call.fail?.(OVERLOADED);
      return;
    }
    const cancelTimer =
      timeout === Infinity ? null : afterTimeout(clock, timeout, () => this.cancel(call, this.timedOut));
    this.#waiting.set(call, { deadline: deadlineOf(timeout, clock.now()), cancelTimer });
  }

  /** Removes a call from the queue, and fails it if `failure` is given. Returns false if the call was not queued. */
  cancel(call: QueuedCall, failure?: Failure): boolean {
    if (!this.#remove(call)) return false;
    if (failure !== undefined) call.fail?.(failure);
    this.resume();
    return true;
  }

  /** Starts the queued calls in order, until one has to wait. */
  resume(): void {
    if (this.#isStarting) return;
    this.#isStarting = true;
    try {
      for (const [call, { deadline }] of this.#waiting) {
        const now = this.clock.now();
        if (dueAt(deadline) <= now) call.fail?.(this.timedOut);
        else if (!call.start(timeoutUntil(deadline, now))) return;
        this.#remove(call);
      }
    } finally {
      this.#isStarting = false;
    }
  }

  /** Ends the calls that have a timeout. The others keep waiting. */
  expire(failure: Failure): void {
    for (const call of this.#waiting.keys()) if (call.timeout !== Infinity) this.cancel(call, failure);
  }

  #remove(call: QueuedCall): boolean {
    this.#waiting.get(call)?.cancelTimer?.();
    return this.#waiting.delete(call);
  }
}
