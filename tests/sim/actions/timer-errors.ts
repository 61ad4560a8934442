import { FULL_ROOM_RETRY_MS } from '../../../src/rooms/library/actions/executor/timer-retries.ts';
import type { App } from '../../../src/sim/workload/app.ts';
import type { Ledger } from './ledger.ts';
import { REJECTED } from './rules.ts';

/** Checks what an app's `onTimerError` gets. */
export class TimerErrors {
  /** The ids of the calls whose timers were reported as failed. A rule uses that id as its error message. */
  readonly #reported = new Set<string>();
  /** How many timers had already failed when the tab got its first state. It need not report those. */
  #earlier = Infinity;

  constructor(
    private readonly app: App<{ now(): number }>,
    private readonly ledger: Ledger,
  ) {
    const { referee, name } = app;
    referee.finalChecks.push(() => {
      for (const id of app.isOpen ? ledger.failedTimers.slice(this.#earlier) : [])
        referee.check(this.#reported.has(id), 'timerError', `${name} has not learned of ${id}`);
    });
  }

  onLoaded(): void {
    this.#earlier = Math.min(this.#earlier, this.ledger.failedTimers.length);
  }

  onError({ code, message }: Error & { readonly code?: string }, timerName: string): void {
    const { referee, name } = this.app;
    referee.note('timer failed', `${name} ${message}`);
    if (code === REJECTED) {
      referee.check(!this.#reported.has(message), 'timerError', `${name} learns of ${message} again`);
      this.#reported.add(message);
      return;
    }
    const hasCause =
      code === 'too-large'
        ? referee.hasStruck('storage-full')
        : code === 'conflict' && !referee.isCalmSince(0);
    referee.check(hasCause, 'fires', `a timer has failed: ${message}`);
    // A full room may be unable to store the failure, so that the ledger does not see it.
    const timer = code === 'too-large' ? this.ledger.timers.get(timerName) : undefined;
    if (timer !== undefined)
      timer.retryAt = Math.max(timer.retryAt ?? 0, this.app.cluster.now() + FULL_ROOM_RETRY_MS);
  }
}
