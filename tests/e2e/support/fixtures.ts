import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test as base, expect, type BrowserContext, type Locator, type Page } from '@playwright/test';
import { LAUNCH } from './launch.ts';
import { keepBehind, openWindow, show } from './window.ts';
import { startServer, type RunningServer } from '../../../src/cli/serve/http.ts';
import type { Status, Tabraft } from '../../../src/lab/model/api.ts';
import { RealBrowser, untilLoaded } from '../../../src/cli/drive/browser.ts';

export const ROOT = join(import.meta.dirname, '../../..');

/**
 * The folder of the built lab. Tests get a copy of dist/ from the global setup, because `npm run client` and other commands
 * rewrite dist/ while tests load it.
 */
export const builtLab = (): string => process.env['TEST_LAB_DIR'] ?? join(ROOT, 'dist');

/** The server that `npm start` runs, over the built page; it can go away and come back on its port. */
export class TestServer {
  #running: RunningServer | null = null;
  #port = 0;

  constructor(
    private readonly configFile = join(ROOT, 'config.json'),
    private readonly distDir = builtLab(),
    private readonly algorithmFile: string | null = null,
  ) {}

  get url(): string {
    return `http://localhost:${this.#port}/`;
  }

  async start(): Promise<void> {
    this.#running = await startServer({
      port: this.#port,
      host: null,
      distDir: this.distDir,
      configFile: this.configFile,
      algorithmFile: this.algorithmFile,
    });
    this.#port = this.#running.port;
  }

  async stop(): Promise<void> {
    await this.#running?.close();
    this.#running = null;
  }
}

/** One tab and its node, in any browser that runs a script in its page. */
export class ScriptedTab {
  constructor(readonly page: Pick<Page, 'evaluate'>) {}

  async ready(timeoutMs = 60_000): Promise<Status> {
    return this.page.evaluate((ms) => window.tabraft.ready(ms), timeoutMs);
  }

  async status(): Promise<Status> {
    return this.page.evaluate(() => window.tabraft.status());
  }

  async link(): Promise<string> {
    return this.page.evaluate(() => window.tabraft.link());
  }

  async put(key: string, value: string | null, timeoutMs?: number): ReturnType<Tabraft['raft']['put']> {
    return this.page.evaluate(
      ([k, v, ms]) => window.tabraft.raft.put(k, v, ms === undefined ? {} : { timeoutMs: ms }),
      [key, value, timeoutMs] as const,
    );
  }

  async get(
    key: string,
    consistency: 'linearizable' | 'local' = 'linearizable',
  ): ReturnType<Tabraft['raft']['get']> {
    return this.page.evaluate(([k, c]) => window.tabraft.raft.get(k, { consistency: c }), [
      key,
      consistency,
    ] as const);
  }

  async log(): ReturnType<Tabraft['raft']['log']> {
    return this.page.evaluate(() => window.tabraft.raft.log());
  }
}

/** The views of the page, and what each shows beside the picture of the cluster. */
export const PLACES = {
  Start: [null],
  Learn: [null],
  Use: [null],
  Faults: [null],
  Inspect: ['Timeline', 'Logs', 'Tests', 'Metrics', 'Invariants'],
  Invite: [null],
} as const;

/** Shows a place beside the picture, as a person does. */
export async function goTo(
  page: Page,
  view: keyof typeof PLACES,
  place: string | null = null,
): Promise<void> {
  const press = async (navigation: string, name: string): Promise<void> =>
    page.getByRole('navigation', { name: navigation }).getByRole('button', { name }).click();
  await press('Views', view);
  if (place !== null) await press('Sections', place);
}

/** Searches the timeline's event list, and returns the matching rows. */
export async function searchEvents(page: Page, words: string): Promise<Locator> {
  await goTo(page, 'Inspect', 'Timeline');
  await page.getByRole('searchbox', { name: 'Search events' }).fill(words);
  const list = page.getByRole('listbox', { name: 'Event list' });
  await list.scrollIntoViewIfNeeded();
  return list.getByRole('option');
}

export async function showDetails(page: Page): Promise<void> {
  const details = page.getByRole('button', { name: 'Details', exact: true });
  if ((await details.getAttribute('aria-pressed')) === 'false') await details.click();
  await expect(details).toHaveAttribute('aria-pressed', 'true');
}

/** Opens what is folded below the stage. */
export async function openMembers(page: Page): Promise<void> {
  await showDetails(page);
  const folded = page.locator('tabraft-cluster details:not([open])');
  if ((await folded.count()) > 0) await folded.locator('summary').click();
}

/** A tab of a browser that Playwright drives. */
export class Tab extends ScriptedTab {
  constructor(override readonly page: Page) {
    super(page);
  }

  /** `prepare`: what is to be done to the page before it is loaded. */
  static async open(
    context: BrowserContext,
    url: string,
    prepare?: (page: Page) => Promise<unknown>,
  ): Promise<Tab> {
    const page = await context.newPage();
    await show(page);
    return Tab.#load(page, url, prepare);
  }

  /** Opens a tab that is hidden until the test calls `show`. */
  static async openBehind(context: BrowserContext, url: string): Promise<Tab> {
    return Tab.#load(await context.newPage(), url, keepBehind);
  }

  static async #load(
    page: Page,
    url: string,
    prepare: ((page: Page) => Promise<unknown>) | undefined,
  ): Promise<Tab> {
    await prepare?.(page);
    await page.goto(url);
    await untilLoaded(page);
    return new Tab(page);
  }

  /** Brings the tab to the front. Call it before you read or use a page that is behind others. */
  async show(): Promise<void> {
    await show(this.page);
  }

  async reload(): Promise<void> {
    await this.page.reload();
    await untilLoaded(this.page);
  }
}

/** Waits until the tab has a connection to each of so many others: a member is ready with fewer. */
export async function connectedTo(tab: ScriptedTab, others: number): Promise<void> {
  await expect
    .poll(async () => (await tab.status()).peers.map(({ state }) => state))
    .toEqual(Array(others).fill('connected'));
}

/**
 * Waits for direct links to so many tabs. A fallback opens first. An attempt that fails takes 15 seconds, and the next one
 * starts 15 seconds later.
 */
export async function directTo(tab: ScriptedTab, others: number): Promise<void> {
  await expect
    .poll(async () => (await tab.status()).peers.map(({ path }) => path), { timeout: 90_000 })
    .toEqual(Array(others).fill('direct'));
}

/**
 * Opens tabs one after the other and waits until each is a settled member. A single one shows. Several are hidden until the
 * test calls `show`.
 */
export async function openCluster(context: BrowserContext, url: string, count: number): Promise<Tab[]> {
  const tabs: Tab[] = [];
  for (let opened = 0; opened < count; opened += 1) {
    const tab = await (count === 1 ? Tab.open(context, url) : Tab.openBehind(context, url));
    await tab.ready();
    tabs.push(tab);
  }
  return tabs;
}

/** The same in a browser as a person runs it, all at once. */
export async function openTabs(browser: RealBrowser, url: string, count: number): Promise<Tab[]> {
  const tabs: Tab[] = [];
  for (let opened = 0; opened < count; opened += 1) tabs.push(new Tab(await browser.openTab(url)));
  await Promise.all(tabs.map((tab) => tab.ready()));
  return tabs;
}

export async function leaderOf<T extends ScriptedTab>(tabs: readonly T[]): Promise<T> {
  for (const tab of tabs) if ((await tab.status()).role === 'leader') return tab;
  throw new Error('none of the tabs leads');
}

/** Waits until exactly one of the tabs leads and all know it; returns it. */
export async function agreedLeader<T extends ScriptedTab>(tabs: readonly T[]): Promise<T> {
  await expect
    .poll(async () => {
      const all = await Promise.all(tabs.map((tab) => tab.status()));
      const known = new Set(all.map((status) => status.leader));
      return (
        all.filter((status) => status.role === 'leader').length === 1 && known.size === 1 && !known.has(null)
      );
    })
    .toBe(true);
  return leaderOf(tabs);
}

interface Fixtures {
  server: TestServer;
  context: BrowserContext;
  /** Other browsers, each with nothing of its own yet. They are gone with the test, for their tabs would run on. */
  otherBrowser: () => Promise<BrowserContext>;
  /** A directory for a browser profile on disk. */
  profile: string;
  /** As a person runs it: one tab shows, and the others are hidden. */
  realBrowser: RealBrowser;
}

export const test = base.extend<Fixtures>({
  server: async ({}, use) => {
    const server = new TestServer();
    await server.start();
    await use(server);
    await server.stop();
  },
  profile: async ({}, use) => {
    const directory = await mkdtemp(join(tmpdir(), 'tabraft-profile-'));
    await use(directory);
    await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  },
  realBrowser: async ({ profile }, use) => {
    const browser = await RealBrowser.launch(LAUNCH.executablePath, profile);
    await use(browser);
    await browser.close();
  },
  context: async ({ browser, serviceWorkers }, use) => {
    const context = await openWindow(browser, { serviceWorkers });
    await use(context);
    await context.close();
  },
  otherBrowser: async ({ browser, serviceWorkers }, use) => {
    const contexts: BrowserContext[] = [];
    await use(async () => {
      const context = await openWindow(browser, { serviceWorkers });
      contexts.push(context);
      return context;
    });
    for (const context of contexts) await context.close();
  },
});

export { expect };
