import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ConsoleMessage, Page } from 'playwright';
import type { FaultRule, LinkCounters, NodeAction, Status, Tabraft } from '../../lab/model/api.ts';
import type { ClusterPort, MemberAction } from '../../lab/model/cluster-port.ts';
import { timeoutOf, unanswered, unreached, type Method } from '../../lab/model/endpoint.ts';
import { messageOf } from '../../core/common/error-text.ts';
import { RealBrowser, statusOf, untilLoaded, untilReady } from './browser.ts';

declare global {
  interface Window {
    tabraft: Tabraft;
  }
}

export const DRIVEN_ACTIONS: readonly MemberAction[] = [
  ...(['pause', 'resume', 'crash', 'restart', 'campaign', 'wipe'] as const),
  ...(['reload', 'freeze', 'thaw', 'kill-tab', 'open-tab', 'kill-browser'] as const),
];

export interface DrivenOptions {
  readonly executablePath: string;
  readonly url: string;
  readonly tabs: number;
  /** A sentence for the user, before the first tab opens. */
  onNotice(text: string): void;
  /** A line of a tab's console, with the name of its member. Null: the tab never became a member. */
  onLine(name: string | null, line: string): void;
  /** The next events that a member's node has recorded, as whole JSON lines. */
  onTrace(name: string, lines: string): void;
}

const READY_TIMEOUT_MS = 90_000;
const GRACE_MS = 3000;
const OTHERWISE_MS = 10_000;
/** How long to wait for the answer to a simple question. */
const RESPONSE_TIMEOUT_MS = 5000;
/**
 * How often to collect traces. A killed tab takes its last events with it. Most of them come back when the tab is
 * opened again.
 */
const TRACE_PERIOD_MS = 500;

interface Tab {
  /** Null: the tab was killed and not opened again. */
  page: Page | null;
  name: string | null;
  isFrozen: boolean;
  /** Console lines from before the member's name was known. */
  unnamed: string[];
}

const newTab = (): Tab => ({ page: null, name: null, isFrozen: false, unnamed: [] });

/**
 * Drives a cluster of tabs in a separate browser from outside. It can do to a tab everything that may happen to one.
 */
export class DrivenCluster implements ClusterPort {
  readonly #tabs: Tab[] = [];
  /** The number of the last collected event of each member. */
  readonly #traced = new Map<string, number>();
  #collecting: Promise<void> = Promise.resolve();
  #collector: ReturnType<typeof setInterval> | null = null;

  private constructor(
    private readonly options: DrivenOptions,
    private readonly profile: string,
    private browser: RealBrowser,
  ) {}

  /** Resolves once every tab is a settled member. */
  static async open(options: DrivenOptions): Promise<DrivenCluster> {
    const profile = await mkdtemp(join(tmpdir(), 'tabraft-driven-'));
    const browser = await RealBrowser.launch(options.executablePath, profile);
    if (browser.sandboxNotice !== null) options.onNotice(browser.sandboxNotice);
    const cluster = new DrivenCluster(options, profile, browser);
    try {
      await cluster.#openAll(options.tabs);
    } catch (error) {
      await cluster.close();
      throw error;
    }
    cluster.#collector = setInterval(() => {
      void cluster.collectTraces();
    }, TRACE_PERIOD_MS);
    return cluster;
  }

  async close(): Promise<void> {
    if (this.#collector !== null) clearInterval(this.#collector);
    await this.collectTraces();
    await this.browser.kill();
    for (const { unnamed } of this.#tabs)
      for (const line of unnamed.splice(0)) this.options.onLine(null, line);
    await rm(this.profile, { recursive: true, force: true, maxRetries: 5 });
  }

  /** Passes on the events that the nodes have recorded since the last call. */
  async collectTraces(): Promise<void> {
    this.#collecting = this.#collecting.then(async () => {
      await Promise.all(this.#tabs.map((tab) => this.#collectTrace(tab)));
    });
    await this.#collecting;
  }

  /** The recorded inputs of the cores, from each member whose tab answers. */
  async recordings(): Promise<{ readonly name: string; readonly text: string }[]> {
    const asked = this.#tabs.map(async ({ name, page, isFrozen }) => {
      if (name === null || page === null || isFrozen) return [];
      const recording = page.evaluate(() => window.tabraft.trace.recording()).catch(() => null); // crashed
      const text = await withTimeout(recording, READY_TIMEOUT_MS);
      return text === null ? [] : [{ name, text }];
    });
    return (await Promise.all(asked)).flat();
  }

  async status(): Promise<Status> {
    return this.#anywhere(statusOf);
  }

  async call(member: string, method: Method, args: readonly unknown[]): Promise<unknown> {
    const page = this.#tabs.find(({ name }) => name === member)?.page ?? null;
    if (page === null) return unreached(`No tab runs ${member} at the moment.`);
    const response = page.evaluate(callInPage, [method, args] as const).catch(() => null); // the tab is gone
    const result = await withTimeout(response, timeoutOf(args, OTHERWISE_MS) + GRACE_MS);
    if (result === null) return unanswered(`The tab of ${member} went away, or did not answer.`);
    if ('absent' in result) return unreached(`The tab of ${member} is still loading.`);
    if ('threw' in result) throw new Error(result.threw);
    return result.value;
  }

  async setRules(rules: readonly FaultRule[]): Promise<void> {
    await this.#anywhere((page) =>
      page.evaluate((all) => Promise.all(all.map((rule) => window.tabraft.faults.set(rule))), [...rules]),
    );
  }

  async clearRules(ids: readonly string[]): Promise<void> {
    if (ids.length === 0) return;
    await this.#anywhere((page) => page.evaluate((all) => window.tabraft.faults.clear(all), [...ids]));
  }

  async links(): Promise<LinkCounters[]> {
    // Asks every tab, because a tab's counters of the others are a second old and end with its page.
    const pages = this.#tabs.flatMap(({ page, isFrozen }) => (page === null || isFrozen ? [] : [page]));
    const asked = pages.map(async (page) => {
      const links = page.evaluate(() => window.tabraft.faults.links()).catch(() => null); // still loading
      return (await withTimeout(links, RESPONSE_TIMEOUT_MS)) ?? [];
    });
    return (await Promise.all(asked)).flat();
  }

  async act(action: MemberAction, member: string): Promise<void> {
    if (action === 'kill-browser') return this.#killBrowser();
    const tab = this.#tabs.find(({ name }) => name === member);
    if (tab === undefined) throw new Error(`No tab runs ${member}.`);
    if (action === 'open-tab') return this.#reopen(tab);
    const { page } = tab;
    if (page === null) throw new Error(`The tab of ${member} is closed.`);
    switch (action) {
      case 'reload':
        await page.reload();
        return this.#settle(tab, page);
      case 'freeze':
      case 'thaw':
        tab.isFrozen = action === 'freeze';
        return this.browser.setFrozen(page, tab.isFrozen);
      case 'kill-tab':
        tab.page = null;
        return this.browser.crash(page);
      default:
        await page.evaluate((what: NodeAction) => window.tabraft.node[what](), action);
        if (action === 'wipe') await this.#settle(tab, page);
    }
  }

  async #openAll(count: number): Promise<void> {
    while (this.#tabs.length < count) {
      const tab: Tab = newTab();
      this.#tabs.push(tab);
      await this.#reopen(tab);
    }
  }

  /** Opens a tab again. It takes any free member, which is its former one unless other tabs are closed too. */
  async #reopen(tab: Tab): Promise<void> {
    await this.#settle(tab, await this.#openPage(tab));
  }

  async #openPage(tab: Tab): Promise<Page> {
    const page = await this.browser.openTab(this.options.url);
    page.on('console', (message) => this.#onLine(tab, message));
    tab.isFrozen = false;
    tab.page = page;
    return page;
  }

  async #settle(tab: Tab, page: Page): Promise<void> {
    await untilLoaded(page);
    const { name } = await untilReady(page, READY_TIMEOUT_MS);
    tab.name = name;
    for (const line of tab.unnamed.splice(0)) this.options.onLine(name, line);
  }

  async #killBrowser(): Promise<void> {
    const count = this.#tabs.length;
    this.#tabs.splice(0);
    await this.browser.kill();
    this.browser = await RealBrowser.launch(this.options.executablePath, this.profile);
    const opened: { readonly tab: Tab; readonly page: Page }[] = [];
    for (let number = 0; number < count; number += 1) {
      const tab: Tab = newTab();
      opened.push({ tab, page: await this.#openPage(tab) });
      this.#tabs.push(tab);
    }
    // Waits only after all tabs are open, because one member alone has no quorum.
    await Promise.all(opened.map(({ tab, page }) => this.#settle(tab, page)));
  }

  async #collectTrace({ name, page, isFrozen }: Tab): Promise<void> {
    if (name === null || page === null || isFrozen) return;
    let end = Number.POSITIVE_INFINITY;
    for (;;) {
      const after = this.#traced.get(name) ?? 0;
      if (after >= end) return;
      // A stopped node or a loading page has no answer. The next call asks again.
      const asked = page.evaluate((seq) => window.tabraft.trace.page(seq), after).catch(() => null);
      const response = await withTimeout(asked, RESPONSE_TIMEOUT_MS);
      const next = response?.next ?? null;
      if (response === null || next === null) return;
      end = Math.min(end, response.newest ?? end);
      this.#traced.set(name, next);
      this.options.onTrace(name, response.lines);
    }
  }

  #onLine(tab: Tab, message: ConsoleMessage): void {
    const line = `${new Date().toISOString()} ${message.type()} ${message.text()}`;
    if (tab.name === null) tab.unnamed.push(line);
    else this.options.onLine(tab.name, line);
  }

  /** Asks one tab after the other until one answers. */
  async #anywhere<T>(ask: (page: Page) => Promise<T>): Promise<T> {
    let problem = 'No tab is open.';
    for (const { page, isFrozen } of this.#tabs) {
      if (page === null || isFrozen) continue;
      const asked = ask(page).then(
        (value) => ({ value }),
        (error: unknown) => {
          problem = messageOf(error);
          return null;
        },
      );
      const response = await withTimeout(asked, RESPONSE_TIMEOUT_MS);
      if (response !== null) return response.value;
    }
    throw new Error(problem);
  }
}

type CallResult = { readonly absent: true } | { readonly threw: string } | { readonly value: unknown };

/** Runs in the page. */
async function callInPage([method, args]: readonly [string, readonly unknown[]]): Promise<CallResult> {
  if (!('tabraft' in window)) return { absent: true };
  let target: unknown = window.tabraft;
  try {
    for (const name of method.split('.')) target = (target as Record<string, unknown>)[name];
    return { value: await (target as (...all: unknown[]) => Promise<unknown>)(...args) };
  } catch (error) {
    return { threw: String(error) };
  }
}

async function withTimeout<T>(work: Promise<T>, timeoutMs: number): Promise<T | null> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const silence = new Promise<null>((resolve) => {
    timer = setTimeout(() => resolve(null), timeoutMs);
  });
  const result = await Promise.race([work, silence]);
  clearTimeout(timer);
  return result;
}
