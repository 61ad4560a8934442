import { test as appTest } from '../support/app-site.ts';
import { test } from '../support/fixtures.ts';
import { expectGuestToVisit } from '../support/guest-tab.ts';
import { hasReleases } from '../support/release-builds.ts';
import { expectLabsToCooperate } from '../support/release-labs.ts';
import { expectRollingUpgrade } from '../support/rolling-upgrade.ts';

// recent-releases.e2e.ts covers the previous release.

const RELEASES = ['0.3.0', '0.4.0', '0.5.0', '0.6.0', '0.7.0', '0.8.0', '0.9.0'] as const;

test.skip(!hasReleases(), 'this copy of the repository has no history');

for (const release of RELEASES)
  test(`the labs of ${release} and of this release share a cluster`, async ({ context, profile }) => {
    await expectLabsToCooperate(release, context, profile);
  });

for (const release of RELEASES)
  appTest(
    `tabs of ${release} keep working while each is upgraded in turn`,
    async ({ otherBrowser, site }) => {
      await expectRollingUpgrade(release, { otherBrowser, site });
    },
  );

for (const release of RELEASES) {
  appTest(`a guest of ${release} visits a member of this release`, async ({ otherBrowser, site }) => {
    await expectGuestToVisit(release, 'guest', { otherBrowser, site });
  });

  appTest(`a guest of this release visits a member of ${release}`, async ({ otherBrowser, site }) => {
    await expectGuestToVisit(release, 'member', { otherBrowser, site });
  });
}
