import type { Clock } from '../../shared/base/clock.ts';

const LINES_PER_MINUTE = 10;
const MINUTE_MS = 60_000;

/** Bounds the rate of one room's errors, because a guest or a loop can cause any number of them. */
export class ErrorLog {
  /** The number of errors in the current one-minute window, which starts with the first error. */
  #count = 0;

  constructor(
    private readonly clock: Pick<Clock, 'after'>,
    private readonly print: (message: string) => void,
  ) {}

  /** Prints an error of the app's page to the log of `tabraft keep`. Beyond the minute's limit, it only counts the error. */
  add(message: string): void {
    if (this.#count === 0) this.clock.after(MINUTE_MS, () => this.flush());
    this.#count += 1;
    if (this.#count <= LINES_PER_MINUTE) this.print(message);
  }

  /** Prints how many errors were left out, and resets the count. Called when the minute ends, and when the room stops. */
  flush(): void {
    const omitted = this.#count - LINES_PER_MINUTE;
    this.#count = 0;
    if (omitted > 0) this.print(`Additional errors suppressed in the last minute: ${omitted}.`);
  }
}
