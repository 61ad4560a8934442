import type { App } from '../workload/app.ts';
import type { Ledger } from './ledger.ts';
import { REJECTED } from './rules.ts';

/** Checks what an app's `onTimerError` gets. */
export class TimerErrors {
  /** The message of a rule's error is the id of the call that set the timer. */
  readonly #reported = new Set<string>();
  /** How many timers had already failed when the tab got its first state. It need not report those. */
  #earlier = Infinity;

  constructor(
    private readonly app: App<unknown>,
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

  onError({ code, message }: Error & { readonly code?: string }): void {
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
    // The ledger cannot tell this failure from that of a rule.
    this.#earlier = this.ledger.failedTimers.length;
  }
}
