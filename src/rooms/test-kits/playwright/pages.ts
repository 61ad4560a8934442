import type { Browser, BrowserContext, Page } from '@playwright/test';
import { checkOptions, Conductor, countOf } from '../conductor/conductor.ts';
import { TestSession } from '../conductor/session.ts';
import { BINDING, KEEPER, WORKER_PATH, type PageMessage } from './bridge.ts';
import { digestOf } from './digest.ts';
import { PageTab } from './page-tab.ts';
import { loginOf, type StorageState } from './saved-login.ts';
import type { PageOptions, Tabraft } from './types.ts';

/** The maximum clock skew between pages: `Date.now` rounds to milliseconds, and Firefox adds up to 1 ms of jitter. */
const CLOCK_ERROR_MS = 2;

const IS_LAB =
  'is the lab, but tabraft/playwright is for apps that call openCluster. Test the lab with plain Playwright and ' +
  'window.tabraft (docs/testing/consistency-tests.md).';
const NEEDS_CLUSTER =
  'openPeople and invitation wait until the page calls openCluster. If the app needs a click first, use openPerson.';

/** The built files that run in the browser. */
export interface KitScripts {
  readonly page: string;
  readonly worker: string;
}

/** The pages of one test. */
export class Pages extends Conductor<Page, PageTab> implements Tabraft {
  readonly #attached = new Set<BrowserContext>();
  /** The browser contexts that the kit created. */
  readonly #people: BrowserContext[] = [];
  /** The pages whose invitation the test waits for. */
  readonly #awaited = new Set<Page>();

  constructor(
    private readonly browser: Browser,
    private readonly scripts: KitScripts,
    seed: number,
    private readonly storageState?: StorageState,
  ) {
    const now = (): number => performance.now();
    const sleep = (delayMs: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, delayMs));
    super(new TestSession({ seed, clockErrorMs: CLOCK_ERROR_MS, now, sleep, realNow: now, digestOf }), [
      'reload',
    ]);
  }

  async attach(context: BrowserContext): Promise<void> {
    if (this.#attached.has(context)) return;
    this.#attached.add(context);
    for (const page of context.pages()) this.#tabFor(page);
    context.on('page', (page) => this.#tabFor(page));
    await context.exposeBinding(BINDING, ({ page, frame }, message: PageMessage) =>
      this.#tabFor(page).onMessage(frame, message),
    );
    await context.addInitScript({ path: this.scripts.page });
    await context.route(`**${WORKER_PATH}`, (route) =>
      route.fulfill({
        path: this.scripts.worker,
        contentType: 'text/javascript',
        // A cross-origin isolated page refuses to start a worker without this header.
        headers: { 'Cross-Origin-Embedder-Policy': 'require-corp' },
      }),
    );
  }

  async openPerson(url: string, options?: PageOptions): Promise<Page> {
    return this.#open(await this.#addPerson(), url, options);
  }

  async openKeeper(url: string, options?: PageOptions): Promise<Page> {
    const context = await this.#addPerson();
    await context.addInitScript(`globalThis.${KEEPER} = true;`);
    return this.#open(context, url, options);
  }

  async openTab(beside: Page, url?: string, options?: PageOptions): Promise<Page> {
    this.tabOf(beside);
    return this.#open(beside.context(), url ?? beside.url(), options);
  }

  async openPeople(count: number, url: string, link?: (invitation: string) => string): Promise<never> {
    countOf('count', count, 1);
    const first = await this.openPerson(url);
    const invitation = await this.invitation(first);
    const address = link?.(invitation) ?? url.replace(/#.*/, '') + invitation;
    const pages = [first];
    while (pages.length < count) {
      const page = await this.openPerson(address);
      pages.push(page);
      if ((await this.invitation(page)) !== invitation)
        throw new Error(
          `openPeople: the page at ${address} has opened another cluster. Pass the app's own link.`,
        );
      await this.ready(pages);
    }
    return pages as never;
  }

  async invitation(page: Page): Promise<string> {
    const tab = this.tabOf(page);
    const find = async (): Promise<string | undefined> =>
      (await this.session.statusesOf(tab)).at(-1)?.invitation;
    if ((await page.locator('body > tabraft-app').count()) > 0)
      throw new Error(`The page at ${page.url()} ${IS_LAB}`);
    this.#awaited.add(page);
    try {
      return await this.poll(`The page at ${page.url()} has opened no cluster`, [tab], find);
    } finally {
      this.#awaited.delete(page);
    }
  }

  /**
   * Throws a descriptive error if the test is still waiting for a page to open a cluster. Playwright's default test
   * timeout expires before that wait can report its own error.
   */
  explainTimeout(): void {
    const [page] = this.#awaited;
    if (page !== undefined)
      throw new Error(`The page at ${page.url()} has opened no cluster. ${NEEDS_CLUSTER}`);
  }

  async crash(page: Page): Promise<void> {
    this.tabOf(page);
    await this.session.flush();
    const devTools = await page.context().newCDPSession(page);
    const crashed = page.waitForEvent('crash');
    devTools.send('Page.crash').catch(() => undefined); // A page that has crashed does not respond.
    await crashed;
    await page.close();
  }

  async close(): Promise<void> {
    await Promise.all(this.#people.map((context) => context.close()));
  }

  async #addPerson(): Promise<BrowserContext> {
    const options = this.storageState ? { storageState: await loginOf(this.storageState) } : {};
    const context = await this.browser.newContext(options);
    this.#people.push(context);
    await this.attach(context);
    return context;
  }

  async #open(context: BrowserContext, url: string, options: PageOptions = {}): Promise<Page> {
    checkOptions('options', options, ['name']);
    if (typeof url !== 'string') throw new TypeError('url: expected the address of a page');
    const name = options.name === undefined ? undefined : this.session.nameFor(options.name);
    const page = await context.newPage();
    const tab = this.#tabFor(page);
    tab.name = name ?? tab.name;
    await page.goto(url);
    return page;
  }

  #tabFor(page: Page): PageTab {
    if (!this.handles.has(page))
      this.add(page, new PageTab(this.session.nameFor(undefined), page, this.session));
    return this.tabOf(page);
  }
}
