import type { Page } from 'playwright';
import type { RealBrowser } from '../../src/cli/drive/browser.ts';

/** When a page was requested and when it was ready, in milliseconds since the epoch. */
export interface Opening {
  readonly begun: number;
  readonly ready: number;
}

/** Tabs that show the same page. `await using` closes them. */
export class Tabs {
  readonly pages: Page[] = [];

  /** `areApart`: each tab has its own browser context, as if it belonged to another person. */
  constructor(
    protected readonly browser: RealBrowser,
    protected readonly url: string,
    protected readonly areApart = false,
  ) {}

  /** Adds empty tabs until there are `count`. */
  async addEmptyTabs(count: number): Promise<void> {
    while (this.pages.length < count)
      this.pages.push(await (this.areApart ? this.browser.newPerson() : this.browser.newPage('about:blank')));
  }

  /** Resolves with these tabs after `work`. Closes them if `work` fails. */
  async prepare(work: () => Promise<unknown>): Promise<this> {
    try {
      await work();
      return this;
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  async close(): Promise<void> {
    // Closing a page fails if the browser has ended.
    await Promise.allSettled(this.pages.map((page) => (this.areApart ? page.context() : page).close()));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}

/** Returns the time from the first request until the last page was ready, in milliseconds. */
export function durationOf(openings: readonly Opening[]): number {
  return Math.max(...openings.map(({ ready }) => ready)) - Math.min(...openings.map(({ begun }) => begun));
}
