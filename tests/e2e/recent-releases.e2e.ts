import { join } from 'node:path';
import { addActions, expectChannelAmong, run } from './support/app-rules.ts';
import { gather, test as appTest } from './support/app-site.ts';
import { expect, test } from './support/fixtures.ts';
import { buildReleaseLibrary, hasReleases } from './support/release-builds.ts';
import { expectLabsToCooperate } from './support/release-labs.ts';

// guests.e2e.ts has the guests of these releases.

const OLD = '/old';

test.skip(!hasReleases(), 'this copy of the repository has no history');

for (const release of ['0.3.0', '0.4.0', '0.5.0', '0.6.0'] as const) {
  appTest(
    `tabs of ${release} share actions with this release, which opens their storage as each is reloaded`,
    async ({ otherBrowser, site }) => {
      await buildReleaseLibrary(release, join(site.folder, OLD));
      const pages = [];
      for (let count = 0; count < 3; count += 1) {
        const page = await (await otherBrowser()).newPage();
        await page.goto(site.url);
        pages.push(page);
      }
      const storageOf = (at: number) => (at === 1 ? 'opfs' : 'indexeddb');
      const tabs = await gather(pages, (at) => ({ library: `${OLD}/index.js`, storage: storageOf(at) }));
      await addActions(tabs, OLD);
      let count = 0;
      const addInEach = async (): Promise<void> => {
        for (const tab of tabs) {
          count += 1;
          expect(await run(tab, 'add')).toBe(count);
        }
      };
      await addInEach();
      for (const [at, reloaded] of tabs.entries()) {
        const { name } = await reloaded.status();
        await reloaded.page.reload();
        await reloaded.open({ storage: storageOf(at) });
        await reloaded.until({ phase: 'ready', name });
        await addActions([reloaded]);
        await addInEach();
        await expectChannelAmong(tabs);
      }
      for (const { page } of tabs)
        expect(await page.evaluate(() => appCluster.get('before'))).toMatchObject({ value: 'yes' });
    },
  );
}

test('the labs of 0.6.0 and of this release share a cluster', async ({ context, profile }) => {
  await expectLabsToCooperate('0.6.0', context, profile);
});

appTest('a member keeps the `self.id` that 0.6.0 has stored in IndexedDB', async ({ otherBrowser, site }) => {
  await buildReleaseLibrary('0.6.0', join(site.folder, OLD));
  const page = await (await otherBrowser()).newPage();
  await page.goto(site.url);
  const [tab] = await gather([page], { library: `${OLD}/index.js` });
  const { id, invitation } = await page.evaluate(() => ({
    id: appCluster.self.id,
    invitation: appCluster.invitation,
  }));

  await page.reload();
  // localStorage has a second copy of the id.
  await page.evaluate(() => localStorage.clear());
  await tab.open({ invitation });
  expect(await page.evaluate(() => appCluster.self.id)).toBe(id);
});

appTest(
  'a fork between tabs of 0.5.0 and of this release is reported to all, and ends from either',
  async ({ otherBrowser, site }) => {
    await buildReleaseLibrary('0.5.0', join(site.folder, OLD));
    const library = `${OLD}/index.js`;
    const openPage = async () => {
      const page = await (await otherBrowser()).newPage();
      await page.goto(site.url);
      return page;
    };
    const pages = [await openPage(), await openPage(), await openPage()] as const;
    const [ada, bob, cleo] = await gather(pages, (at) => (at === 0 ? {} : { library }));
    const invitation = await ada.page.evaluate(() => appCluster.invitation);

    // Cleo founds the successor with 0.5.0. Ada and Bob bring the old cluster back.
    for (const { page } of [ada, bob]) await page.reload();
    await cleo.until({ phase: 'no-quorum' });
    await expect.poll(async () => (await cleo.status()).outage?.needed).toBe(1);
    await cleo.call('startAnew');
    await ada.open({ invitation });
    await bob.open({ invitation, library });
    for (const tab of [ada, bob, cleo]) await tab.until({ isForked: true });
    await ada.until({ advice: 'join-other-side', fork: { kind: 'started-anew', isOtherSideOpen: true } });

    // Ada is the last tab, and has no quorum left.
    await bob.call('startAnew');
    await ada.until({ hasQuorum: false, advice: 'join-other-side' });
    await ada.page.evaluate(() => appCluster.joinOtherSide());
    for (const tab of [ada, bob, cleo]) {
      await tab.until({ phase: 'ready', isForked: false, message: null });
      await tab.expectToWrite();
    }
  },
);
