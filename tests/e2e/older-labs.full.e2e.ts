import { test } from './support/fixtures.ts';
import { hasReleases } from './support/release-builds.ts';
import { expectLabsToCooperate } from './support/release-labs.ts';

// recent-releases.e2e.ts covers the previous release.

test.skip(!hasReleases(), 'this copy of the repository has no history');

for (const release of ['0.3.0', '0.4.0', '0.5.0'] as const)
  test(`the labs of ${release} and of this release share a cluster`, async ({ context, profile }) => {
    await expectLabsToCooperate(release, context, profile);
  });
