import { dateLeadOf, PARTED_MS, type DeviceClock } from '../../../base/clock.ts';
import type { LeaseTerm } from '../../../runtime/session/lease.ts';

/** The page gives up this much earlier than its node, because timers of a hidden page fire up to a second late. */
const MARGIN_MS = 1000;
/** Timers may stop while the device sleeps, so only polling notices the sleep soon. */
const POLL_MS = 200;
/** A term that seems older than this has waited for the page, or the page's date is ahead of the worker's. */
const LATE_MS = 1000;
/** A new holder starts only with this much of a term left. */
const FRESH_MS = 2500;

/**
 * The page's own view of the lease. It runs out without help from the worker, which may hang or be gone
 * (docs/decisions/leases.md).
 */
export class LeaseGuard {
  #endsAt = -Infinity;
  /** By the worker's date. */
  #endsOnDate = -Infinity;
  /** The page's date is at least this far ahead of the worker's. It is 0 unless a test fakes the page's clock. */
  #aheadMs = 0;
  /** `dateLeadOf` the page's clock, when the guard last looked. */
  #leadMs: number;
  /** The date when the clocks have parted. Terms may be from before that, until the worker responds to it. Null: it has. */
  #partedOn: number | null = null;

  /** `askForDate` asks the worker, whose response goes to `compareDates`. */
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

  /** After an outage, the first term may be nearly over when it arrives. A lock that starts with it would be lost again. */
  get isFresh(): boolean {
    return this.isValid && this.#endsAt - this.clock.now() >= FRESH_MS;
  }

  /** Ends the term if the clocks have parted. A date that was set back may hide a sleep of any length (docs/decisions/leases.md). */
  compareClocks(): void {
    const { clock } = this;
    const formerLeadMs = this.#leadMs;
    this.#leadMs = dateLeadOf(clock);
    if (Math.abs(this.#leadMs - formerLeadMs) <= PARTED_MS || clock.isFaked?.() === true) return;
    this.#endsAt = -Infinity;
    this.#partedOn = clock.deviceNow();
    this.askForDate(this.#partedOn);
  }

  /** The date shows how long the message was in flight. */
  extend({ leftMs, endsAt }: LeaseTerm): void {
    this.compareClocks();
    if (this.#partedOn !== null) {
      // The question may have gone to a node that has ended.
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
   * The worker has read its date between the page's question and now. If both have one clock, the earlier of the page's
   * two dates is not after the worker's. So neither a sleep nor a slow message counts as a difference.
   */
  compareDates(askedOn: number, workerDate: number): void {
    if (askedOn === this.#partedOn) this.#partedOn = null;
    this.#aheadMs = Math.max(0, Math.min(askedOn, this.clock.deviceNow()) - workerDate);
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
