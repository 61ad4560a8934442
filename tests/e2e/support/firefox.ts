import {
  launch,
  type Browser,
  type BrowserContext,
  type LaunchOptions,
  type Page as FirefoxPage,
} from 'puppeteer-core';
import { findFirefox, FIREFOX_PREFS } from '../../../scripts/browser.mjs';
import { ScriptedTab, test as base } from './fixtures.ts';

/** On a busy machine a Firefox takes many seconds to start. */
const START_TIMEOUT_MS = 120_000;

/** Undefined: none is installed. */
export const firefoxPath = findFirefox();

/** A tab of a Firefox. Playwright drives only a Firefox of its own, so Puppeteer drives this one. */
export class FirefoxTab extends ScriptedTab {
  private constructor(readonly firefoxPage: FirefoxPage) {
    // Both libraries run a function with its argument and return what it resolves with.
    super({ evaluate: firefoxPage.evaluate.bind(firefoxPage) });
  }

  /** Opens a tab in front of the others of its context, which are hidden then. */
  static async open(context: BrowserContext, url: string): Promise<FirefoxTab> {
    const page = await context.newPage();
    await page.goto(url);
    const tab = new FirefoxTab(page);
    await tab.#loaded();
    return tab;
  }

  async reload(): Promise<void> {
    await this.firefoxPage.reload();
    await this.#loaded();
  }

  async #loaded(): Promise<void> {
    // It polls with timers, because a hidden tab renders no frames.
    await this.firefoxPage.waitForFunction(() => 'tabraft' in window, { polling: 100, timeout: 60_000 });
  }
}

/** Opens tabs one after the other and waits until each is a settled member. */
export async function openFirefoxCluster(
  context: BrowserContext,
  url: string,
  count: number,
): Promise<FirefoxTab[]> {
  const tabs: FirefoxTab[] = [];
  for (let opened = 0; opened < count; opened += 1) {
    const tab = await FirefoxTab.open(context, url);
    await tab.ready();
    tabs.push(tab);
  }
  return tabs;
}

export async function startFirefox(
  preferences: typeof FIREFOX_PREFS = {},
  options: LaunchOptions = {},
): Promise<Browser> {
  if (firefoxPath === undefined) throw new Error('no Firefox is installed');
  return launch({
    browser: 'firefox',
    executablePath: firefoxPath,
    extraPrefsFirefox: { ...FIREFOX_PREFS, ...preferences },
    timeout: START_TIMEOUT_MS,
    // The pinned fonts slow Firefox down, so it keeps those of the machine.
    env: { ...process.env, FONTCONFIG_FILE: undefined },
    ...options,
  });
}

export const test = base.extend<
  { firefox: BrowserContext; privateFirefox: BrowserContext },
  { firefoxBrowser: Browser }
>({
  // One process for all tests, because it takes long to start.
  firefoxBrowser: [
    async ({}, use) => {
      const browser = await startFirefox();
      await use(browser);
      await browser.close();
    },
    { scope: 'worker', timeout: START_TIMEOUT_MS },
  ],
  /** A container: a window of its own, and nothing stored yet. */
  firefox: async ({ firefoxBrowser }, use) => {
    const context = await firefoxBrowser.createBrowserContext();
    await use(context);
    await context.close();
  },
  /** A Firefox of its own, all of whose windows are private. */
  privateFirefox: async ({}, use) => {
    const browser = await startFirefox({ 'browser.privatebrowsing.autostart': true });
    await use(browser.defaultBrowserContext());
    await browser.close();
  },
});
