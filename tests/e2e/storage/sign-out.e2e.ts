import type * as GuestLibrary from '../../../src/rooms/library/guest.ts';
import type * as Library from '../../../src/rooms/library/index.ts';
import { AppTab, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';

const LIBRARY = '/lib/index.js';

test('a sign-out whose page navigates at once hides the room, and a later page hands it over and erases it', async ({
  browser,
  context,
  site,
}) => {
  const page = await context.newPage();
  const other = await browser.newPage();
  const ada = new AppTab(page);
  const bob = new AppTab(other);
  await page.goto(site.url);
  const invitation = await ada.open();
  await ada.put('before');
  await other.goto(site.url);
  await bob.open({ invitation });
  await bob.expectToWrite();

  await page.evaluate(async (path) => {
    const { deleteAllClusters } = (await import(path)) as typeof Library;
    // A script that starts a navigation before it returns can lose its reply.
    setTimeout(() => {
      void deleteAllClusters({ app: 'test' });
      location.search = '?signed-out';
    });
  }, LIBRARY);
  await page.waitForURL(/signed-out/);
  const found = await page.evaluate(async (path) => {
    const { listClusters, openCluster } = (await import(path)) as typeof Library;
    const listed = await listClusters({ app: 'test' });
    return [
      listed,
      await openCluster({ app: 'test', create: false }).catch((error: unknown) => String(error)),
    ];
  }, LIBRARY);
  expect(found).toEqual([[], expect.stringContaining('no room yet')]);

  const replicas = (): Promise<unknown[]> =>
    page.evaluate(async () =>
      (await indexedDB.databases()).filter(({ name }) => name?.startsWith('tabraft/')),
    );
  await expect.poll(replicas, { timeout: 30_000 }).toEqual([]);
  await bob.expectToWrite();
  expect(await other.evaluate(() => appCluster.status.members.length)).toBe(1);
  await other.close();
});

test('the next guest can open in the task of a sign-out', async ({ page, site }) => {
  await page.goto(site.url);
  await new AppTab(page).open();
  const ids = await page.evaluate(async (path) => {
    const { openGuest } = (await import(path)) as typeof GuestLibrary;
    const options = {
      app: 'test',
      signaling: '/signaling',
      invitation: await appCluster.invite({ read: [''] }),
    };
    const seen: string[] = [];
    for (let round = 0; round < 5; round += 1) {
      const guest = await openGuest(options);
      await guest.ready();
      seen.push(guest.self.id);
      void guest.forget();
    }
    return seen;
  }, '/lib/guest.js');
  expect(new Set(ids).size).toBe(5);
});
