import { join } from 'node:path';
import { chromium, type Page } from '@playwright/test';
import type * as GuestLibrary from '../../../src/rooms/library/guest.ts';
import type * as Library from '../../../src/rooms/library/index.ts';
import { AppTab, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';
import { LAUNCH } from '../support/launch.ts';

/** Starts a browser with a profile on disk, and opens one page. */
async function start(folder: string, url: string) {
  const context = await chromium.launchPersistentContext(join(folder, 'browser'), LAUNCH);
  const page = await context.newPage();
  await page.goto(url);
  const kill = async (): Promise<void> => {
    const session = await context.browser()?.newBrowserCDPSession();
    if (session === undefined) throw new Error('The context has no browser.');
    const { processInfo } = await session.send('SystemInfo.getProcessInfo');
    // A process that outlives the others could still save its data.
    for (const signal of ['SIGSTOP', 'SIGKILL'])
      for (const { id } of processInfo)
        try {
          process.kill(id, signal);
        } catch {
          // It has ended already.
        }
    await context.close();
  };
  return { page, kill, quit: () => context.close() };
}

/** Chromium saves `localStorage` after about five seconds. On a slow machine, this undoes what it has saved. */
async function revert(page: Page, entries: [string, string][]): Promise<void> {
  await page.evaluate((saved) => {
    localStorage.clear();
    for (const entry of saved) localStorage.setItem(...entry);
  }, entries);
}

const storedIn = (page: Page) => page.evaluate(() => Object.entries<string>(localStorage));

test('a killed browser does not repeat a sign-out in the next user’s room', async ({ site, profile }) => {
  let browser = await start(profile, site.url);
  const first = await new AppTab(browser.page).open();
  await browser.page.evaluate(async (path) => {
    const { deleteAllClusters } = (await import(path)) as typeof Library;
    addEventListener('pagehide', () => void deleteAllClusters({ app: 'test' }));
  }, '/lib/index.js');
  await browser.page.goto(`${site.url}?signed-out`);
  await browser.quit();

  browser = await start(profile, site.url);
  const saved = await storedIn(browser.page);
  expect(saved.map(([key]) => key)).toContainEqual(expect.stringMatching(/^tabraft\/request\//));
  const next = new AppTab(browser.page);
  const second = await next.open();
  expect(second).not.toBe(first);
  await next.put('before');
  await browser.kill();

  browser = await start(profile, site.url);
  await revert(browser.page, saved);
  const again = new AppTab(browser.page);
  expect(await again.open()).toBe(second);
  await again.expectToWrite();
  await browser.quit();
});

test('a killed browser does not bring back a guest that has signed out, or its cache', async ({
  site,
  profile,
  page,
}) => {
  await page.goto(site.url);
  await new AppTab(page).open();
  const link = await page.evaluate(() => appCluster.invite({ readOwn: ['answers/'] }));
  const visit = (guestPage: Page, signsOut = false) =>
    guestPage.evaluate(
      async ({ path, invitation, forgets }) => {
        const { openGuest } = (await import(path)) as typeof GuestLibrary;
        const guest = await openGuest({ app: 'test', signaling: '/signaling', invitation, cache: true });
        const view = guest.live({ key: `answers/${guest.self.id}` });
        await new Promise((resolve) => view.subscribe(({ loaded }) => loaded && resolve(null)));
        const answers = view.getSnapshot().entries.map(({ value }) => value);
        await (forgets ? guest.forget() : guest.close());
        return { id: guest.self.id, answers };
      },
      { path: '/lib/guest.js', invitation: link, forgets: signsOut },
    );

  let browser = await start(profile, site.url);
  const { id } = await visit(browser.page);
  await page.evaluate((key) => appCluster.put(key, 'private'), `answers/${id}`);
  await visit(browser.page);
  await browser.quit();

  browser = await start(profile, site.url);
  const saved = await storedIn(browser.page);
  expect(saved.join()).toContain('private');
  expect(await visit(browser.page, true)).toEqual({ id, answers: ['private'] });
  await browser.kill();

  browser = await start(profile, site.url);
  await revert(browser.page, saved);
  const next = await visit(browser.page);
  expect([next.id === id, next.answers]).toEqual([false, []]);
  expect((await storedIn(browser.page)).join()).not.toContain('private');
  await browser.quit();
});
