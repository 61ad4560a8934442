import type { ChildProcess } from 'node:child_process';
import type { Browser, CDPSession, Page } from 'playwright';
import { BROWSER_ARGS } from '../common/system-browsers.mjs';
import type { Status } from '../../lab/model/api.ts';
import { startBrowser } from './browser-process.ts';
import { connectWithHiddenTabs } from './hidden-tabs.ts';
import { loadPlaywright } from './playwright.ts';
import { killTree } from './process-tree.ts';

const LOAD_TIMEOUT_MS = 60_000;

/**
 * A Chromium that behaves like a user's browser: it has a profile on disk, its process can be killed, and its tabs
 * share one window, so background tabs are hidden and throttled. Playwright's own launch makes every tab look visible.
 */
export class RealBrowser {
  private constructor(
    private readonly process: ChildProcess,
    private readonly browser: Browser,
    private readonly session: CDPSession,
    /** A message that explains why the browser has no sandbox, or null if it has one. */
    readonly sandboxNotice: string | null,
  ) {}

  /**
   * Starts the browser. Unless `hasMotion` is set, it requests reduced motion, because animations are expensive without
   * a GPU.
   */
  static async launch(
    executablePath: string,
    profile: string,
    { hasMotion = false } = {},
  ): Promise<RealBrowser> {
    const { chromium, alwaysEmulatesFocus } = loadPlaywright();
    const { child, port, sandboxNotice } = await startBrowser(executablePath, profile, [
      ...BROWSER_ARGS,
      '--headless=new',
      // A new profile would otherwise ask for the user's keychain on macOS, and for the keyring on a Linux desktop.
      '--use-mock-keychain',
      '--password-store=basic',
      ...(hasMotion ? [] : ['--force-prefers-reduced-motion']),
      'about:blank',
    ]);
    const options = { noDefaults: true };
    const browser = alwaysEmulatesFocus
      ? await chromium.connectOverCDP(await connectWithHiddenTabs(port), options)
      : await chromium.connectOverCDP(`http://127.0.0.1:${port}`, options);
    return new RealBrowser(child, browser, await browser.newBrowserCDPSession(), sandboxNotice);
  }

  /** The browser's main process. All its other processes descend from it. */
  get pid(): number {
    if (this.process.pid === undefined) throw new Error('the browser has not started');
    return this.process.pid;
  }

  /** Opens a tab in front of the others. Resolves once the page has its `window.tabraft`. */
  async openTab(url: string): Promise<Page> {
    const page = await this.newPage(url);
    await untilLoaded(page);
    return page;
  }

  /** Opens a tab with any page. Resolves once the tab exists. Call it for one tab at a time. */
  async newPage(url: string): Promise<Page> {
    const [context] = this.browser.contexts();
    if (context === undefined) throw new Error('the browser has no default context');
    const opened = context.waitForEvent('page');
    await this.session.send('Target.createTarget', { url });
    return opened;
  }

  /** Opens an empty tab in a context of its own, which shares nothing with the others. */
  async newPerson(): Promise<Page> {
    return (await this.browser.newContext()).newPage();
  }

  /** Freezes the tab's page and worker, as browsers do with background tabs. */
  async setFrozen(page: Page, frozen: boolean): Promise<void> {
    const session = await page.context().newCDPSession(page);
    await session.send('Page.setWebLifecycleState', { state: frozen ? 'frozen' : 'active' });
    await session.detach();
  }

  /** Kills the tab's process and closes the tab. */
  async crash(page: Page): Promise<void> {
    const crashed = page.waitForEvent('crash');
    // This navigation never completes, so wait for the crash event instead.
    page.goto('chrome://crash').catch(() => undefined);
    await crashed;
    await page.close();
  }

  /** Kills every process of the browser with SIGKILL. */
  async kill(): Promise<void> {
    const exited = new Promise((resolve) => this.process.once('exit', resolve));
    if (killTree(this.process, 'SIGKILL')) await exited;
  }

  async close(): Promise<void> {
    await this.browser.close();
    await this.kill();
  }
}

/**
 * Waits until the page has its `window.tabraft`. Rejects at once if the page says why it cannot start. It polls with
 * timers, because a hidden tab renders no frames.
 */
export async function untilLoaded(page: Page): Promise<void> {
  const hasStarted = (): boolean => {
    const fatal = document.querySelector('tabraft-app')?.fatal;
    if (fatal) throw new Error(`The page has not started: ${[fatal.title, ...fatal.problems].join(': ')}`);
    return 'tabraft' in window;
  };
  try {
    await page.waitForFunction(hasStarted, null, { polling: 100, timeout: LOAD_TIMEOUT_MS });
  } catch (error) {
    if (!(error instanceof loadPlaywright().errors.TimeoutError)) throw error;
    throw new Error(
      `${page.url()} did not load the tabraft lab within ${LOAD_TIMEOUT_MS / 1000} s. Is this the lab’s address?`,
      { cause: error },
    );
  }
}

/** Waits until the page's `tabraft.ready()` resolves, and returns its status. */
export async function untilReady(page: Page, timeoutMs: number): Promise<Status> {
  return page.evaluate((ms) => window.tabraft.ready(ms), timeoutMs);
}

export async function statusOf(page: Page): Promise<Status> {
  return page.evaluate(() => window.tabraft.status());
}
