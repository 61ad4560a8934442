/**
 * How far one clock is ahead of another, and when that changes.
 *
 * Each run of a node has its own clock: the device's time when the run began, plus what `performance.now()` has counted
 * since. The clocks of two devices may differ by anything. And while a device sleeps, `performance.now()` stands still
 * in most browsers outside Windows, although its specification wants it to count (w3c/hr-time#115). So the difference
 * between two clocks is not a number but a function of time.
 *
 * Messages in both directions tell it (Cristian 1989; NTP, RFC 5905). A message that left A at `s` by A's clock and came
 * to B at `r` by B's clock has taken some time. So B is ahead of A by at most `r - s`. A message back gives the other
 * limit, and the fastest messages give the closest ones. A message that contradicts the limits seems to have come before
 * it was sent. Then its receiver's clock has stood still since, and only new messages count. Clocks that drift apart
 * contradict the limits from time to time in the same way.
 */
export class Lead {
  least = Number.NEGATIVE_INFINITY;
  most = Number.POSITIVE_INFINITY;

  /** False: the difference has changed since the earlier messages, which are forgotten. */
  learn(least: number, most: number): boolean {
    const isSame = least <= this.most + NOISE_MS && most >= this.least - NOISE_MS;
    this.least = isSame ? Math.max(least, this.least) : least;
    this.most = isSame ? Math.min(most, this.most) : most;
    return isSame;
  }
}

/** Clocks are coarse, and some browsers add noise. A smaller contradiction means nothing. */
const NOISE_MS = 5;
