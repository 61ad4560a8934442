import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { chromium, type BrowserContext, type Page } from 'playwright';
import { BROWSER_ARGS, findOrInstallBrowser } from './browser.mjs';
import { build, ROOT } from './setup.mjs';
import { takeStories } from './story-pictures.ts';
import { startServer } from '../signaling/http.ts';
import { untilLoaded, untilReady } from '../src/tools/drive/browser.ts';
import { exitStatusOf } from '../src/tools/cli/usage.ts';

const HELP = `Usage: npm run screenshots [-- --output DIR]

Builds the page, forms a cluster of three tabs and writes some values. Then it takes pictures of a lesson at
widths of 390, 1280 and 1920 pixels, light and dark, and one of each other view. Last, it takes a picture of
Figure 8's story, and films the opening story as a GIF.

  --output DIR  the directory for the pictures (default: docs/screenshots)
  --help        print this text

WebRTC needs a network interface besides loopback (docs/testing/consistency-tests.md).
Exit status: 0 success; 1 failure; 2 bad usage.`;

const SIZES = [
  [390, 844],
  [1280, 800],
  [1920, 1080],
] as const;
const SCHEMES = ['light', 'dark'] as const;
const TABS = 3;
const READY_TIMEOUT_MS = 60_000;

process.exitCode = await exitStatusOf('screenshots', main);

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      output: { type: 'string', default: join(ROOT, 'docs/screenshots') },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) {
    console.log(HELP);
    return 0;
  }
  await build();
  const profile = await mkdtemp(join(tmpdir(), 'tabraft-screenshots-'));
  const server = await startServer({
    port: 0,
    host: null,
    distDir: join(ROOT, 'dist'),
    configFile: join(ROOT, 'config.json'),
  });
  const context = await chromium.launchPersistentContext(profile, {
    executablePath: findOrInstallBrowser(),
    args: BROWSER_ARGS,
  });
  try {
    await mkdir(values.output, { recursive: true });
    const url = `http://localhost:${server.port}/`;
    await takeAll(await somethingToSee(context, url), values.output);
    await context.close();
    await takeStories(url, values.output);
    return 0;
  } finally {
    await context.close();
    await server.close();
    await rm(profile, { recursive: true, force: true, maxRetries: 5 });
  }
}

/**
 * Opens the tabs and writes some values, so that the pictures show something. Returns the last tab's page, which is
 * in front.
 */
async function somethingToSee(context: BrowserContext, url: string): Promise<Page> {
  let page: Page | null = null;
  for (let tab = 0; tab < TABS; tab += 1) {
    page = await context.newPage();
    await page.goto(url);
    await untilLoaded(page);
    await untilReady(page, READY_TIMEOUT_MS);
  }
  if (page === null) throw new Error('There are no tabs.');
  await page.evaluate(async () => {
    for (const [at, key] of ['a', 'b', 'c', 'd'].entries())
      await window.tabraft.raft.put(key, String(at + 1));
  });
  // Waits until this page has the state of every member.
  await page.getByText('not heard').first().waitFor({ state: 'hidden' });
  await page.getByRole('button', { name: /^Begin: One value/ }).click();
  await page.getByRole('status', { name: 'Lesson' }).getByText('Three tabs').waitFor();
  return page;
}

async function takeAll(page: Page, directory: string): Promise<void> {
  let count = 0;
  const take = async (name: string): Promise<void> => {
    // Writes a value, so that messages are in flight in the picture.
    await page.evaluate((value) => window.tabraft.raft.put('x', value), String((count += 1)));
    const path = join(directory, `${name}.png`);
    await page.screenshot({ path });
    console.log(path);
  };
  for (const colorScheme of SCHEMES) {
    await page.emulateMedia({ colorScheme });
    for (const [width, height] of SIZES) {
      await page.setViewportSize({ width, height });
      await take(`${width}-${colorScheme}`);
    }
  }
  await page.emulateMedia({ colorScheme: 'light' });
  await page.getByRole('button', { name: 'Menu', exact: true }).click();
  await page.getByRole('button', { name: 'Present', exact: true }).click();
  await take('present');
  await page.keyboard.press('Escape');
  await page.setViewportSize({ width: 1280, height: 800 });
  for (const view of ['Use', 'Inspect']) {
    await page.getByRole('navigation', { name: 'Views' }).getByRole('button', { name: view }).click();
    await page.locator(view === 'Use' ? 'tabraft-states-table' : 'tabraft-event-log').waitFor();
    await take(view.toLowerCase());
  }
}
