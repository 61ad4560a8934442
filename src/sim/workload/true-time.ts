import type { Referee } from './referee.ts';

/** A sleep or a step of the date that is shorter than this goes unnoticed, at each of some tabs. */
const UNNOTICED_MS = 600;

/** The cluster's time starts as the founder's date. While nobody sets a date, only slow responses can move it from there. */
export class TrueTime {
  /** The founder's date at virtual time zero. */
  epochMs = 0;
  #longestResponseMs = 0;

  constructor(private readonly referee: Referee) {}

  /** A tab was awake for this long between its request for the time and the response. */
  onResponse(tookMs: number): void {
    this.#longestResponseMs = Math.max(this.#longestResponseMs, tookMs);
  }

  /** `mayBeBehind`: the tab has just woken up. */
  check(who: string, now: number, mayBeBehind: boolean): void {
    const { referee } = this;
    if (now === 0 || referee.hasStruck('date-set')) return;
    const aheadMs = now - this.epochMs - referee.time.now;
    // A hidden sleep is lost to a tab that reaches nobody, but it never puts the time ahead.
    const errorMs = mayBeBehind || referee.hasStruck('date-back-in-sleep') ? aheadMs : Math.abs(aheadMs);
    referee.check(
      errorMs <= this.#longestResponseMs + UNNOTICED_MS,
      'trueTime',
      `${who} is ${aheadMs} ms ahead`,
    );
  }
}
