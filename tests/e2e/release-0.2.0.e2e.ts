import { join } from 'node:path';
import { gather, test } from './support/app-site.ts';
import { expect } from './support/fixtures.ts';
import { buildReleaseLibrary, hasReleases } from './support/release-builds.ts';

const OLD = { library: '/0.2.0/index.js' };

test.beforeAll(async ({ site }) => {
  test.skip(!hasReleases(), 'this copy of the repository has no history');
  await buildReleaseLibrary('0.2.0', join(site.folder, '0.2.0'));
});

for (const storage of ['indexeddb', 'opfs'] as const) {
  test(`tabs of 0.2.0 write with this release, which opens their ${storage} as each is reloaded`, async ({
    otherBrowser,
    site,
  }) => {
    const pages = [];
    for (let count = 0; count < 3; count += 1) {
      const page = await (await otherBrowser()).newPage();
      await page.goto(site.url);
      pages.push(page);
    }
    const tabs = await gather(pages, { ...OLD, storage });
    const written = ['before'];
    for (const [round, reloaded] of tabs.entries()) {
      const { name } = await reloaded.status();
      await reloaded.page.reload();
      await reloaded.open({ storage });
      await reloaded.until({ phase: 'ready', name });
      for (const [at, tab] of tabs.entries()) {
        written.push(`round ${round}, tab ${at}`);
        await tab.put(`round ${round}, tab ${at}`);
      }
    }
    for (const { page } of tabs) {
      const keys = await page.evaluate(async () =>
        (await appCluster.entries({}, { timeoutMs: 60_000 })).map(({ key }) => key),
      );
      expect(keys).toEqual(written);
    }
  });
}
