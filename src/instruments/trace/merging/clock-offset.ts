/**
 * Estimates how far one clock is ahead of another, and detects when that changes.
 *
 * Each run of a node has its own clock: the device's time at the start of the run, plus `performance.now()`. The clocks
 * of two devices may differ by any amount. Outside Windows, most browsers also stop `performance.now()` while the
 * device sleeps, against its specification (w3c/hr-time#115). So the difference between two clocks changes over time.
 *
 * Messages in both directions bound the difference (Cristian 1989; NTP, RFC 5905). Suppose that a message leaves A at
 * `s` by A's clock, and reaches B at `r` by B's clock. Then B is ahead of A by at most `r - s`. A message from B to A
 * gives the other bound. The fastest messages give the tightest bounds.
 *
 * A message that contradicts the bounds seems to arrive before it was sent. Its receiver's clock has then stopped for a
 * while, and only new messages count. Clocks that drift apart cause the same contradiction from time to time.
 */
export class ClockLead {
  least = Number.NEGATIVE_INFINITY;
  most = Number.POSITIVE_INFINITY;

  /** Narrows the bounds on the offset. If the new bounds contradict the old ones, replaces them and returns false. */
  learn(least: number, most: number): boolean {
    const isSame = least <= this.most + NOISE_MS && most >= this.least - NOISE_MS;
    this.least = isSame ? Math.max(least, this.least) : least;
    this.most = isSame ? Math.min(most, this.most) : most;
    return isSame;
  }
}

/** The tolerance for contradictory bounds, because browser clocks are coarse and sometimes jittered. */
const NOISE_MS = 5;
