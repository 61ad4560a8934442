import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Page } from 'playwright';
import { findOrInstallBrowser } from '../../scripts/browser.mjs';
import { ROOT } from '../../scripts/setup/setup.mjs';
import type * as Files from '../../src/cli/serve/app-files.ts';
import type * as Server from '../../src/cli/serve/http.ts';
import { RealBrowser } from '../../src/cli/drive/browser.ts';
import { AppTabs, type AppOptions } from './app-tabs.ts';
import { buildLoad, buildPage, buildProduct, type BenchPage } from './build.ts';
import { ClusterTabs, type ClusterOptions } from './cluster-tabs.ts';
import { extract, importFromServer, type Commit } from './earlier.ts';
import { BaselineTabs } from './baseline-tabs.ts';
import { serveDeployed, servePage, type PageServer } from './page-server.ts';
import { buildComparedApps } from './peers/build.ts';

/** `peers`: the apps that compare tabraft with other products, each in a folder. */
type Site = BenchPage | 'peers';

/**
 * Builds and serves the pages of one commit, and runs one browser for all of them. A figure and its baseline therefore
 * have the same conditions. Each part is created on first use.
 */
export class Testbed {
  readonly #directory: Promise<string> = mkdtemp(join(tmpdir(), 'tabraft-bench-'));
  #browser: Promise<RealBrowser> | null = null;
  #emptyPage: Promise<Page> | null = null;
  #bareAnimation: Promise<Page> | null = null;
  readonly #pageServers = new Map<Site, Promise<PageServer>>();
  #productDir: Promise<string> | null = null;
  #loadScript: Promise<string> | null = null;
  readonly #children = new AbortController();
  #closing: Promise<void> | null = null;
  readonly #earlier = new Map<string, Testbed>();

  /** `root`: the directory with the sources to measure. */
  constructor(
    private readonly tell: (text: string) => void,
    readonly root: string = ROOT,
  ) {}

  /** Returns a testbed for the sources of an earlier commit. It closes with this one. */
  async earlier(commit: Commit): Promise<Testbed> {
    const root = join(await this.#directory, commit.hash);
    this.#checkOpen();
    let testbed = this.#earlier.get(commit.hash);
    if (testbed === undefined) {
      extract(commit, root);
      testbed = new Testbed((text) => this.tell(`${commit.name}: ${text}`), root);
      this.#earlier.set(commit.hash, testbed);
    }
    return testbed;
  }

  /** Opens a cluster of `tabs` settled members of the lab. With 0 tabs, it starts only the server. */
  async openCluster({ tabs, algorithmFile }: ClusterOptions): Promise<ClusterTabs> {
    this.#checkOpen();
    const distDir = await (this.#productDir ??= this.#buildProduct());
    const loadScript = await this.loadScript();
    const browser = await this.browser();
    const configFile = join(this.root, 'config.json');
    const { startServer } = await this.#server();
    const server = await startServer({
      port: 0,
      host: null,
      distDir,
      configFile,
      algorithmFile: algorithmFile ?? null,
    });
    const cluster = new ClusterTabs(browser, server, loadScript);
    return cluster.prepare(() => cluster.growTo(tabs));
  }

  /** Opens three voters of an app that has only the library. */
  async openApp(of: 'one browser' | 'people' = 'one browser', options?: AppOptions): Promise<AppTabs> {
    return new AppTabs(await this.browser(), await this.urlOf('app'), of === 'people').open(options);
  }

  async openBaseline(tabs: number): Promise<BaselineTabs> {
    const baseline = new BaselineTabs(await this.browser(), await this.urlOf('baseline'));
    return baseline.prepare(() => baseline.open(tabs));
  }

  /** Runs `use` with a cluster and a baseline that have the same number of tabs. */
  async withBoth<T>(
    options: ClusterOptions,
    use: (cluster: ClusterTabs, baseline: BaselineTabs) => Promise<T>,
  ): Promise<T> {
    await using baseline = await this.openBaseline(options.tabs);
    await using cluster = await this.openCluster(options);
    return await use(cluster, baseline);
  }

  /** Runs `npm run bench` of these sources in another process, and returns its output. */
  async runOwnBench(args: readonly string[]): Promise<string> {
    const manifest = await readFile(join(this.root, 'package.json'), 'utf8');
    const entry = (JSON.parse(manifest) as { scripts: { bench: string } }).scripts.bench.replace(/^tsx /, '');
    const options = { cwd: this.root, signal: this.#children.signal };
    return (await promisify(execFile)(process.execPath, ['--import', 'tsx', entry, ...args], options)).stdout;
  }

  /** Builds and serves a page. Its server also does signaling. */
  async urlOf(page: Site): Promise<string> {
    this.#checkOpen();
    const server = this.#pageServers.get(page) ?? this.#serve(page);
    this.#pageServers.set(page, server);
    return (await server).url;
  }

  async browser(): Promise<RealBrowser> {
    this.#checkOpen();
    return (this.#browser ??= this.#launch());
  }

  /**
   * Ends the browser. The next use starts another one. Call it before measuring memory, because the process of a closed
   * tab may live on for a while.
   */
  async endBrowser(): Promise<void> {
    const browser = await this.#browser?.catch(() => null); // it has not started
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

  /** Ends everything that is running. Nothing can be started afterwards. */
  async close(): Promise<void> {
    await (this.#closing ??= this.#close());
  }

  async #close(): Promise<void> {
    this.#children.abort();
    for (const earlier of this.#earlier.values()) await earlier.close();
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

  async #server(): Promise<typeof Server> {
    // The tests bundle this command, and a bundler follows only a literal path.
    if (this.root === ROOT) return import('../../src/cli/serve/http.ts');
    return (await importFromServer(this.root, 'http.ts', 'signaling/http.ts')) as typeof Server;
  }

  async #launch(): Promise<RealBrowser> {
    return RealBrowser.launch(findOrInstallBrowser(), join(await this.#directory, 'profile'), {
      hasMotion: true,
    });
  }

  async #buildProduct(): Promise<string> {
    this.tell('building the page');
    const outDir = join(await this.#directory, 'product');
    await buildProduct(this.root, outDir);
    return outDir;
  }

  async #serve(page: Site): Promise<PageServer> {
    const outDir = join(await this.#directory, page);
    await (page === 'peers' ? buildComparedApps(this.root, outDir) : buildPage(this.root, page, outDir));
    if (page !== 'peers') return servePage(outDir);
    const { AppFiles } = await this.#appFiles();
    return serveDeployed(new AppFiles(outDir));
  }

  async #appFiles(): Promise<typeof Files> {
    if (this.root === ROOT) return import('../../src/cli/serve/app-files.ts');
    return (await importFromServer(this.root, 'app-files.ts', 'signaling/site/app-files.ts')) as typeof Files;
  }
}
