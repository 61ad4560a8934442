/** Waits until every listed page has responded. It has a timeout, because a frozen tab never responds. */
export class RollCall {
  /** Resolves at the end with the pages that have not answered. */
  readonly missing: Promise<readonly string[]>;
  readonly #left: Set<string>;
  #end: () => void = () => undefined;

  constructor(pages: readonly string[], timeoutMs: number) {
    this.#left = new Set(pages);
    this.missing = new Promise((resolve) => {
      const timer = setTimeout(() => this.#end(), timeoutMs);
      this.#end = (): void => {
        clearTimeout(timer);
        resolve([...this.#left]);
      };
    });
    if (pages.length === 0) this.#end();
  }

  answered(page: string): void {
    this.#left.delete(page);
    if (this.#left.size === 0) this.#end();
  }
}
