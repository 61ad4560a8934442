import { join } from 'node:path';
import { gather, test as appTest } from '../support/app-site.ts';
import { expect, test } from '../support/fixtures.ts';
import { expectGuestToVisit } from '../support/guest-tab.ts';
import { buildReleaseLibrary, hasReleases } from '../support/release-builds.ts';
import { expectLabsToCooperate } from '../support/release-labs.ts';
import { expectRollingUpgrade } from '../support/rolling-upgrade.ts';

// older-releases.full.e2e.ts has more pairs.

const OLD = '/old';

test.skip(!hasReleases(), 'this copy of the repository has no history');

appTest('tabs of 1.0.0 keep working while each is upgraded in turn', async ({ otherBrowser, site }) => {
  await expectRollingUpgrade('1.0.0', { otherBrowser, site });
});

test('the labs of 1.0.0 and of this release share a cluster', async ({ context, profile }) => {
  await expectLabsToCooperate('1.0.0', context, profile);
});

appTest('a guest of 1.0.0 visits a member of this release', async ({ otherBrowser, site }) => {
  await expectGuestToVisit('1.0.0', 'guest', { otherBrowser, site });
});

appTest('a guest of this release visits a member of 1.0.0', async ({ otherBrowser, site }) => {
  await expectGuestToVisit('1.0.0', 'member', { otherBrowser, site });
});

for (const release of ['0.6.0', '0.7.0'] as const)
  appTest(
    `a member keeps the self.id that ${release} has stored in IndexedDB`,
    async ({ otherBrowser, site }) => {
      await buildReleaseLibrary(release, join(site.folder, OLD));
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
    },
  );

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
