import { AppTab, test } from '../support/app-site.ts';
import { chromiumOn, expectToRejoin, firefox } from '../support/damaged-files.ts';
import { firefoxPath } from '../support/firefox.ts';

// Chromium's SQLite back end has no value files.
for (const [name, launch] of [
  ['Chromium', chromiumOn('LevelDB')],
  ['Firefox', firefox],
] as const)
  for (const target of ['value files', 'OPFS log', 'OPFS files'] as const)
    for (const damage of ['missing', 'empty', 'shortened'] as const)
      test(`${name} keeps a replica with ${damage} ${target}, says so, and rejoins`, async ({
        page,
        profile,
        site: { url },
      }) => {
        test.skip(name === 'Firefox' && firefoxPath === undefined, 'no Firefox is installed');
        await page.goto(url);
        await expectToRejoin({ launch, profile, url, host: new AppTab(page), target, damage });
      });
