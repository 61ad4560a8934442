import type { Page } from 'playwright';
import type { RealBrowser } from '../src/tools/drive/browser.ts';
import type { BaselineLoad } from './baseline/contract.ts';
import type { PageServer } from './page-server.ts';
import type { LoadResult } from './samples.ts';

/**
 * The tabs that measure the baseline. They run in the cluster's browser, with the same kind of channels and disks, but
 * without Raft.
 */
export class BaselineTabs {
  static #rooms = 0;

  private constructor(
    private readonly leader: Page,
    private readonly pages: readonly Page[],
  ) {}

  static async open(browser: RealBrowser, server: PageServer, tabs: number): Promise<BaselineTabs> {
    const baseline = await BaselineTabs.#blank(browser, tabs);
    await baseline.#load(server);
    return baseline;
  }

  /** Returns the time from the first request for a page until all channels are open, in milliseconds. */
  static async timeOpening(browser: RealBrowser, server: PageServer, tabs: number): Promise<number> {
    const baseline = await BaselineTabs.#blank(browser, tabs);
    const ready = await baseline.#load(server);
    const begun = await Promise.all(
      baseline.pages.map((page) => page.evaluate(() => performance.timeOrigin)),
    );
    await baseline.close();
    return Math.max(...ready) - Math.min(...begun);
  }

  static async #blank(browser: RealBrowser, tabs: number): Promise<BaselineTabs> {
    const pages: Page[] = [];
    while (pages.length < tabs) pages.push(await browser.newPage('about:blank'));
    const [leader] = pages;
    if (leader === undefined) throw new Error('A baseline needs at least one tab.');
    return new BaselineTabs(leader, pages);
  }

  /** Loads all pages at once. Resolves with the times at which each had its channels open. */
  async #load(server: PageServer): Promise<number[]> {
    BaselineTabs.#rooms += 1;
    const room = `?room=${BaselineTabs.#rooms}&tabs=${this.pages.length}`;
    return Promise.all(
      this.pages.map(async (page, index) => {
        await page.goto(`${server.url}${room}&index=${index}`);
        return page.evaluate(() => window.baseline.ready());
      }),
    );
  }

  /** Runs the load in the foreground, like the cluster's tab with the same load. */
  async run(load: BaselineLoad): Promise<LoadResult> {
    await this.leader.bringToFront();
    return this.runHidden(load);
  }

  /** Runs the load without moving the tab to the foreground. */
  async runHidden(load: BaselineLoad): Promise<LoadResult> {
    return this.leader.evaluate((what) => window.baseline.run(what), load);
  }

  async close(): Promise<void> {
    const ends = this.pages.map(async (page) => {
      await page.evaluate(() => window.baseline.end());
      await page.close();
    });
    // Pages of a closed browser cannot be closed again.
    await Promise.allSettled(ends);
  }
}
