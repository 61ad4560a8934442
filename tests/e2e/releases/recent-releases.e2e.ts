import { test as appTest } from '../support/app-site.ts';
import { test } from '../support/fixtures.ts';
import { expectGuestToVisit } from '../support/guest-tab.ts';
import { hasReleases } from '../support/release-builds.ts';
import { expectLabsToCooperate } from '../support/release-labs.ts';
import { expectRollingUpgrade } from '../support/rolling-upgrade.ts';

test.skip(!hasReleases(), 'this copy of the repository has no history');

appTest('tabs of 2.0.0 keep working while each is upgraded in turn', async ({ otherBrowser, site }) => {
  await expectRollingUpgrade('2.0.0', { otherBrowser, site });
});

test('the labs of 2.0.0 and of this release share a cluster', async ({ context, profile }) => {
  await expectLabsToCooperate('2.0.0', context, profile);
});

appTest('a guest of 2.0.0 visits a member of this release', async ({ otherBrowser, site }) => {
  await expectGuestToVisit('2.0.0', 'guest', { otherBrowser, site });
});

appTest('a guest of this release visits a member of 2.0.0', async ({ otherBrowser, site }) => {
  await expectGuestToVisit('2.0.0', 'member', { otherBrowser, site });
});
