import type { Page } from 'playwright';
import type { BaselineLoad } from './baseline/contract.ts';
import type { LoadResult } from './samples.ts';
import { durationOf, Tabs } from './tabs.ts';

/** The tabs that measure the baseline. They have the cluster's browser, channels and disks, but no Raft. */
export class BaselineTabs extends Tabs {
  /** Loads all tabs at once. Returns the time until all channels are open, in milliseconds. */
  async open(tabs: number): Promise<number> {
    await this.addEmptyTabs(tabs);
    const url = `${this.url}?room=${crypto.randomUUID()}&tabs=${tabs}`;
    const openings = this.pages.map(async (page, index) => {
      await page.goto(`${url}&index=${index}`);
      return page.evaluate(async () => ({
        begun: performance.timeOrigin,
        ready: await window.baseline.ready(),
      }));
    });
    return durationOf(await Promise.all(openings));
  }

  /** Runs the load in the foreground. */
  async run(load: BaselineLoad): Promise<LoadResult> {
    await this.#leader().bringToFront();
    return this.runHidden(load);
  }

  /** Runs the load without moving the tab to the foreground. */
  async runHidden(load: BaselineLoad): Promise<LoadResult> {
    return this.#leader().evaluate((what) => window.baseline.run(what), load);
  }

  override async close(): Promise<void> {
    await Promise.allSettled(this.pages.map((page) => page.evaluate(() => window.baseline.end())));
    await super.close();
  }

  #leader(): Page {
    const [leader] = this.pages;
    if (leader === undefined) throw new Error('A baseline needs at least one tab.');
    return leader;
  }
}
