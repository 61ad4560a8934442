import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ConsoleMessage, Page } from 'playwright';
import type {
  FaultRule,
  LinkCounters,
  NodeAction,
  Status,
  TestReport,
  TestRunOptions,
  TracePage,
  WriteResult,
} from '../../lab/model/api.ts';
import type { ClusterPort, MemberAction } from '../../harness/cluster/cluster-port.ts';
import { timeoutOf, unanswered, unreached, type Method } from '../../harness/cluster/endpoint.ts';
import type { TestProgress } from '../../harness/engine/test-run.ts';
import { TraceMonitor } from '../../harness/engine/trace-monitor.ts';
import { ENDLESS_LOOP } from '../../harness/module/path.ts';
import { messageOf } from '../../core/common/error-text.ts';
import { RealBrowser, statusOf, untilLoaded, untilReady } from './browser.ts';

export const DRIVEN_ACTIONS: readonly MemberAction[] = [
  ...(['pause', 'resume', 'crash', 'restart', 'campaign', 'wipe'] as const),
  ...(['reload', 'freeze', 'thaw', 'kill-tab', 'open-tab', 'kill-browser'] as const),
];

export class ModuleHangs extends Error {}

export interface DrivenOptions {
  readonly executablePath: string;
  readonly url: string;
  readonly tabs: number;
  /** Called with a notice for the user, such as a sandbox warning. */
  onNotice(text: string): void;
  /** Called for each line in a tab's console. `name` is the tab's member, or null if it never became one. */
  onLine(name: string | null, line: string): void;
  /** Called with the new trace events of a member's node, as complete JSON lines. */
  onTrace(name: string, lines: string): void;
}

const READY_TIMEOUT_MS = 90_000;
const GRACE_MS = 3000;
const OTHERWISE_MS = 10_000;
/** The timeout for a simple query to a page. */
const RESPONSE_TIMEOUT_MS = 5000;
/** How often to collect traces. A killed tab's last events are missed, but most are recovered when it reopens. */
const TRACE_PERIOD_MS = 500;
const PROGRESS_PERIOD_MS = 250;
const CHANGE_RETRY_MS = 100;

interface Tab {
  /** Null: the tab was killed and not opened again. */
  page: Page | null;
  name: string | null;
  isFrozen: boolean;
  /** Console lines from before the member's name was known. */
  unnamed: string[];
}

const newTab = (): Tab => ({ page: null, name: null, isFrozen: false, unnamed: [] });

/** Drives a cluster of tabs in a separate browser. It can also reload, freeze and kill the tabs. */
export class DrivenCluster implements ClusterPort {
  readonly #tabs: Tab[] = [];
  readonly traces = new TraceMonitor({
    from: 'start',
    page: (name, after) => this.#tracePage(name, after),
    onLines: (name, lines) => this.options.onTrace(name, lines),
  });
  readonly #hang = new AbortController();
  /** Aborts when a tab reports that the user's algorithm blocks its worker. */
  readonly hang = this.#hang.signal;
  #isClosed = false;

  private constructor(
    private readonly options: DrivenOptions,
    private readonly profile: string,
    private browser: RealBrowser,
  ) {}

  /** Starts the browser and opens the tabs. Resolves once every tab has joined and is ready. */
  static async open(options: DrivenOptions): Promise<DrivenCluster> {
    const profile = await mkdtemp(join(tmpdir(), 'tabraft-driven-'));
    const browser = await RealBrowser.launch(options.executablePath, profile);
    if (browser.sandboxNotice !== null) options.onNotice(browser.sandboxNotice);
    const cluster = new DrivenCluster(options, profile, browser);
    try {
      await Promise.race([cluster.#openAll(options.tabs), once(cluster.hang, 'abort')]);
      if (cluster.hang.aborted) throw new ModuleHangs('The cluster did not form, because a node hangs.');
    } catch (error) {
      await cluster.close();
      throw error;
    }
    void cluster.#collectTraces();
    return cluster;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.traces.read(this.#names());
    await this.browser.kill();
    for (const { unnamed } of this.#tabs)
      for (const line of unnamed.splice(0)) this.options.onLine(null, line);
    await rm(this.profile, { recursive: true, force: true, maxRetries: 5 });
  }

  /** Opens another tab and promotes it. Returns the function that removes the member and closes its tab. */
  async addVoter(): Promise<() => Promise<void>> {
    const tab = newTab();
    this.#tabs.push(tab);
    await this.#reopen(tab);
    const name = tab.name ?? '';
    await this.#changeMember('promote', name, 'voter');
    return async () => {
      await this.traces.read([name]);
      this.#tabs.splice(this.#tabs.indexOf(tab), 1);
      await tab.page?.close();
      await this.#changeMember('removeMember', name, undefined);
    };
  }

  /** Fetches the recording of the Raft core's inputs from each tab that responds. */
  async recordings(): Promise<{ readonly name: string; readonly text: string }[]> {
    const asked = this.#tabs.map(async ({ name, page, isFrozen }) => {
      if (name === null || page === null || isFrozen) return [];
      const recording = page.evaluate(() => window.tabraft.trace.recording()).catch(() => null); // crashed
      const text = await withTimeout(recording, READY_TIMEOUT_MS);
      return text === null ? [] : [{ name, text }];
    });
    return (await Promise.all(asked)).flat();
  }

  /** Runs the test `simulation` in a tab, so that the module never runs with the user's privileges. */
  async simulate(
    options: TestRunOptions,
    signal: AbortSignal,
    onProgress: (progress: TestProgress) => void,
  ): Promise<TestReport> {
    const page = this.#tabs[0]?.page ?? null;
    if (page === null) throw new Error('No tab is open.');
    const progress = await page.evaluateHandle(() => ({ fraction: 0, text: 'starting' }));
    const running = page.evaluate(
      ([given, latest]) =>
        window.tabraft.tests.run('simulation', {
          ...given,
          onProgress: (now) => void Object.assign(latest, now),
        }),
      [options, progress] as const,
    );
    for (;;) {
      const report = await withTimeout(running, PROGRESS_PERIOD_MS);
      if (report !== null) return report;
      if (signal.aborted) await page.evaluate(() => window.tabraft.tests.cancel());
      else onProgress(await progress.jsonValue());
    }
  }

  async status(): Promise<Status> {
    return this.#anywhere(statusOf);
  }

  async call(member: string, method: Method, args: readonly unknown[]): Promise<unknown> {
    const page = this.#tabs.find(({ name }) => name === member)?.page ?? null;
    if (page === null) return unreached(`No tab runs ${member} at the moment.`);
    const response = page.evaluate(callInPage, [method, args] as const).catch(() => null); // the tab is gone
    const result = await withTimeout(response, timeoutOf(args, OTHERWISE_MS) + GRACE_MS);
    if (result === null) return unanswered(`The tab of ${member} closed or did not respond.`);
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
    // Ask every tab, because a tab's view of the others' counters lags by a second and is lost when it unloads.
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

  /**
   * Reopens a tab. It resumes any stored member that is not running, so it may get a different one if several tabs are
   * closed.
   */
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

  /**
   * Retries a membership change until it takes effect. The leader refuses one while a learner is catching up or another
   * change is in progress.
   */
  async #changeMember(
    change: 'promote' | 'removeMember',
    name: string,
    wanted: 'voter' | undefined,
  ): Promise<void> {
    const deadline = performance.now() + READY_TIMEOUT_MS;
    while ((await this.status()).members.find((member) => member.name === name)?.kind !== wanted) {
      if (performance.now() > deadline) throw new Error(`${change}("${name}") did not succeed in time.`);
      await this.#tabs[0]?.page?.evaluate(
        ([call, member]): Promise<WriteResult> => window.tabraft.raft[call](member),
        [change, name] as const,
      );
      await sleep(CHANGE_RETRY_MS);
    }
  }

  async #collectTraces(): Promise<void> {
    while (!this.#isClosed) {
      await this.traces.read(this.#names());
      await sleep(TRACE_PERIOD_MS, undefined, { ref: false });
    }
  }

  async #tracePage(member: string, after: number): Promise<TracePage | null> {
    const { page = null, isFrozen = false } = this.#tabs.find(({ name }) => name === member) ?? {};
    if (page === null || isFrozen) return null;
    // Return null if the node has stopped or the page is loading. The next poll tries again.
    return withTimeout(
      page.evaluate(joinTracePages, after).catch(() => null),
      RESPONSE_TIMEOUT_MS,
    );
  }

  #names(): string[] {
    return this.#tabs.flatMap(({ name }) => name ?? []);
  }

  #onLine(tab: Tab, message: ConsoleMessage): void {
    const line = `${new Date().toISOString()} ${message.type()} ${message.text()}`;
    if (tab.name === null) tab.unnamed.push(line);
    else this.options.onLine(tab.name, line);
    if (this.hang.aborted || !line.includes(ENDLESS_LOOP)) return;
    this.options.onNotice(message.text());
    this.#hang.abort();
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

/** Runs in the tab. Batches trace pages for up to 250 ms, because a Playwright call costs more than reading one. */
async function joinTracePages(after: number): Promise<TracePage> {
  const deadline = performance.now() + 250;
  const joined = await window.tabraft.trace.page(after);
  while (joined.next !== null && joined.next < (joined.newest ?? 0) && performance.now() < deadline) {
    const { lines, next } = await window.tabraft.trace.page(joined.next);
    if (next === null) break;
    joined.lines += lines;
    joined.next = next;
  }
  return joined;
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
