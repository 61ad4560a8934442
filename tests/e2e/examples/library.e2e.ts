import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { BrowserContext, Page } from '@playwright/test';
import sirv from 'sirv';
import { createServer as createViteServer } from 'vite';
import { installPackage } from '../../../scripts/testing/install-package.mjs';
import type * as Signaling from '../../../signaling/index.ts';
import { TEST_HOOK, type TestHook } from '../../../src/rooms/library/open/test-hook.ts';
import { BUILDS, placeExample } from '../support/example-builds.ts';
import { expect } from '../support/fixtures.ts';
import { test } from '../support/kit.ts';

// The example in examples/seats, as a project of its own that has the package from its tarball.

let project: string;
let installation: string;

test.beforeAll(async () => {
  test.setTimeout(600_000); // npm and two builds, on a machine that may be busy
  installation = (await installPackage()).fromTarball;
  project = await placeExample(installation);
});

/** Serves a folder and the signaling server, as an app would. */
async function serve(folder: string): Promise<Server> {
  const file = join(installation, 'node_modules/tabraft/lib/signaling.js');
  const { createSignalingServer } = (await import(pathToFileURL(file).href)) as typeof Signaling;
  const server = createServer(sirv(folder, { dev: true }));
  createSignalingServer({ server });
  await new Promise<void>((resolve) => server.listen(0, 'localhost', resolve));
  return server;
}

async function openTab(context: BrowserContext, url: string, tabs: number): Promise<Page> {
  const page = await context.newPage();
  await page.goto(url);
  await expect(page.locator('#cluster')).toHaveText(`Tabs in this cluster: ${tabs}`, { timeout: 60_000 });
  return page;
}

/** Clicks a seat and returns what the page says of it. */
async function buy(page: Page, seat: number): Promise<string> {
  await page.locator(`[id="seat/${seat}"]`).click();
  const response = page.getByRole('status').filter({
    hasText: new RegExp(`(You have|Somebody else has) seat ${seat}\\.`),
  });
  return (await response.textContent()) ?? '';
}

/** All tabs want each seat at the same time: one gets it, and all show whose it is. */
async function sell(pages: readonly Page[], seats: readonly number[]): Promise<void> {
  for (const seat of seats) {
    const responses = await Promise.all(pages.map((page) => buy(page, seat)));
    expect(responses.filter((response) => response === `You have seat ${seat}.`)).toHaveLength(1);
    const winner = pages[responses.indexOf(`You have seat ${seat}.`)];
    const guest = (await winner?.getByLabel('Your name').inputValue()) ?? '';
    for (const page of pages) await expect(page.locator(`[id="seat/${seat}"]`)).toContainText(guest);
  }
}

async function openTabs(context: BrowserContext, url: string, count: number): Promise<Page[]> {
  const pages: Page[] = [];
  for (let tabs = 1; tabs <= count; tabs += 1) pages.push(await openTab(context, url, tabs));
  for (const [guest, page] of pages.entries()) await page.getByLabel('Your name').fill(`Guest ${guest}`);
  return pages;
}

const addressOf = (server: Pick<Server, 'address'> | null): string => {
  const address = server?.address() as AddressInfo;
  return `http://localhost:${address.port}/`;
};

/** Runs in each page. It has the effect of the option `storage`, which the example does not set. */
function secondTabInOpfs(hookName: string): void {
  const hook: TestHook = {
    adjust: (setup) => {
      const kind = localStorage.getItem('has a tab') === null ? 'indexeddb' : 'opfs';
      localStorage.setItem('has a tab', 'yes');
      return { ...setup, config: { ...setup.config, storage: { kind } } };
    },
  };
  Reflect.set(globalThis, Symbol.for(hookName), hook);
}

async function hasLogsInOpfs(): Promise<boolean> {
  const root = await navigator.storage.getDirectory();
  return (await root.keys().next()).value === 'tabraft-log';
}

// These tests need the worker that the bundler has built, which `tabraft/playwright` would replace.
for (const [bundler, build] of Object.entries(BUILDS)) {
  test(`built with ${bundler}, two tabs sell a seat once, one of them from OPFS`, async ({
    context,
    profile,
  }) => {
    const out = join(profile, 'built');
    await build(project, out);
    const server = await serve(out);
    await context.addInitScript(secondTabInOpfs, TEST_HOOK.description ?? '');
    const pages = await openTabs(context, addressOf(server), 2);
    await sell(pages, [1]);
    expect(await pages[1]?.evaluate(hasLogsInOpfs)).toBe(true);
    server.closeAllConnections();
    server.close();
  });
}

test('when Vite serves the sources, no seat is sold twice, and a killed tab does not block the others', async ({
  context,
  tabraft,
}) => {
  const server = await createViteServer({ root: project, logLevel: 'warn', server: { port: 0 } });
  await server.listen();
  const pages = await openTabs(context, addressOf(server.httpServer), 3);
  await sell(pages, [1, 2, 3]);
  const killed = await tabraft.leader();
  await tabraft.crash(killed);
  await sell(
    pages.filter((page) => page !== killed),
    [4, 5, 6],
  );
  await tabraft.verify();
  await server.close();
});
