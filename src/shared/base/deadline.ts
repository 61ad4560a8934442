import type { Clock } from './clock.ts';

/** How long a deadline stays accurate after it has passed. Its users may add a shorter grace period to it. */
const OVERDUE_MS = 10_000;

/** At the time `at`, the timeouts that had started at or after `since` were restarted. */
interface Extension {
  readonly since: number;
  readonly at: number;
}

/**
 * Extends default timeouts while their calls wait for a bulk transfer. The page and worker each have one.
 *
 * A tab's calls keep their order, so a transfer delays the oldest call that waits for it, and possibly all later calls.
 * An earlier call is waiting for something else, such as the app's callback, and times out as usual.
 */
export class TransferProgress {
  #advancedAt = -Infinity;
  /** The extensions that can still affect a deadline, in ascending order of both fields. */
  #extensions: Extension[] = [];
  #longestIdleMs = 0;
  readonly #waits = new Set<{ readonly since: number }>();
  #newest: SlidingDeadline | null = null;

  constructor(private readonly clock: Pick<Clock, 'now'>) {}

  /** When a transfer last made progress. */
  get advancedAt(): number {
    return this.#advancedAt;
  }

  /**
   * Records a transfer's progress. `since` is the start time of the oldest call that waits for it, apart from those
   * registered with `beginWait`.
   */
  onAdvanced(since = Infinity): void {
    this.#advancedAt = this.clock.now();
    this.extend([...this.#waits].reduce((oldest, wait) => Math.min(oldest, wait.since), since));
  }

  /** Restarts the timeouts that started at or after `since`. */
  extend(since: number): void {
    const at = this.clock.now();
    if (since > at) return;
    this.#extensions = this.#extensions.filter(
      (earlier) => earlier.since < since && earlier.at + this.#longestIdleMs + OVERDUE_MS > at,
    );
    this.#extensions.push({ since, at });
  }

  /** Registers a call as waiting for this tab's transfers, until the returned function is called. */
  beginWait(timeout: Timeout): () => void {
    const wait = { since: startOf(timeout, this.clock.now()) };
    this.#waits.add(wait);
    return () => void this.#waits.delete(wait);
  }

  get hasExtensions(): boolean {
    return this.#extensions.length > 0;
  }

  /** When the timeouts that started at `startedAt` were last restarted. */
  extendedAt(startedAt: number): number {
    return this.#extensions.findLast(({ since }) => since <= startedAt)?.at ?? -Infinity;
  }

  /** Starts a timeout that expires after `leftMs`, or `idleMs` after its last extension, whichever is later. */
  timeout(idleMs: number, leftMs = idleMs): SlidingDeadline {
    const now = this.clock.now();
    const earliestAt = now + leftMs;
    this.#longestIdleMs = Math.max(this.#longestIdleMs, idleMs);
    // Reuse the deadline for calls in the same task, because writes are batched only if they share this object.
    if (this.#newest?.earliestAt !== earliestAt || this.#newest.idleMs !== idleMs)
      this.#newest = new SlidingDeadline(this, now, idleMs, earliestAt);
    return this.#newest;
  }
}

/** A default timeout's deadline. Transfer progress extends it, so that calls do not time out on a slow network. */
export class SlidingDeadline {
  constructor(
    private readonly progress: TransferProgress,
    readonly startedAt: number,
    readonly idleMs: number,
    readonly earliestAt: number,
  ) {}

  get at(): number {
    if (!this.progress.hasExtensions) return this.earliestAt;
    return Math.max(this.earliestAt, this.progress.extendedAt(this.startedAt) + this.idleMs);
  }
}

/** A fixed duration in milliseconds, or a deadline that transfer progress extends. */
export type Timeout = number | SlidingDeadline;
/** A fixed timestamp on the scale of `clock.now()`, or a deadline that transfer progress extends. */
export type Deadline = number | SlidingDeadline;

export function deadlineOf(timeout: Timeout, now: number): Deadline {
  return typeof timeout === 'number' ? now + timeout : timeout;
}

/** When the timeout started. A fixed duration starts now. */
export function startOf(timeout: Timeout, now: number): number {
  return typeof timeout === 'number' ? now : timeout.startedAt;
}

export function timeoutUntil(deadline: Deadline, now: number): Timeout {
  return typeof deadline === 'number' ? Math.max(0, deadline - now) : deadline;
}

/** The deadline's current timestamp. A sliding deadline may still be extended. */
export function dueAt(deadline: Deadline): number {
  return typeof deadline === 'number' ? deadline : deadline.at;
}

/** The time remaining. A sliding deadline may still be extended. */
export function leftMsOf(timeout: Timeout, now: number): number {
  return typeof timeout === 'number' ? timeout : Math.max(0, Math.min(timeout.idleMs, timeout.at - now));
}

/** Like `clock.after`, but keeps waiting if a sliding deadline is extended. */
export function afterTimeout(
  clock: Pick<Clock, 'now' | 'after'>,
  timeout: Timeout,
  callback: () => void,
): () => void {
  if (typeof timeout === 'number') return clock.after(timeout, callback);
  const waitUntil = (at: number): (() => void) =>
    clock.after(leftMsOf(timeout, clock.now()), () => {
      if (timeout.at > at) cancel = waitUntil(timeout.at);
      else callback();
    });
  let cancel = waitUntil(timeout.at);
  return () => cancel();
}
