import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { chromium, type Browser, type Page } from 'playwright';
import { BROWSER_ARGS, findOrInstallBrowser } from './browser.mjs';
import { gifOf, type Still } from './gif.ts';

const FRAME_MS = 100;
/** Two minutes, which is twice the opening story. */
const MAX_FRAMES = 1200;
const LAST_FRAME_MS = 5000;
/** The README shows the GIF, so every visitor loads it. */
const MAX_GIF_BYTES = 600_000;

/** Writes `intro.gif` and `story.png`. */
export async function takeStories(url: string, directory: string): Promise<void> {
  const browser = await chromium.launch({ executablePath: findOrInstallBrowser(), args: BROWSER_ARGS });
  const save = async (name: string, bytes: Uint8Array): Promise<void> => {
    await writeFile(join(directory, name), bytes);
    console.log(join(directory, name));
  };
  try {
    await save('story.png', await partC(await open(browser, `${url}#story=commit-older-term`, 1280, 800)));
    const gif = gifOf(await filmOpening(await open(browser, `${url}#story=opening`, 840, 500)));
    await save('intro.gif', gif);
    if (gif.length > MAX_GIF_BYTES)
      throw new Error(`The GIF has ${gif.length} bytes, more than ${MAX_GIF_BYTES}.`);
  } finally {
    await browser.close();
  }
}

async function partC(page: Page): Promise<Buffer> {
  // Each step takes two presses, and the fifth step ends part (c) of Figure 8.
  for (let press = 0; press < 9; press += 1) await page.keyboard.press('ArrowRight');
  await page.getByText('counts the copies').waitFor();
  await page.clock.runFor(FRAME_MS);
  return page.screenshot();
}

/** The page's clock moves only on request, so a slow machine takes the same pictures. */
async function open(browser: Browser, url: string, width: number, height: number): Promise<Page> {
  const page = await browser.newPage({ viewport: { width, height }, colorScheme: 'light' });
  await page.clock.install({ time: 0 });
  await page.clock.pauseAt(60_000);
  await page.goto(url);
  await page.getByRole('dialog').waitFor();
  // The diagram loads its parts, and is scaled to its room, within a few frames.
  for (let frame = 0; frame < 5; frame += 1) {
    await page.clock.runFor(FRAME_MS);
    await page.screenshot();
  }
  return page;
}

async function filmOpening(page: Page): Promise<Still[]> {
  const stills: Still[] = [];
  for (let frame = 0; frame < MAX_FRAMES; frame += 1) {
    const isOver = await page.getByRole('button', { name: 'Play again' }).isVisible();
    const png = await page.screenshot();
    const last = stills.at(-1);
    if (isOver) return [...stills, { png, ms: LAST_FRAME_MS }];
    if (last?.png.equals(png) === true) last.ms += FRAME_MS;
    else stills.push({ png, ms: FRAME_MS });
    await page.clock.runFor(FRAME_MS);
  }
  throw new Error('The opening story does not end.');
}
