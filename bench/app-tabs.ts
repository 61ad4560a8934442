import { setTimeout as pause } from 'node:timers/promises';
import type { CDPSession, Page } from 'playwright';
import type { RealBrowser } from '../src/tools/drive/browser.ts';
import type { Load } from './load/load.ts';
import type { PageServer } from './page-server.ts';
import type { LoadResult } from './samples.ts';

/** As many as vote. */
const TABS = 3;
const POLL_MS = 50;
const FORM_TIMEOUT_MS = 60_000;

/** An emulated network between any two tabs. */
export interface Link {
  readonly roundTripMs: number;
  /** The share of packets that each end drops. */
  readonly lossPercent: number;
}

interface AppOptions {
  /** Each tab has storage of its own, and the tabs meet through the signaling server. */
  readonly areApart: boolean;
  readonly link?: Link;
  /** The tabs find no direct path. */
  readonly isRelayed?: true;
  readonly formTimeoutMs?: number | undefined;
}

/** The tabs have not become three voters with a leader in time. */
export class NotFormedError extends Error {}

/** Tabs of an app that has nothing but the library. They draw nothing. */
export class AppTabs {
  readonly pages: Page[] = [];
  readonly #sessions: CDPSession[] = [];
  #roles: { readonly leader: Page; readonly follower: Page } | null = null;

  private constructor(private readonly areApart: boolean) {}

  static async open(
    browser: RealBrowser,
    server: Pick<PageServer, 'url'>,
    { areApart, link, isRelayed, formTimeoutMs = FORM_TIMEOUT_MS }: AppOptions,
  ): Promise<AppTabs> {
    const tabs = new AppTabs(areApart);
    const timer = new AbortController();
    try {
      while (tabs.pages.length < TABS) await tabs.#addTab(browser, server);
      // Chromium emulates a network only for connections that start after the emulation.
      if (link !== undefined) await tabs.emulate(link);
      if (isRelayed) for (const page of tabs.pages) await page.evaluate(() => window.app.blockDirect());
      await Promise.race([tabs.#form(), failAfter(formTimeoutMs, timer.signal)]);
      return tabs;
    } catch (error) {
      await tabs.close();
      throw error;
    } finally {
      timer.abort();
    }
  }

  /** The tab that led when the cluster had formed. */
  get leader(): Page {
    return this.#formed().leader;
  }

  get follower(): Page {
    return this.#formed().follower;
  }

  /** Runs a load, without moving the tab to the foreground. */
  async putLoad(through: 'leader' | 'follower', load: Load): Promise<LoadResult> {
    return this[through].evaluate((what) => window.app.putLoad(what), load);
  }

  /** Changes the network of a cluster that was opened with a link. */
  async emulate(link: Link): Promise<void> {
    for (const [at, page] of this.pages.entries()) {
      const session = (this.#sessions[at] ??= await page.context().newCDPSession(page));
      await emulateLink(session, link);
    }
  }

  async close(): Promise<void> {
    // Pages of a closed browser cannot be closed again.
    await Promise.allSettled(this.pages.map((page) => (this.areApart ? page.context() : page).close()));
  }

  async #addTab(browser: RealBrowser, server: Pick<PageServer, 'url'>): Promise<void> {
    const page = await (this.areApart ? browser.newPerson() : browser.newPage('about:blank'));
    this.pages.push(page);
    await page.goto(server.url);
  }

  /** Polls until the cluster has formed. It rejects when the tabs are closed. */
  async #form(): Promise<void> {
    // Each cluster is a new one, though all have the same origin.
    const app = crypto.randomUUID();
    let invitation = '';
    for (const page of this.pages) {
      const given = [app, invitation, this.areApart] as const;
      invitation = await page.evaluate((all) => window.app.open(...all), given);
    }
    for (const page of this.pages)
      while (!(await page.evaluate((voters) => window.app.hasVoters(voters), TABS))) await pause(POLL_MS);
    while (this.#roles === null) {
      const leads = await Promise.all(this.pages.map((page) => page.evaluate(() => window.app.isLeader())));
      const leader = this.pages[leads.indexOf(true)];
      const follower = this.pages[leads.indexOf(false)];
      if (leader === undefined || follower === undefined) await pause(POLL_MS);
      else this.#roles = { leader, follower };
    }
  }

  #formed(): { readonly leader: Page; readonly follower: Page } {
    if (this.#roles === null) throw new Error('The cluster has not formed.');
    return this.#roles;
  }
}

/** Emulates one end of a link, for the WebRTC connections that the session's page makes afterwards. */
export async function emulateLink(session: CDPSession, { roundTripMs, lossPercent }: Link): Promise<void> {
  await session.send('Network.enable');
  await session.send('Network.emulateNetworkConditions', {
    offline: false,
    // Both ends delay a packet, on its way there and on its way back.
    latency: roundTripMs / 4,
    packetLoss: lossPercent,
    downloadThroughput: -1,
    uploadThroughput: -1,
  });
}

async function failAfter(timeoutMs: number, signal: AbortSignal): Promise<never> {
  await pause(timeoutMs, null, { signal });
  throw new NotFormedError(`The tabs have not formed a cluster within ${timeoutMs / 1000} s.`);
}
