/** How long a connection must be spare for both tabs before it is closed. The voters may change again soon. */
const SPARE_MS = 20_000;

/**
 * Tracks which connections can be closed. Both pages must announce that they do not need it. Pages of earlier releases
 * never do, so they keep their connections.
 */
export class SpareLinks {
  /** The connections that this page has announced as spare. It needs all others. */
  readonly #own = new Set<string>();
  /** The pages that have announced their connection to this one as spare. */
  readonly #others = new Set<string>();
  readonly #spareSince = new Map<string, number>();

  /**
   * Records whether this page can do without the connection. Returns true if that changed, so the peer must be told.
   */
  setOwn(page: string, isSpare: boolean, now: number): boolean {
    if (this.#own.has(page) === isSpare) return false;
    if (isSpare) this.#own.add(page);
    else this.#own.delete(page);
    this.#judge(page, now);
    return true;
  }

  onSpare(page: string, isSpare: boolean, now: number): void {
    if (isSpare) this.#others.add(page);
    else this.#others.delete(page);
    this.#judge(page, now);
  }

  /** Call this when the connection to the page has closed or was replaced. */
  forget(page: string): void {
    this.#own.delete(page);
    this.#others.delete(page);
    this.#spareSince.delete(page);
  }

  /** Returns the pages whose connections have been spare for long enough, each once. */
  takeDue(now: number): string[] {
    const due = [...this.#spareSince].filter(([, since]) => now - since >= SPARE_MS).map(([page]) => page);
    for (const page of due) this.#spareSince.delete(page);
    return due;
  }

  /** How long until the next connection is due. Null: none is spare. */
  nextMs(now: number): number | null {
    if (this.#spareSince.size === 0) return null;
    return Math.max(0, Math.min(...this.#spareSince.values()) + SPARE_MS - now);
  }

  #judge(page: string, now: number): void {
    if (this.#own.has(page) && this.#others.has(page)) this.#spareSince.set(page, now);
    else this.#spareSince.delete(page);
  }
}
