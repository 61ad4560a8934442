import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BrowserContext, Page } from '@playwright/test';
import sirv from 'sirv';
import { buildLibrary } from '../../../scripts/package/build-library.mjs';
import { createSignalingServer } from '../../../signaling/index.ts';
import type * as Library from '../../../src/rooms/library/index.ts';
import type { Cluster, ClusterOptions, ClusterStatus } from '../../../src/rooms/library/index.ts';
import { expect } from './fixtures.ts';
import { test as base } from './kit.ts';

declare global {
  var appCluster: Cluster;
}

/** An empty page, the built library under `/lib/`, and a signaling server. */
export interface AppSite {
  readonly url: string;
  readonly folder: string;
}

/** What the tests need of a tab, in any browser. */
export interface Driven {
  evaluate<A, R>(script: (given: A) => R, given: A): Promise<Awaited<R>>;
  close(): Promise<void>;
}

type Options = Partial<ClusterOptions> & { readonly library?: string };

/** Machines are slow and shared. Simulated tabs test how long things take. */
const PATIENCE_MS = 60_000;

/** The add-ons import the library by its name. */
export const IMPORT_MAP =
  '<script type="importmap">{ "imports": { "tabraft": "/lib/index.js", "tabraft/guest": "/lib/guest.js" } }</script>';

/** A tab of an app that has nothing but the library. */
export class AppTab<D extends Driven = Driven> {
  constructor(readonly page: D) {}

  /** Returns the cluster's invitation. */
  open({ library = '/lib/index.js', ...options }: Options = {}): Promise<string> {
    return this.page.evaluate(
      async ({ path, more }) => {
        const { openCluster } = (await import(path)) as typeof Library;
        globalThis.appCluster = await openCluster({
          app: 'test',
          signaling: '/signaling',
          ...more,
          codec: undefined,
        });
        return appCluster.invitation;
      },
      { path: library, more: options },
    );
  }

  async reload(): Promise<void> {
    await this.page.evaluate(() => void setTimeout(() => location.reload()), null);
    // Evaluation fails during the navigation.
    const isNewPage = () => this.page.evaluate(() => !('appCluster' in globalThis), null).catch(() => false);
    await expect.poll(isNewPage, { intervals: [50], timeout: PATIENCE_MS }).toBe(true);
  }

  openTabLocks(): Promise<string[]> {
    return this.page.evaluate(async () => {
      const { held = [] } = await navigator.locks.query();
      return held.map(({ name = '' }) => name).filter((name) => name.startsWith('open-tab/'));
    }, null);
  }

  status(): Promise<ClusterStatus> {
    return this.page.evaluate(() => appCluster.status, null);
  }

  /** The names of the voters. */
  async voters(): Promise<string> {
    return (await this.status()).members.flatMap(({ name, kind }) => (kind === 'voter' ? name : [])).join('');
  }

  async until(expected: Partial<ClusterStatus>): Promise<void> {
    await expect.poll(() => this.status(), { intervals: [50], timeout: PATIENCE_MS }).toMatchObject(expected);
  }

  async untilVoters(expected: string | RegExp): Promise<void> {
    const pattern = typeof expected === 'string' ? new RegExp(`^${expected}$`) : expected;
    await expect.poll(() => this.voters(), { intervals: [50], timeout: PATIENCE_MS }).toMatch(pattern);
  }

  /** The path of each link, by the name of the other member. */
  async paths(): Promise<Record<string, string | null>> {
    const { links } = await this.page.evaluate(() => appCluster.diagnose(), null);
    return Object.fromEntries(links.map(({ name, peer, path }) => [name ?? peer, path]));
  }

  async untilPaths(expected: Record<string, string>): Promise<void> {
    await expect.poll(() => this.paths(), { intervals: [100], timeout: PATIENCE_MS }).toEqual(expected);
  }

  async leadership(): Promise<{ leader: string | null; term: number | undefined }> {
    const { leader, node } = await this.page.evaluate(() => appCluster.diagnose(), null);
    return { leader, term: node?.term };
  }

  async put(key: string): Promise<void> {
    await this.page.evaluate(({ name, timeoutMs }) => appCluster.put(name, 'yes', { timeoutMs }), {
      name: key,
      timeoutMs: PATIENCE_MS,
    });
  }

  /** Writes, and finds what was written before the departures. */
  async expectToWrite(): Promise<void> {
    await this.put('after');
    const keys = await this.page.evaluate(
      async (timeoutMs) => (await appCluster.entries({}, { timeoutMs })).map(({ key }) => key),
      PATIENCE_MS,
    );
    expect(keys).toEqual(['after', 'before']);
  }

  async call(method: 'close' | 'leave' | 'startAnew'): Promise<void> {
    await this.page.evaluate((name) => appCluster[name](), method);
  }
}

/** Opens the pages one after the other in one cluster, and writes the key `before`. */
export async function gather<const P extends readonly Driven[]>(
  pages: P,
  options: Options | ((at: number) => Options) = {},
): Promise<{ [K in keyof P]: AppTab<P[K]> }> {
  const tabs = pages.map((page) => new AppTab(page));
  let invitation = '';
  for (const [at, tab] of tabs.entries()) {
    invitation = await tab.open({ ...(typeof options === 'function' ? options(at) : options), invitation });
    await tab.until({ phase: 'ready' });
  }
  if (tabs.length >= 3) for (const tab of tabs) await tab.untilVoters(/^...$/);
  await tabs[0]?.put('before');
  return tabs as { [K in keyof P]: AppTab<P[K]> };
}

/** The first three departures of a user with one browser. `newPage` opens a tab of that browser. */
export const IN_ONE_BROWSER: Record<string, (newPage: () => Promise<Driven>) => Promise<void>> = {
  'two of three tabs are closed': async (newPage) => {
    const [first, second, third] = await gather([await newPage(), await newPage(), await newPage()]);
    await first.page.close();
    await second.page.close();
    await third.expectToWrite();
  },
  'the first of two tabs is closed': async (newPage) => {
    const [first, second] = await gather([await newPage(), await newPage()]);
    await first.page.close();
    await second.expectToWrite();
    await second.untilVoters('B');
  },
  'three tabs were open yesterday, and one is today': async (newPage) => {
    const today = new AppTab(await newPage());
    const yesterday = await gather([await newPage(), await newPage(), await newPage()]);
    await Promise.all(yesterday.map(({ page }) => page.close()));
    await today.open();
    await today.expectToWrite();
  },
  'a duplicated tab reloads': async (newPage) => {
    const [original] = await gather([await newPage()]);
    const copy = new AppTab(await newPage());
    const session = await original.page.evaluate(() => Object.entries<string>(sessionStorage), null);
    await copy.page.evaluate(
      (entries) => entries.forEach((entry) => sessionStorage.setItem(...entry)),
      session,
    );
    await copy.open();
    await copy.until({ phase: 'ready', name: 'B' });
    expect(await copy.openTabLocks()).toHaveLength(2);

    await copy.reload();
    // If the previous page still held its lock, this page could mistake itself for a duplicate.
    expect(await copy.openTabLocks()).toHaveLength(1);
    await copy.open();
    await copy.until({ phase: 'ready', name: 'B' });
    await copy.expectToWrite();
  },
};

export const test = base.extend<
  { newPage: (browser?: BrowserContext) => Promise<Page & Driven> },
  { site: AppSite }
>({
  site: [
    async ({}, use) => {
      const folder = await mkdtemp(join(tmpdir(), 'tabraft-site-'));
      await buildLibrary(join(folder, 'lib'));
      await writeFile(join(folder, 'index.html'), `<!doctype html><title>An app</title>${IMPORT_MAP}`);
      const server = createServer(sirv(folder, { dev: true }));
      const signaling = createSignalingServer({ server });
      await once(server.listen(0, '127.0.0.1'), 'listening');
      await use({ url: `http://localhost:${(server.address() as AddressInfo).port}/`, folder });
      await signaling.close();
      server.closeAllConnections();
      server.close();
      await rm(folder, { recursive: true });
    },
    { scope: 'worker' },
  ],
  /** Opens the site under `tabraft/playwright`, which checks the history. Without `browser`, the tab is another person's. */
  newPage: async ({ site, tabraft }, use) => {
    await use(async (browser) => {
      if (browser === undefined) return tabraft.openPerson(site.url);
      const page = await browser.newPage();
      await page.goto(site.url);
      return page;
    });
  },
});
