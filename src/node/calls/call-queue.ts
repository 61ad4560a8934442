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
  /** Infinity: the call waits until it starts or is cancelled. */
  readonly timeout: Timeout;
  /** Starts the call with the time that it has left. False: it cannot start yet. */
  start(left: Timeout): boolean;
  /** Called if the call ends without having started. */
  fail?(failure: Failure): void;
}

const OVERLOADED: Failure = {
  outcome: 'failed',
  code: 'overloaded',
  reason: 'Too many calls are pending in this tab.',
};

/** Starts calls in their order. A call that has to wait holds back all later ones, at most until their own deadlines. */
export class CallQueue {
  readonly #waiting = new Map<
    QueuedCall,
    { readonly deadline: Deadline; readonly cancelTimer: (() => void) | null }
  >();
  #isStarting = false;

  /** `maxWaiting` limits only calls with a timeout. The others release something, or have no error to end with. */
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

  /** Removes a call that still waits. Returns whether it did. */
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
