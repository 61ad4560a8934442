const PERIOD_MS = 100;

/**
 * Calls `refresh` after changes, throttled to a readable rate. A timer covers hidden pages, which get no animation
 * frames.
 */
export class Refresher {
  #isPending = false;
  #refreshedAt = Number.NEGATIVE_INFINITY;

  constructor(private readonly refresh: () => void) {}

  changed(): void {
    if (this.#isPending) return;
    this.#isPending = true;
    const waitMs = Math.max(0, this.#refreshedAt + PERIOD_MS - performance.now());
    setTimeout(() => this.#atNextFrame(), waitMs);
  }

  #atNextFrame(): void {
    let frame: number | undefined;
    const refresh = (): void => {
      // Cancel whichever of the frame and the timer has not fired, or it would refresh too early after the next change.
      clearTimeout(timer);
      if (frame !== undefined) cancelAnimationFrame(frame);
      this.#isPending = false;
      this.#refreshedAt = performance.now();
      this.refresh();
    };
    const timer = setTimeout(refresh, PERIOD_MS);
    if (document.visibilityState === 'visible') frame = requestAnimationFrame(refresh);
  }
}
