import { setTimeout as pause } from 'node:timers/promises';
import type { Page } from 'playwright';
import { emulateLink, type Link } from './distance.ts';
import type { Load } from './load/load.ts';
import { forceTurn } from './force-turn.ts';
import type { LoadResult } from './samples.ts';
import { Tabs } from './tabs.ts';

const VOTERS = 3;
const POLL_MS = 50;
const FORM_TIMEOUT_MS = 60_000;

export interface AppOptions {
  readonly link?: Link;
  /** The tabs find no direct path. */
  readonly isRelayed?: boolean;
}

/** Tabs of an app that has only the library and draws nothing. Tabs that are apart meet at the signaling server. */
export class AppTabs extends Tabs {
  #roles: { readonly leader: Page; readonly follower: Page } | null = null;

  /** Opens the pages, but no cluster. */
  async load(count: number, { link, isRelayed }: AppOptions = {}): Promise<void> {
    await this.addEmptyTabs(count);
    for (const page of this.pages) await page.goto(this.url);
    // Chromium emulates a network only for connections that start after the emulation.
    if (link !== undefined)
      for (const page of this.pages) await emulateLink(await page.context().newCDPSession(page), link);
    if (isRelayed) for (const page of this.pages) await page.evaluate(forceTurn);
  }

  /** Opens a cluster of three voters. */
  async open(options: AppOptions = {}): Promise<this> {
    const timer = new AbortController();
    return this.prepare(async () => {
      await this.load(VOTERS, options);
      await Promise.race([this.#form(), failAfter(FORM_TIMEOUT_MS, timer.signal)]);
    }).finally(() => timer.abort());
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

  /** Polls until the cluster has formed. It rejects when the tabs are closed. */
  async #form(): Promise<void> {
    // All clusters share one origin, so each needs its own app name.
    const app = crypto.randomUUID();
    let invitation = '';
    for (const page of this.pages) {
      const given = [app, invitation, this.areApart] as const;
      invitation = await page.evaluate((all) => window.app.open(...all), given);
    }
    const size = [this.pages.length, VOTERS] as const;
    for (const page of this.pages)
      while (!(await page.evaluate((all) => window.app.hasFormed(...all), size))) await pause(POLL_MS);
    while (this.#roles === null) {
      const roles = await Promise.all(this.pages.map((page) => page.evaluate(() => window.app.role())));
      const leader = this.pages[roles.indexOf('leader')];
      const follower = this.pages[roles.indexOf('follower')];
      if (leader === undefined || follower === undefined) await pause(POLL_MS);
      else this.#roles = { leader, follower };
    }
  }

  #formed(): { readonly leader: Page; readonly follower: Page } {
    if (this.#roles === null) throw new Error('The cluster has not formed.');
    return this.#roles;
  }
}

async function failAfter(timeoutMs: number, signal: AbortSignal): Promise<never> {
  await pause(timeoutMs, null, { signal });
  throw new Error(`The tabs have not formed a cluster within ${timeoutMs / 1000} s.`);
}
