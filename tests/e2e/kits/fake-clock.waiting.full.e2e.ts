import type { BrowserContext, Page } from '@playwright/test';
import type * as GuestLibrary from '../../../src/rooms/library/guest.ts';
import { addActions, run } from '../support/app-rules.ts';
import { gather, test, type AppTab, type Driven } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';

// Playwright's clock replaces the date and the timers of pages, but not those of workers.

const HOUR_MS = 3_600_000;

async function visit(context: BrowserContext, url: string): Promise<Page & Driven> {
  const page = await context.newPage();
  await page.goto(url);
  return page;
}

async function expectToWork(tab: AppTab): Promise<void> {
  const isLost = await tab.page.evaluate(async () => {
    await appCluster.put('ephemeral', 'yes', { ephemeral: true });
    await appCluster.presence('people').set('here');
    return appCluster.locks.request('job', ({ signal }) => signal.aborted);
  }, null);
  expect(isLost).toBe(false);
  expect(await run(tab, 'add')).toEqual(expect.any(Number));
}

test('locks, presences and actions work after each change of a fake clock', async ({ context, site }) => {
  const tabs = await gather([await visit(context, site.url), await visit(context, site.url)]);
  await addActions(tabs);
  const { clock } = context;
  const changes = {
    fastForward: () => clock.fastForward(HOUR_MS),
    setFixedTime: () => clock.setFixedTime(Date.now() + 2 * HOUR_MS),
    setSystemTime: () => clock.setSystemTime(Date.now() - HOUR_MS),
    pauseAt: () => clock.pauseAt(Date.now() + 3 * HOUR_MS),
  };
  await clock.install();
  for (const [name, change] of Object.entries(changes))
    await test.step(name, async () => {
      await change();
      await Promise.all(tabs.map(expectToWork));
    });
});

test('members and guests join while the fake clock is paused, and action timers follow that clock', async ({
  otherBrowser,
  site,
  tabraft,
}) => {
  const date = Date.now() + HOUR_MS;
  const pausedPage = async () => {
    const context = await otherBrowser();
    await context.clock.pauseAt(date);
    await tabraft.attach(context);
    return visit(context, site.url);
  };
  const tabs = await gather([await pausedPage(), await pausedPage()]);
  const [, follower] = tabs;
  await addActions(tabs);
  await expectToWork(follower);

  const link = await follower.page.evaluate(() => appCluster.invite({ presence: ['guests'] }));
  const guestPage: Page = await pausedPage();
  const shown = await guestPage.evaluate(
    async ({ path, invitation }) => {
      const { openGuest } = (await import(path)) as typeof GuestLibrary;
      const guest = await openGuest({ app: 'test', signaling: '/signaling', invitation });
      const presence = guest.presence('guests');
      // The second value waits for a timer.
      for (const value of ['first', 'second']) await presence.set(value);
      return presence.getSnapshot().entries;
    },
    { path: '/lib/guest.js', invitation: link },
  );
  expect(shown).toMatchObject([{ value: 'second' }]);

  await run(follower, 'tick', 1, HOUR_MS);
  expect(await follower.page.evaluate(() => appCluster.now())).toBe(date);
  for (const { page } of tabs) await page.clock.fastForward(2 * HOUR_MS);
  await expect.poll(() => follower.page.evaluate(() => appCluster.get('late'))).not.toBeNull();
});

test('a holder keeps its lock when a fake date is set back', async ({ context, site }) => {
  const [{ page }] = await gather([await visit(context, site.url)]);
  await context.clock.install();
  const lock = await page.evaluateHandle(
    () =>
      new Promise<{ signal: AbortSignal }>((resolve) => {
        void appCluster.locks.request('job', (granted) => new Promise(() => resolve(granted)));
      }),
  );
  await context.clock.setSystemTime(Date.now() - HOUR_MS);
  expect(await lock.evaluate(({ signal }) => signal.aborted)).toBe(false);
});
