/** How long a connection that neither tab needs stays open, in case a change of voters makes it necessary again. */
const SPARE_MS = 20_000;

/**
 * Tracks *spare* connections, which a page no longer needs. A connection can be closed once both pages have announced
 * it as spare.
 */
export class SpareLinks {
  /** The pages whose connections this page has announced as spare. */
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

  /** Forgets whether the connection to `page` was needed. Call this when it has closed or was replaced. */
  forget(page: string): void {
    this.#own.delete(page);
    this.#others.delete(page);
    this.#spareSince.delete(page);
  }

  /** Returns the pages whose connections have been spare for `SPARE_MS`. Later calls do not return them again. */
  takeDue(now: number): string[] {
    const due = [...this.#spareSince].filter(([, since]) => now - since >= SPARE_MS).map(([page]) => page);
    for (const page of due) this.#spareSince.delete(page);
    return due;
  }

  /** Returns the time until the next spare connection can be closed, or null if there is none. */
  nextMs(now: number): number | null {
    if (this.#spareSince.size === 0) return null;
    return Math.max(0, Math.min(...this.#spareSince.values()) + SPARE_MS - now);
  }

  #judge(page: string, now: number): void {
    if (this.#own.has(page) && this.#others.has(page)) this.#spareSince.set(page, now);
    else this.#spareSince.delete(page);
  }
}
