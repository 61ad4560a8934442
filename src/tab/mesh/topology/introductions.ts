/** One entry in the list of connections that another page has announced. */
export interface Introduced {
  readonly page: string;
  /** The member that the page runs, or null if unknown. */
  readonly memberId: string | null;
  /** True if the announcing page's node can reach this member. */
  readonly isHeard: boolean;
}

/** The connections of each connected page, as that page has announced them. */
export class Introductions {
  readonly #told = new Map<string, ReadonlyMap<string, Introduced>>();

  /**
   * Replaces the list of pages that `by` is connected to. Returns only the newly listed pages, so that a repeated list
   * does not make the caller reconnect to a page that it has since dropped.
   */
  hear(by: string, introduced: readonly Introduced[]): string[] {
    const before = this.#told.get(by);
    this.#told.set(by, new Map(introduced.map((one) => [one.page, one])));
    return introduced.map(({ page }) => page).filter((page) => before?.has(page) !== true);
  }

  /** Discards the list announced by the page `by`. Call this when the connection to that page closes. */
  forget(by: string): void {
    this.#told.delete(by);
  }

  /** The pages that are connected to `page`. They can relay signals and messages to it. */
  introducersOf(page: string): string[] {
    return [...this.#told].filter(([, pages]) => pages.has(page)).map(([by]) => by);
  }

  /** Returns the member that a page runs according to other pages, or null if none of them knows it. */
  memberOf(page: string): string | null {
    for (const pages of this.#told.values()) {
      const memberId = pages.get(page)?.memberId ?? null;
      if (memberId !== null) return memberId;
    }
    return null;
  }

  /** The pages whose nodes can reach the member. */
  hearersOf(memberId: string): string[] {
    const hears = (pages: ReadonlyMap<string, Introduced>): boolean =>
      [...pages.values()].some((one) => one.memberId === memberId && one.isHeard);
    return [...this.#told].filter(([, pages]) => hears(pages)).map(([by]) => by);
  }

  /** All pages that others are connected to, each once. */
  pages(): string[] {
    return [...new Set([...this.#told.values()].flatMap((pages) => [...pages.keys()]))];
  }
}
