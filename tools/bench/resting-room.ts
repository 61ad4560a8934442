import type { Page } from 'playwright';
import type { RealBrowser } from '../../src/cli/drive/browser.ts';
import { countActivity, type Activity } from './activity.ts';
import { AppTabs } from './app-tabs.ts';
import type { Call } from './app/resting.ts';
import { FAR } from './network.ts';
import { fill, firstDataMs } from './peers/steps.ts';
import { cpuMsUnder } from './processes.ts';
import { Tabs } from './tabs.ts';

export const TABS = 3;

/** `tabs` and `presence` are tabs of one browser. `devices` are apart, and far from each other. */
export type Setting = 'tabs' | 'presence' | 'devices';

/** Totals since some start. `bytes` and `packets` are those of one follower. */
export interface Totals extends Activity {
  readonly atMs: number;
  readonly cpuMs: number;
  readonly bytes: number;
  readonly packets: number;
}

/** Starts to count what a browser and its tabs do. Returns a function that reads the totals. */
async function meterOf(browser: RealBrowser, pages: readonly Page[], follower?: Page) {
  const readActivity = await countActivity(pages);
  const readCpu = async () => ({ cpuMs: await cpuMsUnder(browser.pid), atMs: performance.now() });
  // Asking the tabs takes CPU time, so it happens before the start of a period, and after its end.
  return async (at: 'start' | 'end'): Promise<Totals> => {
    const atEnd = at === 'end' ? await readCpu() : null;
    const { bytes = 0, packets = 0 } = (await follower?.evaluate(() => window.app.traffic())) ?? {};
    return { ...(await readActivity()), bytes, packets, ...(atEnd ?? (await readCpu())) };
  };
}

export type Meter = Awaited<ReturnType<typeof meterOf>>;

/** Opens tabs of Dexie, each with a live query. */
export async function openDexie(browser: RealBrowser, url: string): Promise<Meter> {
  const tabs = new Tabs(browser, url);
  await tabs.addEmptyTabs(TABS);
  for (const page of tabs.pages) {
    await page.goto(url);
    await (page === tabs.pages[0] ? fill(page) : firstDataMs(page));
  }
  return meterOf(browser, tabs.pages);
}

/** Three voters, each with a view. They have their browser to themselves. One follower makes all calls. */
export class RestingRoom {
  readonly #guests: Page[] = [];

  private constructor(
    private readonly browser: RealBrowser,
    private readonly url: string,
    private readonly tabs: AppTabs,
  ) {}

  static async open(browser: RealBrowser, url: string, setting: Setting): Promise<RestingRoom> {
    const areApart = setting === 'devices';
    const tabs = await new AppTabs(browser, url, areApart).open(
      areApart ? { link: FAR } : { hasSignaling: true },
    );
    for (const page of tabs.pages) {
      await page.evaluate(() => window.app.openResting());
      if (setting === 'presence') await page.evaluate(() => window.resting.setPresence());
    }
    const room = new RestingRoom(browser, url, tabs);
    await tabs.follower.bringToFront();
    await room.time('write'); // warm-up
    await room.time('read');
    return room;
  }

  meter(): Promise<Meter> {
    return meterOf(this.browser, [...this.tabs.pages, ...this.#guests], this.tabs.follower);
  }

  time(call: Call): Promise<number> {
    return this.tabs.follower.evaluate((which) => window.resting.time(which), call);
  }

  /** A room that has lost its presence would have less to do. */
  async checkPresence(): Promise<void> {
    const present = await this.tabs.follower.evaluate(() => window.resting.countPresent());
    if (present !== TABS) throw new Error(`Only ${present} of ${TABS} idle tabs are still present.`);
  }

  /** Gives the room an executor of actions. */
  async addActions(): Promise<void> {
    for (const page of this.tabs.pages) await page.evaluate(() => window.resting.openActions());
    await this.time('action'); // warm-up
  }

  async addLockAndGuest(): Promise<void> {
    const { follower } = this.tabs;
    await follower.evaluate(() => window.resting.holdLock());
    const link = await follower.evaluate(async () => ({
      ...window.app.link(),
      invitation: await window.resting.invite(),
    }));
    const guest = await this.browser.newPage('about:blank');
    this.#guests.push(guest);
    await guest.goto(this.url);
    await guest.evaluate((given) => window.app.watchAsGuest(given), link);
    await follower.bringToFront();
  }

  /** Closes the leader's tab. Returns the time until a write has succeeded. */
  async closeLeader(): Promise<number> {
    const { leader } = this.tabs;
    if ((await leader.evaluate(() => window.app.role())) !== 'leader')
      throw new Error('An idle room has changed its leader. The machine may be too busy.');
    const closedAt = performance.now();
    await leader.close();
    await this.time('write');
    return performance.now() - closedAt;
  }
}
