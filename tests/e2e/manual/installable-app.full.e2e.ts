import { once } from 'node:events';
import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import sirv from 'sirv';
import { build } from 'vite';
import { createSignalingServer } from '../../../signaling/index.ts';
import { test as base } from '../support/app-site.ts';
import { runNode } from '../support/command.ts';
import { expect } from '../support/fixtures.ts';
import { show } from '../support/window.ts';
import { RECIPES } from '../../support/recipes.ts';

// The files of examples/recipes/installable-app.

declare global {
  /** Runs an action. Returns the number of its runs so far, or the error's code. */
  var countUp: () => Promise<number | string>;
  var statusMessage: () => string | null;
}

const PAGE = `<!doctype html><title>An app</title><h1></h1>
<button id="update" hidden>Load the new version</button>
<script type="module" src="/main.js"></script>`;

const scriptOf = (version: number): string => `
import './updates.js';
import { withActions } from './lib/actions.js';
import { openCluster } from './lib/index.js';

async function count(tx) {
  const next = Number((await tx.get('count'))?.value ?? 0) + 1;
  tx.put('count', String(next));
  return next;
}

const cluster = await openCluster({ app: 'installable', signaling: '/signaling' });
const rules = withActions(cluster, { version: ${version}, actions: { count } });
window.countUp = () => rules.run('count').catch((error) => error.code);
window.statusMessage = () => cluster.status.message;
await cluster.ready();
document.querySelector('h1').textContent = 'Version ${version}';`;

/** A static host that lets browsers cache each file for ten minutes. */
interface Host {
  readonly url: string;
  /** Builds the app as the recipe says, in place of the last build. */
  deploy(version: number): Promise<void>;
  /** Makes later builds' service workers wait until all tabs have closed, as most do. */
  removeSkipWaiting(): Promise<void>;
  /** Served in place of the build's HTML, as by a server that a deploy has not reached yet. */
  stalePage: string | null;
  /** Delays the responses for `sw.js`. */
  beforeWorker: Promise<void>;
  stop(): Promise<void>;
}

const test = base.extend<{ host: Host }>({
  host: async ({ site }, use) => {
    const root = await mkdtemp(join(tmpdir(), 'tabraft-installable-'));
    await mkdir(join(root, 'dist'));
    await cp(join(site.folder, 'lib'), join(root, 'lib'), { recursive: true });
    await writeFile(join(root, 'package.json'), '{ "type": "module" }');
    await writeFile(join(root, 'index.html'), PAGE);
    await cp(join(RECIPES, 'installable-app'), root, { recursive: true });

    const files = sirv(join(root, 'dist'), { dev: true });
    const server = createServer((request, response) => {
      response.setHeader('Cache-Control', 'max-age=600').setHeader('Vary', 'Origin');
      if (request.url === '/' && host.stalePage !== null) response.end(host.stalePage);
      else if (request.url === '/sw.js') void host.beforeWorker.then(() => files(request, response));
      else files(request, response);
    });
    const signaling = createSignalingServer({ server });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const host: Host = {
      url: `http://localhost:${(server.address() as AddressInfo).port}/`,
      stalePage: null,
      beforeWorker: Promise.resolve(),
      async deploy(version) {
        await writeFile(join(root, 'main.js'), scriptOf(version));
        await build({ root, configFile: false, logLevel: 'error' });
        expect(await runNode(['build-sw.js'], process.env, '', root)).toMatchObject({ status: 0, err: '' });
      },
      async removeSkipWaiting() {
        const code = await readFile(join(root, 'sw.js'), 'utf8');
        await writeFile(join(root, 'sw.js'), code.replace('await self.skipWaiting();', ''));
      },
      async stop() {
        await signaling.close();
        server.close();
        server.closeAllConnections();
      },
    };
    await use(host);
    if (server.listening) await host.stop();
    await rm(root, { recursive: true });
  },
});

test.use({ serviceWorkers: 'allow' });

const buttonIn = (page: Page) => page.getByRole('button', { name: 'Load the new version' });
const countIn = (page: Page) => page.evaluate(() => countUp());
const expectVersion = (page: Page, version: number) =>
  expect(page.getByRole('heading')).toHaveText(`Version ${version}`);

/** Makes the browser look for a deploy. Returns the state in which the installation ends. */
function tryToInstall(page: Page): Promise<string | undefined> {
  return page.evaluate(async () => {
    const registration = await navigator.serviceWorker.ready;
    await registration.update();
    const worker = registration.installing;
    if (worker !== null) await new Promise((resolve) => worker.addEventListener('statechange', resolve));
    return worker?.state;
  });
}

/** Counts how often the page looks for a deploy from now on. */
function countChecks(page: Page) {
  return page.evaluateHandle(async () => {
    const registration = await navigator.serviceWorker.ready;
    const update = registration.update.bind(registration);
    const checks = { count: 0 };
    registration.update = () => {
      checks.count += 1;
      return update();
    };
    return checks;
  });
}

test('two tabs of an installable app get a deploy, and then start offline', async ({ context, host }) => {
  await host.deploy(1);
  const first = await context.newPage();
  const second = await context.newPage();
  await first.goto(host.url);
  await expectVersion(first, 1);
  await first.waitForFunction(() => navigator.serviceWorker.controller !== null);
  await second.goto(host.url);
  await expectVersion(second, 1);
  await show(first);
  await show(second);
  expect(await countIn(second)).toBe(1);
  await expect(buttonIn(first)).toBeHidden();
  await first.evaluate(() => caches.open('photos').then(() => undefined));

  await test.step('an incomplete deploy is not installed', async () => {
    host.stalePage = await (await fetch(host.url)).text();
    await host.deploy(2);
    expect(await tryToInstall(second)).toBe('redundant');
    await expect(buttonIn(second)).toBeHidden();
    host.stalePage = null;
  });

  await test.step('switching back to one tab shows the update button in both tabs', async () => {
    // The browser's own check after a page load may find the deploy too.
    const checks = await countChecks(first);
    await show(first);
    await expect.poll(() => checks.jsonValue()).toEqual({ count: 1 });
    await expect(buttonIn(first)).toBeVisible();
    await expect(buttonIn(second)).toBeVisible();
    await buttonIn(first).click();
    await expectVersion(first, 2);
    await expect(buttonIn(first)).toBeHidden();
    expect(await countIn(first)).toBe(2);
  });

  await test.step('a plain reload updates the outdated tab', async () => {
    expect(await countIn(second)).toBe('outdated');
    await second.reload();
    await expectVersion(second, 2);
    expect(await countIn(second)).toBe(3);
    await expect
      .poll(() => second.evaluate(() => caches.keys()))
      .toEqual(['photos', expect.stringMatching(/^build-/)]);
  });

  await test.step('a new tab starts without the server and the HTTP cache', async () => {
    await host.stop();
    await first.close();
    await second.close();
    const page = await context.newPage();
    await (await context.newCDPSession(page)).send('Network.clearBrowserCache');
    await page.goto(`${host.url}lists/7?from=home-screen`);
    await expectVersion(page, 2);
    expect(await countIn(page)).toBe(4);
  });
});

test('one reload loads a deploy that the page has not looked for, unless the server is too slow', async ({
  context,
  host,
}) => {
  await host.deploy(1);
  const page = await context.newPage();
  await page.goto(host.url);
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  await host.deploy(2);
  await page.reload({ waitUntil: 'commit' });
  await expectVersion(page, 2);

  await test.step('a later deploy only shows the button', async () => {
    expect(await tryToInstall(page)).toBeUndefined();
    await host.deploy(3);
    await tryToInstall(page);
    await expect(buttonIn(page)).toBeVisible();
    await buttonIn(page).click();
    await expectVersion(page, 3);
  });

  await test.step('so does a deploy that arrives after the cached build has started', async () => {
    expect(await tryToInstall(page)).toBeUndefined();
    let release = (): void => undefined;
    host.beforeWorker = new Promise((resolve) => (release = resolve));
    await host.deploy(4);
    await page.reload();
    await expectVersion(page, 3);
    release();
    await expect(buttonIn(page)).toBeVisible();
    await expectVersion(page, 3);
  });
});

test('the status gives working advice while a new service worker is waiting', async ({ context, host }) => {
  await host.removeSkipWaiting();
  await host.deploy(1);
  const page = await context.newPage();
  const expectAdvice = (text: RegExp) =>
    expect.poll(() => page.evaluate(() => statusMessage())).toMatch(text);
  await page.goto(host.url);
  await expectVersion(page, 1);
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  await host.deploy(2);
  expect(await tryToInstall(page)).toBe('installed');

  // This tab gets the new build from the server, as another device would.
  const other = await context.newPage();
  const session = await context.newCDPSession(other);
  await session.send('Network.enable');
  await session.send('Network.setBypassServiceWorker', { bypass: true });
  await session.send('Network.setCacheDisabled', { cacheDisabled: true });
  await other.goto(host.url);
  await expectVersion(other, 2);
  expect(await countIn(other)).toBe(1);
  await expectAdvice(/Reload it/);

  await page.reload();
  await expectVersion(page, 1);
  await expectAdvice(/changes\. Close all tabs of this site/);

  const next = await context.newPage();
  const workers = await context.newCDPSession(next);
  const isReplaced = new Promise<void>((resolve) => {
    workers.on('ServiceWorker.workerVersionUpdated', ({ versions }) => {
      if (versions.some(({ status }) => status === 'redundant')) resolve();
    });
  });
  await workers.send('ServiceWorker.enable');
  await other.close();
  await page.close();
  await isReplaced;
  await next.goto(host.url);
  await expectVersion(next, 2);
  expect(await countIn(next)).toBe(2);
  expect(await next.evaluate(() => statusMessage())).toBeNull();
});
