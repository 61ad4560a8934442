import type { MemberContext } from '../context.ts';
import { restoredError } from '../errors.ts';
import { FAILURES_KEY, failuresIn, type FailedTimer } from '../stored-state.ts';
import type { TimerFailure } from '../types.ts';

/** Calls `onTimerError` for each timer that fails while this tab is open, since no caller awaits a timer's result. */
export class TimerFailureReporter {
  /** The sequence number of the last failure that this tab has seen, or null until the mirror has loaded. */
  #lastKnown: number | null = null;

  constructor(private readonly context: MemberContext) {}

  /** Reports any new failures. Call this after each mirror change. */
  review(): void {
    const { changes, items } = this.context.mirror;
    // One message can carry several commits, each of which has replaced the list of the one before.
    for (const { key, value } of changes)
      if (key === FAILURES_KEY && this.#lastKnown !== null)
        this.#report(value === null ? [] : failuresIn({ value }));
    this.#report(failuresIn(items.get(FAILURES_KEY)));
  }

  #report(failures: readonly FailedTimer[]): void {
    const lastKnown = this.#lastKnown;
    this.#lastKnown = failures.at(-1)?.number ?? 0;
    // Do not report the failures found on the initial load, because they happened before this tab opened.
    if (lastKnown === null) return;
    for (const failure of failures) if (failure.number > lastKnown) reportFailure(this.context, failure);
  }
}

export function reportFailure(
  { seam, options }: MemberContext,
  { timer, action, error }: Omit<FailedTimer, 'number'>,
): void {
  const { onTimerError = logFailure } = options;
  seam.clock.soon(() => onTimerError(restoredError(error), { timer, action }));
}

function logFailure(error: Error, { timer }: TimerFailure): void {
  // oxlint-disable-next-line no-console -- the library's log must not contain an app's texts
  console.error(`tabraft: the action of the timer "${timer}" has failed.`, error);
}
