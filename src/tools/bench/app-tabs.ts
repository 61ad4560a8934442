import type { Page } from 'playwright';
import type { RealBrowser } from '../drive/browser.ts';
import type { PageServer } from './page-server.ts';

/** As many as vote. */
const TABS = 3;
const POLL_MS = 50;

/** Tabs of an app that has nothing but the library. They draw nothing. */
export class AppTabs {
  private constructor(
    readonly leader: Page,
    readonly follower: Page,
    private readonly closables: readonly { close(): Promise<void> }[],
  ) {}

  /** `areApart`: each tab has storage of its own, and they meet through the signaling server. */
  static async open(browser: RealBrowser, server: PageServer, areApart: boolean): Promise<AppTabs> {
    const pages: Page[] = [];
    // Each cluster is a new one, though all have the same origin.
    const app = crypto.randomUUID();
    let invitation = '';
    while (pages.length < TABS) {
      const page = await (areApart ? browser.newPerson() : browser.newPage('about:blank'));
      pages.push(page);
      await page.goto(server.url);
      const given = [app, invitation, areApart] as const;
      invitation = await page.evaluate((all) => window.app.open(...all), given);
    }
    for (const page of pages)
      while (!(await page.evaluate((voters) => window.app.hasVoters(voters), TABS)))
        await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    const leads = await Promise.all(pages.map((page) => page.evaluate(() => window.app.isLeader())));
    const [leader, follower] = [pages[leads.indexOf(true)], pages[leads.indexOf(false)]];
    if (leader === undefined || follower === undefined) throw new Error('No tab is the leader.');
    return new AppTabs(leader, follower, areApart ? pages.map((page) => page.context()) : pages);
  }

  async close(): Promise<void> {
    // Pages of a closed browser cannot be closed again.
    await Promise.allSettled(this.closables.map((each) => each.close()));
  }
}
