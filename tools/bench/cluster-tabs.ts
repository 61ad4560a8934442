import type { Page } from 'playwright';
import type { RunningServer } from '../../src/cli/serve/http.ts';
import { statusOf, untilReady, type RealBrowser } from '../../src/cli/drive/browser.ts';
import type { Load } from './load/load.ts';
import type { LoadResult } from './samples.ts';
import { durationOf, Tabs, type Opening } from './tabs.ts';

declare global {
  interface Window {
    benchReady: Promise<Opening>;
  }
}

const READY_TIMEOUT_MS = 60_000;
/** A page that comes to the foreground needs this long to fetch the state of all nodes and render it. */
const SETTLE_MS = 1000;

export interface ClusterOptions {
  readonly tabs: number;
  /** The file of a module that the lab also runs. */
  readonly algorithmFile?: string;
}

/** Tabs of the lab on their own server. They have their own origin, and so share no storage with another cluster. */
export class ClusterTabs extends Tabs {
  /** `loadScript` gives a page its `window.bench`. */
  constructor(
    browser: RealBrowser,
    private readonly server: RunningServer,
    private readonly loadScript: string,
  ) {
    super(browser, `http://localhost:${server.port}/`);
  }

  /** Opens tabs one after the other, until `count` have joined. */
  async growTo(count: number): Promise<void> {
    while (this.pages.length < count) {
      const page = await this.browser.openTab(this.url);
      this.pages.push(page);
      await untilReady(page, READY_TIMEOUT_MS);
    }
  }

  /** Opens all tabs at once. Returns the time from the first request until all are ready, in milliseconds. */
  async timeOpening(tabs: number): Promise<number> {
    await this.addEmptyTabs(tabs);
    for (const page of this.pages) await watchReady(page);
    await Promise.all(this.pages.map((page) => page.goto(this.url)));
    return durationOf(await Promise.all(this.pages.map((page) => page.evaluate(() => window.benchReady))));
  }

  async #withRole(role: 'leader' | 'follower'): Promise<Page> {
    for (const page of this.pages) if ((await statusOf(page)).role === role) return page;
    throw new Error(`No tab is a ${role}.`);
  }

  readonly leader = (): Promise<Page> => this.#withRole('leader');
  readonly follower = (): Promise<Page> => this.#withRole('follower');

  /** Brings a tab to the foreground and lets it settle, like the tab of a person at work. Gives it `window.bench`. */
  async prepareLoads(page: Page): Promise<void> {
    await page.bringToFront();
    await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
    await page.evaluate(this.loadScript);
  }

  async run(page: Page, load: Load): Promise<LoadResult> {
    await this.prepareLoads(page);
    return page.evaluate((what) => window.bench.putLoad(what), load);
  }

  override async close(): Promise<void> {
    await super.close();
    await this.server.close();
  }
}

/** Gives a page `window.benchReady` from its next load on. The page records the times, because Node would see them late. */
async function watchReady(page: Page): Promise<void> {
  await page.addInitScript(noteReady, READY_TIMEOUT_MS);
}

function noteReady(timeoutMs: number): void {
  window.benchReady = new Promise((resolve, reject) => {
    Object.defineProperty(window, 'tabraft', {
      configurable: true,
      set(api: Window['tabraft']) {
        Object.defineProperty(window, 'tabraft', { value: api });
        api.ready(timeoutMs).then(() => {
          const { timeOrigin: begun } = performance;
          resolve({ begun, ready: begun + performance.now() });
        }, reject);
      },
    });
  });
}
