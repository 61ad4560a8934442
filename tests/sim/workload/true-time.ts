import type { Referee } from '../../../src/sim/workload/referee.ts';

/** Allows for sleeps and date changes that are too short to detect, in several tabs. */
const UNNOTICED_MS = 600;

/**
 * Checks cluster time against virtual time. Cluster time starts at the creator's date, and unless a date is changed,
 * only slow responses can make it drift.
 */
export class TrueTime {
  /** The creator's date at virtual time zero. */
  epochMs = 0;
  #longestResponseMs = 0;

  constructor(private readonly referee: Referee) {}

  /** Records the round trip of a clock request, excluding any time that the tab slept. */
  onResponse(tookMs: number): void {
    this.#longestResponseMs = Math.max(this.#longestResponseMs, tookMs);
  }

  /**
   * Checks a tab's reading of cluster time. Set `mayBeBehind` if the tab is allowed to lag, as just after waking up.
   */
  check(who: string, now: number, mayBeBehind: boolean): void {
    const { referee } = this;
    if (now === 0 || referee.hasStruck('date-set')) return;
    const aheadMs = now - this.epochMs - referee.time.now;
    // An isolated tab cannot account for a hidden sleep, so its time may lag, but is never ahead.
    const errorMs = mayBeBehind || referee.hasStruck('date-back-in-sleep') ? aheadMs : Math.abs(aheadMs);
    referee.check(
      errorMs <= this.#longestResponseMs + UNNOTICED_MS,
      'trueTime',
      `${who} is ${aheadMs} ms ahead`,
    );
  }
}
