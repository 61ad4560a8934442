import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright';
import { findOrInstallBrowser } from '../scripts/browser.mjs';
import { ROOT } from '../scripts/setup.mjs';
import type { Config } from '../src/config/schema.ts';
import { decodeText } from '../src/text/decode.ts';
import { RealBrowser } from '../src/tools/drive/browser.ts';
import { AppTabs, type Link } from './app-tabs.ts';
import { buildLoad, buildPage, buildProduct, type BenchPage } from './build.ts';
import { ClusterTabs, type ClusterOptions, type ClusterTools } from './cluster-tabs.ts';
import { extract, SERVER_ENTRY, type Commit } from './earlier.ts';
import { BaselineTabs } from './baseline-tabs.ts';
import { servePage, type PageServer } from './page-server.ts';

/**
 * Runs one browser, set up like a person's, for everything that is measured in tabs. Baseline and figure then have the
 * same conditions. Each part is created on first use.
 */
export class Testbed {
  readonly #directory: Promise<string> = mkdtemp(join(tmpdir(), 'tabraft-bench-'));
  #browser: Promise<RealBrowser> | null = null;
  #emptyPage: Promise<Page> | null = null;
  #bareAnimation: Promise<Page> | null = null;
  readonly #pageServers = new Map<BenchPage, Promise<PageServer>>();
  #productDir: Promise<string> | null = null;
  #loadScript: Promise<string> | null = null;
  #closing: Promise<void> | null = null;
  #earlier: Testbed | null = null;
  #configs = 0;

  /** `root`: the directory with the sources to measure. */
  constructor(
    private readonly tell: (text: string) => void,
    private readonly root: string = ROOT,
  ) {}

  /** Returns a testbed for the sources of one earlier commit. It closes with this one. */
  async earlier(commit: Commit): Promise<Testbed> {
    const root = join(await this.#directory, 'earlier');
    this.#checkOpen();
    if (this.#earlier === null) {
      extract(commit, root);
      this.#earlier = new Testbed((text) => this.tell(`${commit.name}: ${text}`), root);
    }
    return this.#earlier;
  }

  /** Opens a cluster of `tabs` settled members. */
  async openCluster(options: ClusterOptions): Promise<ClusterTabs> {
    const cluster = await this.serveCluster(options);
    try {
      for (let tab = 0; tab < options.tabs; tab += 1) await cluster.openTab();
    } catch (error) {
      await cluster.close();
      throw error;
    }
    return cluster;
  }

  /** Starts only the server of a cluster. Tabs can be opened later. */
  async serveCluster(options: Omit<ClusterOptions, 'tabs'>): Promise<ClusterTabs> {
    this.#checkOpen();
    const productDir = await (this.#productDir ??= this.#buildProduct());
    const loadScript = await this.loadScript();
    const browser = await this.browser();
    const configFile = await this.#writeConfig(options.amend ?? ((config) => config));
    const { startServer } = await this.#server();
    return ClusterTabs.serve({ browser, startServer, productDir, loadScript, configFile }, options);
  }

  /** Opens a cluster of an app that has nothing but the library. All tabs vote. */
  async openApp(of: 'one browser' | 'people' = 'one browser'): Promise<AppTabs> {
    const server = await this.serve('app');
    return AppTabs.open(await this.browser(), server, { areApart: of === 'people' });
  }

  /** Opens such a cluster for three people, with an emulated network between them. */
  async openAppOver(link: Link, formTimeoutMs?: number): Promise<AppTabs> {
    const server = await this.serve('app');
    return AppTabs.open(await this.browser(), server, { areApart: true, link, formTimeoutMs });
  }

  /** The address of the app's page, whose server also does signaling. */
  async appUrl(): Promise<string> {
    return (await this.serve('app')).url;
  }

  /** Opens the page of an app, without a cluster. */
  async openAppPage(): Promise<Page> {
    const { url } = await this.serve('app');
    const page = await (await this.browser()).newPage('about:blank');
    await page.goto(url);
    return page;
  }

  async openBaseline(tabs: number): Promise<BaselineTabs> {
    const server = await this.serve('baseline');
    return BaselineTabs.open(await this.browser(), server, tabs);
  }

  /** Returns how long the baseline's tabs take to open, in milliseconds. */
  async timeBaseline(tabs: number): Promise<number> {
    const server = await this.serve('baseline');
    return BaselineTabs.timeOpening(await this.browser(), server, tabs);
  }

  /** Runs `use` with a cluster and a baseline that have the same number of tabs. */
  async withBoth<T>(
    options: ClusterOptions,
    use: (cluster: ClusterTabs, baseline: BaselineTabs) => Promise<T>,
  ): Promise<T> {
    const baseline = await this.openBaseline(options.tabs);
    const cluster = await this.openCluster(options);
    try {
      return await use(cluster, baseline);
    } finally {
      await cluster.close();
      await baseline.close();
    }
  }

  async browser(): Promise<RealBrowser> {
    this.#checkOpen();
    return (this.#browser ??= this.#launch());
  }

  /**
   * Ends the browser. The next use starts another one. A closed tab's process may live on for a while, and its memory
   * would count as that of the tabs that are there.
   */
  async endBrowser(): Promise<void> {
    const browser = await this.#browser;
    this.#browser = null;
    this.#emptyPage = null;
    this.#bareAnimation = null;
    await browser?.kill();
  }

  /** Shows an empty page in the foreground, which hides all other tabs. */
  async showEmptyPage(): Promise<Page> {
    const page = await (this.#emptyPage ??= this.browser().then((browser) => browser.newPage('about:blank')));
    await page.bringToFront();
    return page;
  }

  /** Shows a page with a bare animation in the foreground, which hides all other tabs. */
  async showBareAnimation(): Promise<Page> {
    const page = await (this.#bareAnimation ??= this.#openBareAnimation());
    await page.bringToFront();
    return page;
  }

  async #openBareAnimation(): Promise<Page> {
    const page = await (await this.browser()).newPage('about:blank');
    await page.evaluate(await this.loadScript());
    await page.evaluate(() => window.bench.animateBare());
    return page;
  }

  private async loadScript(): Promise<string> {
    return (this.#loadScript ??= buildLoad());
  }

  private async serve(page: BenchPage): Promise<PageServer> {
    this.#checkOpen();
    const server = this.#pageServers.get(page) ?? this.#serve(page);
    this.#pageServers.set(page, server);
    return server;
  }

  /** Ends everything that is running. Nothing can be started afterwards. */
  async close(): Promise<void> {
    await (this.#closing ??= this.#close());
  }

  async #close(): Promise<void> {
    await this.#earlier?.close();
    const [browser, ...servers] = await Promise.allSettled([this.#browser, ...this.#pageServers.values()]);
    if (browser.status === 'fulfilled') await browser.value?.kill();
    for (const server of servers) if (server.status === 'fulfilled') await server.value.close();
    // A pending build still writes to the directory.
    await Promise.allSettled([this.#productDir, this.#loadScript]);
    await rm(await this.#directory, { recursive: true, force: true, maxRetries: 5 });
  }

  #checkOpen(): void {
    if (this.#closing !== null) throw new Error('The testbed is closed.');
  }

  async #server(): Promise<Pick<ClusterTools, 'startServer'>> {
    // The tests bundle this command, and a bundler follows only a literal path.
    if (this.root === ROOT) return import('../signaling/http.ts');
    const url = pathToFileURL(join(this.root, SERVER_ENTRY)).href;
    return (await import(url)) as Pick<ClusterTools, 'startServer'>;
  }

  async #launch(): Promise<RealBrowser> {
    return RealBrowser.launch(findOrInstallBrowser(), join(await this.#directory, 'profile'));
  }

  async #buildProduct(): Promise<string> {
    this.tell('building the page');
    const outDir = join(await this.#directory, 'product');
    await buildProduct(this.root, outDir);
    return outDir;
  }

  async #serve(page: BenchPage): Promise<PageServer> {
    const outDir = join(await this.#directory, page);
    await buildPage(this.root, page, outDir);
    return servePage(outDir);
  }

  async #writeConfig(amend: (config: Config) => Config): Promise<string> {
    const config = JSON.parse(decodeText(await readFile(join(this.root, 'config.json')))) as Config;
    this.#configs += 1;
    const file = join(await this.#directory, `config-${this.#configs}.json`);
    await writeFile(file, JSON.stringify(amend(config)));
    return file;
  }
}
