/**
 * Estimates how far one clock is ahead of another, and detects when that offset changes.
 *
 * Each run of a node has its own clock: the device's time at the start of the run, plus `performance.now()`. The clocks
 * of two devices may differ by any amount. The offset also changes over time, because outside Windows most browsers
 * stop `performance.now()` while the device sleeps, contrary to its specification (w3c/hr-time#115).
 *
 * Messages in both directions bound the offset (Cristian 1989; NTP, RFC 5905). Suppose that a message leaves A at `s`
 * by A's clock, and reaches B at `r` by B's clock. Then B is ahead of A by at most `r - s`. A message from B to A gives
 * the lower bound. The fastest messages give the tightest bounds.
 *
 * A message that contradicts the bounds appears to arrive before it was sent. This means that the receiver's clock has
 * stopped for a while, or that the clocks have drifted apart. The old bounds are then discarded.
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
