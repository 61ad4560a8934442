import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BrowserContext } from '@playwright/test';
import { RealBrowser } from '../../../src/cli/drive/browser.ts';
import { agreedLeader, Tab, test, TestServer } from './fixtures.ts';
import { LAUNCH } from './launch.ts';
import { openWindow } from './window.ts';

const COUNT = 3;

/** `B`: the browser that has the tabs. */
interface Opened<B> {
  readonly browser: B;
  openTab(url: string): Promise<Tab>;
  close(): Promise<void>;
}

/**
 * One cluster of three tabs for all tests of a file. To open a cluster takes the processor longer than most tests do.
 * Each test leaves the cluster healed, and the next one gets new tabs in place of those that were closed.
 */
export class SharedCluster<B> {
  readonly server = new TestServer();
  #opened: Opened<B> | null = null;
  #tabs: Tab[] = [];

  get browser(): B {
    if (this.#opened === null) throw new Error('the browser is opened before the first test');
    return this.#opened.browser;
  }

  /** All of them are members and know their leader. */
  async tabs(): Promise<readonly [Tab, Tab, Tab]> {
    const tabs: Tab[] = [];
    for (let at = 0; at < COUNT; at += 1) {
      const former = this.#tabs[at];
      const isOpen = former !== undefined && !former.page.isClosed();
      const tab = isOpen ? former : await this.#opened?.openTab(this.server.url);
      if (tab === undefined) throw new Error('the browser is opened before the first test');
      await tab.ready();
      tabs.push(tab);
    }
    this.#tabs = tabs;
    await agreedLeader(tabs);
    return tabs as unknown as readonly [Tab, Tab, Tab];
  }

  async open(opened: Opened<B>): Promise<void> {
    this.#opened = opened;
    await this.server.start();
  }

  async close(): Promise<void> {
    await this.#opened?.close();
    await this.server.stop();
  }
}

/** Every tab runs unthrottled, and is hidden until the test calls `show`. Call it where tests are declared. */
export function shareCluster(): SharedCluster<BrowserContext> {
  const cluster = new SharedCluster<BrowserContext>();
  test.beforeAll(async ({ browser }) => {
    const context = await openWindow(browser, { serviceWorkers: 'block' });
    await cluster.open({
      browser: context,
      openTab: (url) => Tab.openBehind(context, url),
      close: () => context.close(),
    });
  });
  test.afterAll(() => cluster.close());
  return cluster;
}

/** As a person runs it: one tab shows, and the others are hidden. Call it where tests are declared. */
export function shareRealCluster({ hasMotion = false } = {}): SharedCluster<RealBrowser> {
  const cluster = new SharedCluster<RealBrowser>();
  test.beforeAll(async () => {
    const profile = await mkdtemp(join(tmpdir(), 'tabraft-profile-'));
    const browser = await RealBrowser.launch(LAUNCH.executablePath, profile, { hasMotion });
    await cluster.open({
      browser,
      openTab: async (url) => new Tab(await browser.openTab(url)),
      close: async () => {
        await browser.close();
        await rm(profile, { recursive: true, force: true, maxRetries: 5 });
      },
    });
  });
  test.afterAll(() => cluster.close());
  return cluster;
}
