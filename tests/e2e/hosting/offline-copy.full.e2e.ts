import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { chromium, type Page } from '@playwright/test';
import sirv from 'sirv';
import { createServer as createDevServer } from 'vite';
import { builtLab, expect, ROOT, Tab, test, TestServer } from '../support/fixtures.ts';
import { LAUNCH } from '../support/launch.ts';
import { expectToWork, kept } from '../support/offline.ts';

test.use({ serviceWorkers: 'allow' });

/** This machine by a name that is not local: there the page expects networks that drop all packets. */
const NAME = 'table.test';

test('a server that accepts connections but never responds delays the page by two seconds', async ({
  profile,
}) => {
  const configFile = join(profile, 'config.json');
  await writeFile(configFile, JSON.stringify({ signaling: { origins: [`http://${NAME}`] } }));
  const server = new TestServer(configFile);
  await server.start();
  const url = server.url.replace('localhost', NAME);
  const context = await chromium.launchPersistentContext(join(profile, 'browser'), {
    ...LAUNCH,
    args: [
      ...LAUNCH.args,
      `--host-resolver-rules=MAP ${NAME} 127.0.0.1`,
      `--unsafely-treat-insecure-origin-as-secure=${new URL(url).origin}`,
    ],
  });
  const silent = createServer();
  try {
    const tab = await Tab.open(context, url);
    await tab.ready();
    await kept(tab);
    await server.stop();
    silent.listen(Number(new URL(url).port), '127.0.0.1');
    await once(silent, 'listening');
    await tab.reload();
    expect((await tab.ready()).role).toBe('leader');
    // From the start of the navigation. A second for the page and one for the configuration; the rest is the machine's.
    expect(await tab.page.evaluate(() => performance.now())).toBeLessThan(10_000);
  } finally {
    await context.close();
    await server.stop();
    silent.close();
  }
});

test('a page from a static host opens offline, but only under its own path', async ({ context }) => {
  const files = sirv(builtLab());
  const host = createHttpServer((request, response) => {
    const path = request.url?.replace(/^\/tabraft(?=\/)/, '') ?? '';
    if (path === request.url) response.writeHead(404).end('another program');
    else files(Object.assign(request, { url: path }), response);
  });
  host.listen(0, 'localhost');
  await once(host, 'listening');
  const root = `http://localhost:${(host.address() as AddressInfo).port}/`;
  const tab = await Tab.open(context, `${root}tabraft/`);
  await kept(tab);
  host.close();
  host.closeAllConnections();

  await tab.reload();
  await expectToWork([tab, await Tab.open(context, `${root}tabraft/index.html`)]);
  const other = await context.newPage();
  await expect(other.goto(root)).rejects.toThrow('ERR_CONNECTION_REFUSED');
});

const OBSTACLES: readonly [
  name: string,
  reason: string,
  prepare: (page: Page, url: string) => Promise<unknown>,
][] = [
  [
    'has no service workers',
    'This browser does not support offline pages',
    (page) =>
      page.addInitScript(() => delete (Navigator.prototype as { serviceWorker?: unknown }).serviceWorker),
  ],
  [
    'has no space left',
    'This site’s storage quota is exhausted',
    async (page, url) => {
      const session = await page.context().newCDPSession(page);
      const { origin } = new URL(url);
      await session.send('Storage.overrideQuotaForOrigin', { origin, quotaSize: 500_000 });
    },
  ],
];

for (const [name, reason, prepare] of OBSTACLES) {
  test(`the page works where the browser ${name}, and its footer says so`, async ({ context, server }) => {
    const tab = await Tab.open(context, server.url, (page) => prepare(page, server.url));
    await expect(tab.page.locator('tabraft-footer')).toContainText(
      new RegExp(`Offline use\\s*unavailable\\s*${reason}`),
    );
    await expectToWork([tab]);
  });
}

// In a browser as a person runs it: a private window installs nothing.
test('Chromium offers to install the page as an app', async ({ realBrowser, server }) => {
  const page = await realBrowser.openTab(server.url);
  const session = await page.context().newCDPSession(page);
  expect(await session.send('Page.getAppManifest')).toMatchObject({
    url: expect.stringContaining('/manifest.webmanifest'),
    errors: [],
  });
  expect(await session.send('Page.getInstallabilityErrors')).toEqual({ installabilityErrors: [] });
});

test('npm run dev serves its own page, even if npm start used the same address earlier', async ({
  context,
  server,
}) => {
  const built = await Tab.open(context, server.url);
  await kept(built);
  await server.stop();
  const dev = await createDevServer({ root: ROOT, server: { port: Number(new URL(server.url).port) } });
  try {
    await dev.listen();
    const tab = await Tab.open(context, server.url);
    await expect(tab.page.locator('tabraft-footer')).toContainText(
      'The dev server does not support offline use',
    );
    const workers = async (): Promise<number> => (await navigator.serviceWorker.getRegistrations()).length;
    await expect.poll(() => tab.page.evaluate(workers)).toBe(0);
  } finally {
    await dev.close();
  }
});
