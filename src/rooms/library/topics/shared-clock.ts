import type { DeviceClock } from '../../../shared/base/clock.ts';
import type { PeerTopics } from '../../../tab/supervisor/topics.ts';

export const CLOCK_TOPIC = 'clock';

/**
 * If the wall clock and the monotonic clock diverge by more than this, the device has slept or its date was changed.
 */
const JUMP_MS = 250;
/** The intervals between time requests, while the tab is unsure of the time and once it is sure. */
const UNSURE_MS = 1000;
const SURE_MS = 20_000;
/**
 * A time derived from the device's date counts as a guess until another tab supplies the time, or until the page has
 * had a quorum for this long.
 */
const GUESS_MS = 20_000;
/** The interval between broadcast requests while the time is a guess and there is no leader to ask. */
const GUESS_ASK_MS = GUESS_MS / 4;
/**
 * How long to remember that the wall clock was set back. If the change is not undone within this time, the new date is
 * assumed to be correct.
 */
const SET_BACK_MS = 24 * 3_600_000;
/**
 * A forward jump of the wall clock is treated as undoing an earlier backward jump if it covers at least this fraction
 * of that jump. The fraction is below 1 because a user may correct the date in several steps.
 */
const UNDOING_SHARE = 0.5;
/**
 * The smallest backward jump of the wall clock that is stored for later pages. With a smaller one, a later page could
 * mistake the time that has passed normally since `seenDate` for a forward jump that undoes it.
 */
const MIN_STORED_MS = 3 * SURE_MS;

/** Records that the device's wall clock was set back. */
export interface StepBack {
  readonly byMs: number;
  /** `toDate` is the wall-clock time just after the step. `seenDate` is the latest wall-clock time recorded since. */
  readonly toDate: number;
  readonly seenDate: number;
}

/**
 * A time request or response. A request contains the requester's monotonic time (`askedAt`) and wall-clock time
 * (`askedOn`). The response echoes both, and adds the responder's shared time. A response to a member also has `isGuess`.
 */
type Message = readonly [askedAt: number, askedOn: number, time?: number, isGuess?: boolean];

export interface TimeQuestion {
  readonly askedAt: number;
  readonly askedOn: number;
}

export function timeResponseOf({ askedAt, askedOn }: TimeQuestion, time: number): Message {
  return [askedAt, askedOn, time];
}

interface SharedClockDeps {
  readonly clock: DeviceClock;
  readonly topics: PeerTopics;
  /** The page to synchronize with. Null if that is this page, or if it is unknown. */
  reference(): string | null;
  hasQuorum(): boolean;
  /** Stores the shared time's offset from the wall clock, and any backward clock change that may still be undone. */
  store(aheadMs: number, stepBack: StepBack | null): void;
}

/**
 * The cluster's shared time (docs/decisions/time.md). It starts at the wall-clock time of the room's creator, and
 * each tab then synchronizes with the leader's page by Cristian's algorithm.
 *
 * A tab that has just started or woken can only guess the time from its wall clock. A tab that has tracked the time
 * continuously ignores such guesses, even from the leader.
 */
export class SharedClock {
  /** The shared time minus the monotonic time. Null: it is not known yet. */
  #offsetMs: number | null = null;
  /** The device's date minus the monotonic time. */
  #dateMs: number;
  /**
   * A forward jump of the wall clock that has not been applied yet. Unless another tab supplies the time by `until`,
   * the device is assumed to have slept, and the shared time advances by `byMs`.
   */
  #jump: { readonly byMs: number; readonly until: number } | null = null;
  #stepBack: StepBack | null = null;
  #guessUntil = 0;
  /** The longest round trip that counts as normal. A slower response only gives bounds on the time, not an estimate. */
  #usualMs = Infinity;
  /** How long the last two responses took. */
  #tookMs: readonly number[] = [];
  #shown = 0;
  #shownAt = 0;
  #cancel = (): void => undefined;

  constructor(private readonly deps: SharedClockDeps) {
    this.#dateMs = deps.clock.deviceNow() - this.#monotonic();
    deps.topics.on(CLOCK_TOPIC, (message: Message, page) => this.#onMessage(message, page));
  }

  get isSet(): boolean {
    return this.#offsetMs !== null;
  }

  /** True if the time is known and no clock jump is unresolved. Only then does this tab answer time requests. */
  get isSure(): boolean {
    return this.estimate() !== 0 && this.#jump === null;
  }

  /**
   * True if the time was derived from the device's wall clock, which may have changed since the last synchronization.
   */
  get isGuess(): boolean {
    return this.deps.clock.now() < this.#guessUntil;
  }

  /** The round trip to the time source: the lower of the last two samples. Null before the first response. */
  get roundTripMs(): number | null {
    return this.#tookMs.length === 0 ? null : Math.min(...this.#tookMs);
  }

  /**
   * Sets a provisional time from the device's wall clock, using the offset and backward step stored by an earlier page.
   */
  set(aheadMs: number, stepBack: StepBack | null = null): void {
    const date = this.deps.clock.deviceNow();
    this.#stepBack = stepBack;
    this.#guessUntil = this.deps.clock.now() + GUESS_MS;
    const undoneMs = this.#undoStepBack(date - (stepBack?.seenDate ?? date));
    this.#setOffset(date + aheadMs - undoneMs - this.#monotonic());
    // Even a tab without peers needs this timer, to detect changes of the device's date.
    this.#askIn(GUESS_ASK_MS);
  }

  /** Starts a new cluster's time at the creator's date. */
  bootstrap(): void {
    this.set(0);
    this.#guessUntil = 0;
  }

  /**
   * Returns the shared time, which never runs backwards. After a correction has moved `estimate()` back, the returned
   * time advances at half speed until the estimate catches up.
   */
  now(): number {
    const at = this.#monotonic();
    if (!this.isSet) return 0;
    this.#shown = Math.max(this.estimate(), this.#shown + (at - this.#shownAt) / 2);
    this.#shownAt = at;
    return Math.floor(this.#shown);
  }

  /** Returns an estimate of the shared time, or 0 if it is unknown. Unlike `now()`, the result can move backwards. */
  estimate(): number {
    if (this.#offsetMs === null) return 0;
    const at = this.#monotonic();
    const byMs = this.deps.clock.deviceNow() - at - this.#dateMs;
    if (Math.abs(byMs) > JUMP_MS) this.#onJump(at, byMs, this.#offsetMs);
    if (this.#jump !== null && this.deps.clock.now() >= this.#jump.until)
      this.#setOffset(this.#offsetMs + this.#jump.byMs);
    return at + this.#offsetMs;
  }

  /**
   * Returns `estimate()` plus any unresolved forward jump of the wall clock. Use it for expiry checks, so that a
   * deadline that passed while the device slept is noticed immediately.
   */
  latest(): number {
    return this.estimate() + (this.#jump?.byMs ?? 0);
  }

  /**
   * Requests the time from the leader's page. Broadcasts instead if the time is unknown, or if it is a guess and there
   * is no leader to ask.
   */
  ask(): void {
    const { topics, clock } = this.deps;
    const message = [this.#monotonic(), clock.deviceNow()];
    const reference = this.deps.reference();
    const isUnsure = !this.isSet || this.#jump !== null;
    const { isGuess } = this;
    if (isGuess && !this.deps.hasQuorum()) this.#guessUntil = clock.now() + GUESS_MS;
    if (isUnsure || (isGuess && reference === null)) topics.broadcast(CLOCK_TOPIC, message);
    else if (reference !== null) topics.send(reference, CLOCK_TOPIC, message);
    if (isUnsure || reference !== null) this.#askIn(UNSURE_MS);
    else this.#askIn(isGuess ? GUESS_ASK_MS : SURE_MS);
  }

  close(): void {
    this.#cancel();
    this.#askIn = () => undefined;
  }

  #askIn = (delayMs: number): void => {
    this.#cancel();
    this.#cancel = this.deps.clock.after(delayMs, () => {
      this.estimate();
      this.#ageStepBack();
      this.ask();
    });
  };

  #onJump(at: number, byMs: number, offsetMs: number): void {
    const waitMs = this.deps.topics.peers.length === 0 ? 0 : UNSURE_MS;
    const totalMs = byMs + (this.#jump?.byMs ?? 0);
    this.#dateMs += byMs;
    // Treat the time as a guess after any jump, because the device may have slept even if the date moved backwards.
    this.#guessUntil = this.deps.clock.now() + GUESS_MS;
    const date = at + this.#dateMs;
    if (totalMs < 0)
      this.#stepBack = { byMs: (this.#stepBack?.byMs ?? 0) - totalMs, toDate: date, seenDate: date };
    const sleptMs = totalMs - this.#undoStepBack(totalMs);
    // Keep the existing deadline after a backward jump. If a test freezes the date, the wall clock appears to jump back
    // repeatedly, which would otherwise extend the wait forever.
    const until = byMs < 0 && this.#jump !== null ? this.#jump.until : this.deps.clock.now() + waitMs;
    if (sleptMs <= 0) this.#setOffset(offsetMs);
    else this.#jump = { byMs: sleptMs, until };
    this.ask();
  }

  #ageStepBack(): void {
    if (this.#stepBack === null || this.#jump !== null) return;
    const seenDate = this.deps.clock.deviceNow();
    this.#stepBack = seenDate - this.#stepBack.toDate > SET_BACK_MS ? null : { ...this.#stepBack, seenDate };
    this.#setOffset(this.#offsetMs ?? 0);
  }

  /** Returns the part of a forward step that undoes an earlier backward step, and so does not count as sleep. */
  #undoStepBack(forwardMs: number): number {
    const back = this.#stepBack;
    if (back === null || forwardMs < UNDOING_SHARE * back.byMs) return 0;
    const date = this.deps.clock.deviceNow();
    const leftMs = back.byMs - forwardMs;
    this.#stepBack = leftMs > 0 ? { byMs: leftMs, toDate: date, seenDate: date } : null;
    return Math.min(forwardMs, back.byMs);
  }

  #onMessage([askedAt, askedOn, time, isGuess = false]: Message, page: string): void {
    const { topics, clock } = this.deps;
    const own = this.estimate();
    const { isSure } = this;
    if (time === undefined) {
      if (isSure) topics.send(page, CLOCK_TOPIC, [askedAt, askedOn, own, this.isGuess]);
      return;
    }
    const at = this.#monotonic();
    const tookMs = at - askedAt;
    // If the wall clock and the monotonic clock disagree on the elapsed time, the device may have slept since the
    // request, so the response is ignored.
    const isCurrent = Math.abs(clock.deviceNow() - askedOn - tookMs) <= JUMP_MS;
    const isReference = page === this.deps.reference();
    const needsTime = !isSure || this.isGuess;
    const counts = isGuess ? (isReference && needsTime) || !this.isSet : isReference || needsTime;
    if (!isCurrent || !(time > 0) || !counts) return;
    if (!isGuess) this.#guessUntil = 0;
    else if (!this.isSet) this.#guessUntil = clock.now() + GUESS_MS;
    this.#tookMs = [...this.#tookMs.slice(-1), tookMs];
    const isUsual = !isSure || (isReference && tookMs <= this.#usualMs);
    const next = isUsual ? time + tookMs / 2 : Math.min(Math.max(own, time), time + tookMs);
    this.#usualMs = Math.min(this.#usualMs, tookMs) * 1.2 + 1;
    this.#setOffset(next - at);
    if (isUsual && Math.abs(next - own) <= tookMs / 4 + 1) this.#askIn(SURE_MS);
  }

  #setOffset(offsetMs: number): void {
    const at = this.#monotonic();
    this.#offsetMs = offsetMs;
    this.#dateMs = this.deps.clock.deviceNow() - at;
    this.#jump = null;
    const isLarge = (this.#stepBack?.byMs ?? 0) >= MIN_STORED_MS;
    this.deps.store(offsetMs - this.#dateMs, isLarge ? this.#stepBack : null);
  }

  #monotonic(): number {
    const { clock } = this.deps;
    return clock.exactNow?.() ?? clock.now();
  }
}
