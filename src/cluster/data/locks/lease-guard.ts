import type { DeviceClock } from '../../../base/clock.ts';
import type { LeaseTerm } from '../../../runtime/session/lease.ts';

/** The page gives up this much earlier than its node, because timers of a hidden page fire up to a second late. */
const MARGIN_MS = 1000;
/** Timers may stop while the device sleeps, so only polling notices the sleep soon. */
const POLL_MS = 200;

/**
 * The page's own view of the lease. It runs out without help from the worker, which may hang or be gone
 * (docs/decisions/0048).
 */
export class LeaseGuard {
  #endsAt = -Infinity;
  #endsOnDate = -Infinity;

  constructor(private readonly clock: DeviceClock) {}

  get isValid(): boolean {
    return this.clock.now() < this.#endsAt && this.clock.deviceNow() < this.#endsOnDate;
  }

  /** The date shows how long the message was in flight. The monotonic clock stays correct if the date is set back. */
  extend({ leftMs, endsAt }: LeaseTerm): void {
    this.#endsAt = this.clock.now() + leftMs - MARGIN_MS;
    this.#endsOnDate = endsAt - MARGIN_MS;
  }

  /**
   * Calls `lose` when the lease runs out, and at the latest when the holder reads `signal`. Returns a function that
   * stops the guard.
   */
  guard(signal: AbortSignal, lose: () => void): () => void {
    let isGuarding = true;
    const isAborted = (): boolean => {
      if (isGuarding && !this.isValid) lose();
      return Reflect.get(AbortSignal.prototype, 'aborted', signal);
    };
    const throwIfAborted = (): void => {
      if (isAborted()) throw signal.reason;
    };
    // After a sleep, the holder's task can run before any timer of the library.
    Object.defineProperties(signal, {
      aborted: { get: isAborted },
      throwIfAborted: { value: throwIfAborted },
    });
    // A page that was blocked may have renewals in its message queue. So the lease must be invalid twice in a row.
    const poll = (wasValid: boolean): (() => void) =>
      this.clock.after(POLL_MS, () => {
        const { isValid } = this;
        if (isValid || wasValid) cancel = poll(isValid);
        else lose();
      });
    let cancel = poll(true);
    return () => {
      isGuarding = false;
      cancel();
    };
  }
}
