import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { chromium, type BrowserContext, type Locator, type Page } from 'playwright';
import { BROWSER_ARGS, findOrInstallBrowser } from '../browser.mjs';
import { build, ROOT } from '../setup/setup.mjs';
import { exploreDoubleVoting } from './counterexample.ts';
import { takeFailure } from './failure.ts';
import { gifOf } from './gif.ts';
import { filmTabs, untilSaid } from './tab-film.ts';
import { startServer } from '../../src/cli/serve/http.ts';
import { untilLoaded, untilReady } from '../../src/cli/drive/browser.ts';
import { exitStatusOf, toolCommand } from '../../src/cli/commands/usage.ts';
import { parse } from '../../src/cli/common/flags.ts';

const DESCRIPTION =
  "Builds the page, and forms a cluster of three tabs. It films a write, a crash, a new leader and a reload as a GIF. Then it takes pictures of the first screen at widths of 390, 1280 and 1920 pixels, light and dark, and one each of Details, a lesson, Use, Timeline, Faults, Present, Figure 8's story, a counterexample and the failure of a user's algorithm.";

const NOTES = `WebRTC needs a network interface besides loopback (docs/testing/consistency-tests.md).
Exit status: 0 success; 1 failure; 2 bad usage.`;

const COMMAND = toolCommand('screenshots', DESCRIPTION, NOTES).option(
  '--output <dir>',
  'the directory for the pictures',
  join(ROOT, 'docs/screenshots'),
);

const SIZES = [
  [390, 844],
  [1280, 800],
  [1920, 1080],
] as const;
const SCHEMES = ['light', 'dark'] as const;
/** The README shows the GIF, so every visitor loads it. */
const MAX_GIF_BYTES = 600_000;
/** Each step of a story takes two presses. */
const MAX_PRESSES = 30;
const READY_TIMEOUT_MS = 60_000;

process.exitCode = await exitStatusOf('screenshots', main);

async function main(): Promise<number> {
  const { output } = parse(COMMAND).opts();
  await build();
  const profile = await mkdtemp(join(tmpdir(), 'tabraft-screenshots-'));
  const site = { port: 0, host: null, distDir: join(ROOT, 'dist'), configFile: join(ROOT, 'config.json') };
  const server = await startServer(site);
  const context = await chromium.launchPersistentContext(profile, {
    executablePath: findOrInstallBrowser(),
    args: BROWSER_ARGS,
  });
  try {
    await mkdir(output, { recursive: true });
    const url = `http://localhost:${server.port}/`;
    await takeAll(context, url, output);
    const failure = join(output, 'own-algorithm.png');
    await takeFailure(context, site, profile, failure);
    console.log(failure);
    return 0;
  } finally {
    await context.close();
    await server.close();
    await rm(profile, { recursive: true, force: true, maxRetries: 5 });
  }
}

async function takeAll(context: BrowserContext, url: string, directory: string): Promise<void> {
  const save = async (name: string, bytes: Uint8Array): Promise<void> => {
    await writeFile(join(directory, name), bytes);
    console.log(join(directory, name));
  };
  await openTab(context, url);
  await openTab(context, url);
  const page = await openTab(context, url);
  const stills = await filmTabs(page);
  const take = async (name: string): Promise<void> =>
    save(`${name}.png`, await page.screenshot({ animations: 'disabled' }));
  await takeFirstScreen(page, take);
  await takeViews(page, take);
  await page.goto('about:blank');
  await page.goto(`${url}#story=commit-older-term`);
  await toPartC(page);
  await take('story');
  await toViolation(page, url);
  await take('counterexample');
  // Encoding blocks this process, and with it the tabs' signaling server.
  for (const tab of context.pages()) await tab.goto('about:blank');
  const gif = gifOf(stills);
  await save('intro.gif', gif);
  if (gif.length > MAX_GIF_BYTES)
    throw new Error(`The GIF has ${gif.length} bytes, more than ${MAX_GIF_BYTES}.`);
}

async function openTab(context: BrowserContext, url: string): Promise<Page> {
  const page = await context.newPage();
  await page.goto(url);
  await untilLoaded(page);
  await untilReady(page, READY_TIMEOUT_MS);
  return page;
}

function button(page: Page, name: string | RegExp): Locator {
  return page.getByRole('button', { name, exact: true });
}

/** The cluster has lost a member, which has missed a write. */
async function takeFirstScreen(page: Page, take: (name: string) => Promise<void>): Promise<void> {
  await button(page, /^A:/).click();
  await button(page, 'Crash').click();
  await untilSaid(page, 'can still write');
  await page.getByRole('textbox', { name: 'Value' }).fill('bye');
  await button(page, 'Put').click();
  await page.locator('tabraft-stage .calls').getByText('ok').waitFor();
  for (const colorScheme of SCHEMES) {
    await page.emulateMedia({ colorScheme });
    for (const [width, height] of SIZES) {
      await resize(page, width, height);
      await take(`${width}-${colorScheme}`);
    }
  }
  await page.emulateMedia({ colorScheme: 'light' });
  await button(page, 'Heal all').click();
  await untilSaid(page, 'All three replicas agree');
}

async function takeViews(page: Page, take: (name: string) => Promise<void>): Promise<void> {
  await resize(page, 1280, 800);
  await button(page, 'Details').click();
  await take('details');
  await button(page, 'Details').click();
  const views = page.getByRole('navigation', { name: 'Views' });
  for (const view of ['Use', 'Inspect']) {
    await views.getByRole('button', { name: view }).click();
    await page.locator(view === 'Use' ? 'tabraft-states-table' : 'tabraft-event-log').waitFor();
    await take(view.toLowerCase());
  }
  await takeFaults(page, take);
  await views.getByRole('button', { name: 'Learn' }).click();
  await button(page, /^Begin: One value/).click();
  await page.getByRole('status', { name: 'Lesson' }).getByText('Three tabs').waitFor();
  await take('lesson');
  await button(page, 'Menu').click();
  await button(page, 'Present').click();
  await page.getByRole('dialog').locator('.member').first().waitFor();
  await resize(page, 1920, 1080);
  await take('present');
  await resize(page, 1280, 800);
}

async function takeFaults(page: Page, take: (name: string) => Promise<void>): Promise<void> {
  await button(page, 'Faults').click();
  await button(page, /^Isolate no way/).click();
  await untilSaid(page, 'can still write');
  await take('faults');
  await button(page, 'Heal all').click();
  await untilSaid(page, 'All three replicas agree');
}

/** The stage follows its room a frame later. */
async function resize(page: Page, width: number, height: number): Promise<void> {
  await page.setViewportSize({ width, height });
  for (let frame = 0; frame < 2; frame += 1) await page.evaluate(() => new Promise(requestAnimationFrame));
}

async function toPartC(page: Page): Promise<void> {
  await page.getByRole('dialog').waitFor();
  await page.keyboard.press(' ');
  const caption = page.getByText('Node A counts replicas');
  for (let press = 0; press < MAX_PRESSES && !(await caption.isVisible()); press += 1)
    await page.keyboard.press('ArrowRight');
  await caption.waitFor();
  await page.locator('.member').first().waitFor();
}

async function toViolation(page: Page, url: string): Promise<void> {
  await page.goto('about:blank');
  const [fragment = ''] = /#counterexample=\S+/.exec(exploreDoubleVoting()) ?? [];
  await page.goto(url + fragment);
  await button(page, 'Skip to the mistake').click();
  await button(page, 'Skip to the violation').click();
  await page.locator('.badge.marked').first().waitFor();
}
