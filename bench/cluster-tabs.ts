import type { Page } from 'playwright';
import type { RunningServer, startServer } from '../signaling/http.ts';
import type { Status } from '../src/lab/api.ts';
import type { Config } from '../src/config/schema.ts';
import type { RealBrowser } from '../src/tools/drive/browser.ts';
import type { Load } from './load/load.ts';
import type { LoadResult } from './samples.ts';

declare global {
  interface Window {
    benchReady: Promise<BenchReady>;
  }
}

/** When a page was requested and when it was ready, in milliseconds since the epoch. */
interface BenchReady {
  readonly begun: number;
  readonly ready: number;
  readonly appliedIndex: number;
}

const READY_TIMEOUT_MS = 60_000;
/**
 * How long a page needs to settle after it comes to the foreground. It asks all nodes for their state and renders what it
 * missed.
 */
export const SETTLE_MS = 1000;

export interface ClusterOptions {
  readonly tabs: number;
  /** Changes the values of config.json for this cluster. */
  readonly amend?: (config: Config) => Config;
  /** The query in the pages' URL. */
  readonly query?: string;
}

/** The parts of the testbed that a cluster uses. */
export interface ClusterTools {
  readonly browser: RealBrowser;
  /** The server of the same commit as the page. */
  readonly startServer: typeof startServer;
  readonly productDir: string;
  readonly configFile: string;
  /** Gives a page its `window.bench`. */
  readonly loadScript: string;
}

/**
 * A new cluster on its own server. This gives it its own origin, so that it shares no storage with another cluster.
 */
export class ClusterTabs {
  readonly pages: Page[] = [];

  private constructor(
    private readonly server: RunningServer,
    private readonly tools: ClusterTools,
    readonly url: string,
  ) {}

  /** Starts the server and opens no tabs. */
  static async serve(
    tools: ClusterTools,
    { query = '' }: Pick<ClusterOptions, 'query'>,
  ): Promise<ClusterTabs> {
    const { productDir, configFile } = tools;
    const server = await tools.startServer({ port: 0, host: null, distDir: productDir, configFile });
    return new ClusterTabs(server, tools, `http://localhost:${server.port}/${query}`);
  }

  async openTab(): Promise<Page> {
    const page = await this.addTab();
    await untilReady(page);
    return page;
  }

  /** Opens a tab, and does not wait until it has joined. */
  async addTab(): Promise<Page> {
    const page = await this.tools.browser.openTab(this.url);
    this.pages.push(page);
    return page;
  }

  /** Opens all tabs at once. Returns the time from the first request until all are ready, in milliseconds. */
  async timeOpening(tabs: number): Promise<number> {
    while (this.pages.length < tabs) {
      const page = await this.tools.browser.newPage('about:blank');
      this.pages.push(page);
      await watchReady(page);
    }
    await Promise.all(this.pages.map((page) => page.goto(this.url)));
    const times = await Promise.all(this.pages.map((page) => page.evaluate(() => window.benchReady)));
    return Math.max(...times.map(({ ready }) => ready)) - Math.min(...times.map(({ begun }) => begun));
  }

  async leader(): Promise<Page> {
    for (const page of this.pages) if ((await statusOf(page)).role === 'leader') return page;
    throw new Error('No tab is the leader.');
  }

  async follower(): Promise<Page> {
    for (const page of this.pages) if ((await statusOf(page)).role === 'follower') return page;
    throw new Error('No tab is a follower.');
  }

  /** Runs the load in a tab that is in the foreground and has settled, like the tab of a person at work. */
  async run(page: Page, load: Load): Promise<LoadResult> {
    await page.bringToFront();
    await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
    return this.runHidden(page, load);
  }

  /** Runs the load without moving the tab to the foreground. */
  async runHidden(page: Page, load: Load): Promise<LoadResult> {
    await this.equip(page);
    return page.evaluate((what) => window.bench.putLoad(what), load);
  }

  /** Gives a page its `window.bench`. The page loses it when it reloads. */
  async equip(page: Page): Promise<void> {
    await page.evaluate(this.tools.loadScript);
  }

  async close(): Promise<void> {
    // Pages of a closed browser cannot be closed again.
    await Promise.allSettled(this.pages.map((page) => page.close()));
    await this.server.close();
  }
}

export async function statusOf(page: Page): Promise<Status> {
  return page.evaluate(() => window.tabraft.status());
}

export async function untilReady(page: Page, timeoutMs = READY_TIMEOUT_MS): Promise<Status> {
  return page.evaluate((ms) => window.tabraft.ready(ms), timeoutMs);
}

/**
 * Gives a page `window.benchReady` from its next load on. The page notes the times itself, because the driver would
 * notice them late.
 */
export async function watchReady(page: Page): Promise<void> {
  await page.addInitScript(noteReady, READY_TIMEOUT_MS);
}

function noteReady(timeoutMs: number): void {
  window.benchReady = new Promise((resolve, reject) => {
    Object.defineProperty(window, 'tabraft', {
      configurable: true,
      set(api: Window['tabraft']) {
        Object.defineProperty(window, 'tabraft', { value: api });
        api.ready(timeoutMs).then(({ appliedIndex }) => {
          const { timeOrigin: begun } = performance;
          resolve({ begun, ready: begun + performance.now(), appliedIndex });
        }, reject);
      },
    });
  });
}
