/** The shortest pause. Shorter delays are carried over to the next frame, so a light sender is never paused. */
const LEAST_PAUSE_MS = 10;
/** The keep-alive interval. It must be below the 1.5 seconds that a page waits for a pong after a network change. */
const ALIVE_MS = 500;

/** Reads a socket more slowly. TCP then slows the sender down, and nothing is lost. */
export class Throttle {
  #readyAtMs = 0;
  #aliveAtMs = 0;
  /** Set while the socket is paused. */
  #timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly socket: { pause(): void; resume(): void },
    /**
     * Called a few times a second during throttling, when the client's pings and pongs are stuck behind unread frames.
     */
    private readonly keepAlive: () => void,
  ) {}

  /** Adds to the time for which the socket is not read. Returns true if that starts a pause. */
  delay(waitMs: number, nowMs: number): boolean {
    this.#readyAtMs = Math.max(this.#readyAtMs, nowMs) + waitMs;
    if (this.#timer !== undefined || this.#readyAtMs - nowMs < LEAST_PAUSE_MS) return false;
    this.socket.pause();
    this.#wait(nowMs);
    return true;
  }

  /** Ends the pause, if there is one. */
  release(): void {
    if (this.#timer === undefined) return;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.socket.resume();
  }

  #wait(nowMs: number): void {
    this.#timer = setTimeout(() => this.#onTimer(), Math.min(this.#readyAtMs - nowMs, ALIVE_MS));
  }

  #onTimer(): void {
    const nowMs = performance.now();
    if (nowMs < this.#readyAtMs) this.#wait(nowMs);
    else this.release();
    if (nowMs - this.#aliveAtMs < ALIVE_MS / 2) return;
    this.#aliveAtMs = nowMs;
    this.keepAlive();
  }
}
