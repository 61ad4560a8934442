import type { Clock } from './clock.ts';

/** Tracks the last progress of the bulk transfers that calls may be waiting for. The page and worker each have one. */
export class TransferProgress {
  #advancedAt = -Infinity;
  #newest: SlidingDeadline | null = null;

  constructor(private readonly clock: Pick<Clock, 'now'>) {}

  get advancedAt(): number {
    return this.#advancedAt;
  }

  onAdvanced(): void {
    this.#advancedAt = this.clock.now();
  }

  /** Starts a timeout that expires after `leftMs`, or `idleMs` after the last transfer progress, whichever is later. */
  timeout(idleMs: number, leftMs = idleMs): SlidingDeadline {
    const earliestAt = this.clock.now() + leftMs;
    // Reuse the deadline for calls in the same task, because writes are batched only if they share this object.
    if (this.#newest?.earliestAt !== earliestAt || this.#newest.idleMs !== idleMs)
      this.#newest = new SlidingDeadline(this, idleMs, earliestAt);
    return this.#newest;
  }
}

/** A default timeout's deadline. Transfer progress extends it, so that calls do not time out on a slow network. */
export class SlidingDeadline {
  constructor(
    private readonly progress: TransferProgress,
    readonly idleMs: number,
    readonly earliestAt: number,
  ) {}

  get at(): number {
    return Math.max(this.earliestAt, this.progress.advancedAt + this.idleMs);
  }
}

/** A fixed duration in milliseconds, or a deadline that transfer progress extends. */
export type Timeout = number | SlidingDeadline;
/** A fixed timestamp on the scale of `clock.now()`, or a deadline that transfer progress extends. */
export type Deadline = number | SlidingDeadline;

export function deadlineOf(timeout: Timeout, now: number): Deadline {
  return typeof timeout === 'number' ? now + timeout : timeout;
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
