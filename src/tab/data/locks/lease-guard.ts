import { dateLeadOf, PARTED_MS, type DeviceClock } from '../../../shared/base/clock.ts';
import type { LeaseTerm } from '../../../node/session/lease.ts';

/** The page gives up this much earlier than its node, because timers of a hidden page fire up to a second late. */
const MARGIN_MS = 1000;
/** Timers may stop while the device sleeps, so only polling notices the sleep soon. */
const POLL_MS = 200;
/** A lease term that seems older than this was delivered late, or the page's date is ahead of the worker's. */
const LATE_MS = 1000;
/** A lock's callback starts only if at least this much of the lease term remains. */
const FRESH_MS = 2500;

/**
 * The page's own view of the lease. It runs out without help from the worker, which may hang or be gone
 * (docs/decisions/leases.md).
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
   * The date at which the wall clock and the monotonic clock diverged. Lease terms may predate that, so they are
   * ignored until the worker answers the date request, which resets this to null.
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
   * Ends the lease term if the wall clock and the monotonic clock have diverged. A date that was set back may hide a
   * sleep of any length (docs/decisions/leases.md).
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

  /** Accepts a new lease term. Its end date reveals how long the message was in flight. */
  extend({ leftMs, endsAt }: LeaseTerm): void {
    this.compareClocks();
    if (this.#partedOn !== null) {
      // Ask again, because the node that received the request may have stopped.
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
   * Computes a lower bound on how far the page's date is ahead of the worker's. The worker read its date between
   * `askedOn` and now. Using the earlier of those ensures that a sleep or a slow message is not mistaken for an offset.
   */
  compareDates(askedOn: number, workerDate: number): void {
    if (askedOn === this.#partedOn) this.#partedOn = null;
    this.#aheadMs = Math.max(0, Math.min(askedOn, this.clock.deviceNow()) - workerDate);
  }

  /**
   * Calls `lose` when the lease runs out, and at the latest when the holder reads `signal`. The first read also
   * calls `onPolled`. Returns a function that stops the guard.
   */
  guard(signal: AbortSignal, lose: () => void, onPolled?: () => void): () => void {
    let isGuarding = true;
    let isPolled = false;
    const isAborted = (): boolean => {
      if (isGuarding && !this.isValid) lose();
      if (isGuarding && !isPolled) onPolled?.();
      isPolled = true;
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
