import type { Clock } from '../../shared/base/clock.ts';

export interface TickerDeps {
  /** How many upcoming ticks would trigger nothing, so that they can be deferred and delivered in one batch. */
  uneventful(): number;
  /** Delivers `count` ticks. The receiver must call `scheduleWake` after it has handled them. */
  onTicks(count: number): void;
  /**
   * Called when the timer is `gapMs` late, which means that the tab was suspended. One tick is delivered afterwards.
   */
  onGap(gapMs: number): void;
}

/** The longest timer delay, in ticks. With longer delays, the ticker would be slow to notice a suspended tab. */
const MAX_SLEEP_TICKS = 5;
/** If a timer is more than this many ticks late, the tab is assumed to have been suspended. */
const LATE_TICKS = 9;
/** The tolerance for timers that fire slightly early. */
const EARLY_MS = 0.5;

/**
 * Delivers ticks to a core. Ticks that would trigger nothing are deferred, and delivered in one batch with the next
 * eventful tick or before the next input. Ticks missed while the tab was suspended are dropped, because they would
 * cause a burst of elections.
 */
export class Ticker {
  #isRunning = false;
  /** The time of the newest tick that was delivered. */
  #toldAt = 0;
  /** How many of the next ticks may be delivered late. */
  #uneventful = 0;
  /** When the timer should fire. Infinity: no timer is set. */
  #wakesAt = Number.POSITIVE_INFINITY;
  #cancel: () => void = () => undefined;

  constructor(
    private readonly clock: Clock,
    private readonly tickMs: number,
    private readonly deps: TickerDeps,
  ) {}

  /** Starts counting time from now. */
  start(): void {
    this.stop();
    this.#isRunning = true;
    this.#toldAt = this.clock.now();
    this.#wakeAt(this.#toldAt + this.tickMs);
  }

  stop(): void {
    this.#isRunning = false;
    this.#uneventful = 0;
    this.#cancel();
    this.#wakesAt = Number.POSITIVE_INFINITY;
  }

  /** The ticks that have passed and will be delivered with the next input. */
  get deferred(): number {
    return Math.max(0, Math.min(this.#passed(), this.#uneventful));
  }

  /** Delivers the ticks that have passed. Call it before each input. */
  catchUp(): void {
    if (!this.#isRunning || this.#tellGap()) return;
    this.#forgetMissed();
    const count = this.deferred;
    if (count === 0) return;
    this.#uneventful -= count;
    this.#toldAt += count * this.tickMs;
    this.deps.onTicks(count);
  }

  /** Sets the timer for the next tick that cannot be deferred. Call it after each turn, which may change that tick. */
  scheduleWake(): void {
    if (!this.#isRunning) return;
    this.#uneventful = this.deps.uneventful();
    const longest = this.clock.now() + MAX_SLEEP_TICKS * this.tickMs;
    const wakesAt = Math.min(this.#toldAt + (this.#uneventful + 1) * this.tickMs, longest);
    // Keep a timer that fires earlier than needed. It reschedules itself, which is cheaper than replacing it every
    // turn.
    if (wakesAt >= this.#wakesAt) return;
    this.#cancel();
    this.#wakeAt(wakesAt);
  }

  #wakeAt(time: number): void {
    this.#wakesAt = time;
    // Round up, because the browser cuts off fractions and the timer would fire early.
    const delayMs = Math.ceil(Math.max(0, time - this.clock.now()));
    this.#cancel = this.clock.after(delayMs, () => this.#onTimer());
  }

  #onTimer(): void {
    if (this.#tellGap()) return;
    this.#forgetMissed();
    this.#wakesAt = Number.POSITIVE_INFINITY;
    const due = this.#uneventful + 1;
    if (this.#passed() < due) {
      this.scheduleWake();
      return;
    }
    this.#uneventful = 0;
    this.#toldAt += due * this.tickMs;
    this.deps.onTicks(due);
  }

  /** Drops the ticks that elapsed while the timer was overdue, because the node was not running then. */
  #forgetMissed(): void {
    const missed = Math.floor((this.clock.now() - this.#wakesAt) / this.tickMs);
    if (missed <= 0) return;
    this.#toldAt += missed * this.tickMs;
    this.#wakesAt += missed * this.tickMs;
  }

  #tellGap(): boolean {
    const now = this.clock.now();
    const lateMs = now - this.#wakesAt;
    if (lateMs <= LATE_TICKS * this.tickMs) return false;
    this.start();
    this.deps.onGap(lateMs);
    this.deps.onTicks(1);
    return true;
  }

  #passed(): number {
    return Math.floor((this.clock.now() - this.#toldAt + EARLY_MS) / this.tickMs);
  }
}
