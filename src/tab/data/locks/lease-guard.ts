import { dateLeadOf, PARTED_MS, type DeviceClock } from '../../../shared/base/clock.ts';
import type { LeaseTerm } from '../../../node/session/lease.ts';

/**
 * The page treats the lease as expired this much earlier than its node does, because a hidden page's timers can fire up
 * to a second late.
 */
const MARGIN_MS = 1000;
/** How often the lease is checked. A single expiry timer could fire too late, because timers may pause during sleep. */
const POLL_MS = 200;
/**
 * If a lease renewal appears older than this on arrival, the page asks for the worker's date. The response shows
 * whether the renewal was really delayed or the page's date is ahead of the worker's.
 */
const LATE_MS = 1000;
/** A lock's callback starts only if at least this much of the lease term remains. */
const FRESH_MS = 2500;

/**
 * Tracks the lease's expiry in the page, so that locks expire even if the worker hangs or has ended
 * (docs/decisions/time.md). The worker reports each renewal as a *lease term*: how long the lease is sure to last.
 */
export class LeaseGuard {
  #endsAt = -Infinity;
  /** The end of the lease term, on the worker's wall clock. */
  #endsOnDate = -Infinity;
  /** The page's date is at least this far ahead of the worker's. It is 0 unless a test fakes the page's clock. */
  #aheadMs = 0;
  /** The offset between the wall clock and the monotonic clock at the last check. */
  #leadMs: number;
  /**
   * The date at which the page noticed a jump between its wall clock and its monotonic clock, or null. While it is set,
   * lease renewals are ignored, because they may have been sent before the jump. `compareDates` clears it when the
   * worker responds.
   */
  #partedOn: number | null = null;

  /** `askForDate` requests the worker's date. Pass the response to `compareDates`. */
  constructor(
    private readonly clock: DeviceClock,
    private readonly askForDate: (askedOn: number) => void,
  ) {
    this.#leadMs = dateLeadOf(clock);
  }

  get isValid(): boolean {
    this.compareClocks();
    return this.clock.now() < this.#endsAt && this.clock.deviceNow() - this.#aheadMs < this.#endsOnDate;
  }

  /**
   * Whether enough of the lease remains to grant a lock. After an outage, the first lease term may arrive almost
   * expired.
   */
  get isFresh(): boolean {
    return this.isValid && this.#endsAt - this.clock.now() >= FRESH_MS;
  }

  /**
   * Treats the lease as expired if the wall clock has jumped relative to the monotonic clock. Backward jumps count too,
   * because setting the date back can hide a device sleep of any length (docs/decisions/time.md).
   */
  compareClocks(): void {
    const { clock } = this;
    const formerLeadMs = this.#leadMs;
    this.#leadMs = dateLeadOf(clock);
    if (Math.abs(this.#leadMs - formerLeadMs) <= PARTED_MS || clock.isFaked?.() === true) return;
    this.#endsAt = -Infinity;
    this.#partedOn = clock.deviceNow();
    this.askForDate(this.#partedOn);
  }

  /** Applies a lease renewal from the worker. If the renewal appears delayed, also asks for the worker's date. */
  extend({ leftMs, endsAt }: LeaseTerm): void {
    this.compareClocks();
    if (this.#partedOn !== null) {
      // Ignore the renewal and repeat the date request, because the node that received the last one may have stopped.
      this.askForDate(this.#partedOn);
      return;
    }
    this.#endsAt = this.clock.now() + leftMs - MARGIN_MS;
    this.#endsOnDate = endsAt - MARGIN_MS;
    const date = this.clock.deviceNow();
    const seemingAgeMs = Math.max(0, date - (endsAt - leftMs));
    this.#aheadMs = Math.min(this.#aheadMs, seemingAgeMs);
    if (seemingAgeMs - this.#aheadMs > LATE_MS) this.askForDate(date);
  }

  /**
   * Handles the worker's response to `askForDate`, and computes a lower bound on how far the page's date is ahead. The
   * worker read `workerDate` between `askedOn` and now. Comparing it with the earlier of these two page dates ensures
   * that a sleep or a slow message is not mistaken for a clock offset.
   */
  compareDates(askedOn: number, workerDate: number): void {
    if (askedOn === this.#partedOn) this.#partedOn = null;
    this.#aheadMs = Math.max(0, Math.min(askedOn, this.clock.deviceNow()) - workerDate);
  }

  /**
   * Calls `lose` when the lease expires. Expiry is checked periodically, and whenever the lock's holder reads `signal`.
   * Returns a function that stops the checks.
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
    // Check the lease whenever the signal is read, because after a sleep the holder may run before any library timer.
    Object.defineProperties(signal, {
      aborted: { get: isAborted },
      throwIfAborted: { value: throwIfAborted },
    });
    // Give up the lock only after two failed checks in a row, because a page that was blocked may still have renewals
    // waiting in its message queue.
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
