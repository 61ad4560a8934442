/**
 * A probe takes the first `durationMs` of a period. The periods are aligned with the clock, so that a node's paths probe
 * together, and their shared queue drains.
 */
const PROBE = { periodMs: 20_000, durationMs: 1000 };
/** Delays that differ by no more than this count as equal. */
const TOLERANCE_MS = 15;

/**
 * Estimates a path's one-way delay without queuing. A delay that stays high may be a standing queue, but also a longer
 * route or a drifting clock. To tell them apart, the sender probes: it briefly sends less, which shortens only a queue.
 */
export class BaseDelay {
  /** The minimum delays since the last expiry, and between the last two. */
  #minimum = { since: -Infinity, currentMs: Infinity, previousMs: Infinity };
  /** The lowest delay of the frames that were sent in the latest period. */
  #period = { number: -Infinity, lowestMs: Infinity };
  /** The probe in progress, with the lowest delay of the period before it. */
  #probe: { readonly endsAt: number; readonly beforeMs: number } | null = null;

  /** Whether the sender must wait for each ack before it sends more. */
  isProbing(now: number): boolean {
    return this.#probe !== null && now < this.#probe.endsAt;
  }

  /** Forgets the older samples, at most once per `intervalMs`. */
  expire(now: number, intervalMs: number): void {
    const { since, currentMs } = this.#minimum;
    if (now - since > intervalMs) this.#minimum = { since: now, currentMs: Infinity, previousMs: currentMs };
  }

  /** Records a frame's delay, and returns how long it was queued. `receivedAt` is by the receiver's clock. */
  measureQueueMs(sentAt: number, receivedAt: number): number {
    const delayMs = receivedAt - sentAt;
    this.#advanceTo(sentAt);
    this.#period.lowestMs = Math.min(this.#period.lowestMs, delayMs);
    this.#minimum.currentMs = Math.min(this.#minimum.currentMs, delayMs);
    return delayMs - this.#baseMs;
  }

  get #baseMs(): number {
    return Math.min(this.#minimum.currentMs, this.#minimum.previousMs);
  }

  #advanceTo(sentAt: number): void {
    const { lowestMs } = this.#period;
    if (this.#probe !== null && sentAt >= this.#probe.endsAt) {
      const wasQueue = lowestMs < this.#probe.beforeMs - TOLERANCE_MS;
      if (!wasQueue) this.#minimum = { since: sentAt, currentMs: lowestMs, previousMs: this.#probe.beforeMs };
      this.#probe = null;
    }
    const number = Math.floor(sentAt / PROBE.periodMs);
    if (number === this.#period.number) return;
    const endsAt = number * PROBE.periodMs + PROBE.durationMs;
    if (sentAt < endsAt && lowestMs > this.#baseMs + TOLERANCE_MS)
      this.#probe = { endsAt, beforeMs: lowestMs };
    this.#period = { number, lowestMs: Infinity };
  }
}
