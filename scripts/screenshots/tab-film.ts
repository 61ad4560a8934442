import { setTimeout as pause } from 'node:timers/promises';
import type { Page } from 'playwright';
import type { Still } from './gif.ts';
import { untilLoaded } from '../../src/cli/drive/browser.ts';

const FILM_SIZE = { width: 1060, height: 660 };
/** Frames that follow each other faster than this are merged. */
const LEAST_FRAME_MS = 70;
/** How long a reader may look at each result. */
const LOOK_MS = 1600;
const LAST_FRAME_MS = 3000;

/** Films a follower's tab of a new cluster of three: a write, a crash, a new leader, and a reload. */
export async function filmTabs(page: Page): Promise<Still[]> {
  await page.setViewportSize(FILM_SIZE);
  await untilSaid(page, 'All three replicas agree');
  const frames: { png: Buffer; at: number }[] = [];
  const session = await page.context().newCDPSession(page);
  session.on('Page.screencastFrame', ({ data, sessionId }) => {
    frames.push({ png: Buffer.from(data, 'base64'), at: performance.now() });
    // The last frame may come after the end of the film.
    session.send('Page.screencastFrameAck', { sessionId }).catch(() => undefined);
  });
  await session.send('Page.startScreencast', { format: 'png' });
  await play(page);
  await session.send('Page.stopScreencast');
  await session.detach();
  return stillsOf(frames);
}

async function play(page: Page): Promise<void> {
  const press = async (name: string | RegExp): Promise<void> => {
    const button = page.getByRole('button', { name, exact: true });
    await button.hover();
    await pause(LOOK_MS / 2);
    await button.click();
  };
  await press('Put');
  await page.locator('tabraft-stage .calls').getByText('ok').waitFor();
  await pause(LOOK_MS);
  await press(/: Leader/);
  await press('Crash');
  await untilSaid(page, 'can still write');
  await pause(LOOK_MS);
  await press(/^Restart/);
  await untilSaid(page, 'All three replicas agree');
  await pause(LOOK_MS);
  await Promise.all([page.waitForEvent('load'), press('Reload this tab')]);
  await untilLoaded(page);
  await untilSaid(page, 'All three replicas agree');
  await pause(LOOK_MS);
}

export async function untilSaid(page: Page, words: string): Promise<void> {
  await page.locator('.say').getByText(words).first().waitFor();
}

function stillsOf(frames: readonly { png: Buffer; at: number }[]): Still[] {
  const stills: Still[] = [];
  let shownAt = frames[0]?.at ?? 0;
  for (const [place, { png }] of frames.entries()) {
    const endsAt = frames[place + 1]?.at ?? shownAt + LAST_FRAME_MS;
    if (endsAt - shownAt < LEAST_FRAME_MS) continue;
    stills.push({ png, ms: endsAt - shownAt });
    shownAt = endsAt;
  }
  return stills;
}
