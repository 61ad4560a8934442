import type { MemberContext } from '../common/context.ts';
import { restoredError } from '../common/errors.ts';
import { FAILURES_KEY, failuresIn } from '../common/stored-state.ts';
import type { TimerFailure } from '../common/types.ts';

/** Tells the app of each timer that fails while this tab is open. A timer has no caller who could get its error. */
export class TimerFailureReporter {
  /** The number of the last failure that this tab knows. Null: the mirror has not loaded. */
  #lastKnown: number | null = null;

  constructor(private readonly context: MemberContext) {}

  /** Call this when the mirror has changed. */
  review(): void {
    const { seam, mirror, options } = this.context;
    const { onTimerError = logFailure } = options;
    const failures = failuresIn(mirror.items.get(FAILURES_KEY));
    const lastKnown = this.#lastKnown;
    this.#lastKnown = failures.at(-1)?.number ?? 0;
    // The failures in the first state happened before this tab opened.
    if (lastKnown === null) return;
    for (const { number, timer, action, error } of failures)
      if (number > lastKnown) seam.clock.soon(() => onTimerError(restoredError(error), { timer, action }));
  }
}

function logFailure(error: Error, { timer }: TimerFailure): void {
  // eslint-disable-next-line no-console -- the library's log must not contain an app's texts
  console.error(`tabraft: the action of the timer "${timer}" has failed.`, error);
}
