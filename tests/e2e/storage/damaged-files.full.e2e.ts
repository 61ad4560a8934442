import { AppTab, test } from '../support/app-site.ts';
import { chromiumOn, damageRoom, expectAllData, expectToRejoin, firefox } from '../support/damaged-files.ts';
import { firefoxPath } from '../support/firefox.ts';
import { expect } from '../support/fixtures.ts';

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

// The browser handles most damage to a database's main file itself, by dropping the database.
for (const [name, launch, damage] of [
  ['Chromium', chromiumOn('SQLite'), 'missing'],
  ['Chromium', chromiumOn('SQLite'), 'empty'],
  ['Chromium', chromiumOn('SQLite'), 'shortened'],
  ['Firefox', firefox, 'missing'],
] as const)
  test(`${name} rejoins if the database file is ${damage}`, async ({ page, profile, site: { url } }) => {
    test.skip(name === 'Firefox' && firefoxPath === undefined, 'no Firefox is installed');
    await page.goto(url);
    const host = new AppTab(page);
    const options = await damageRoom({ launch, profile, url, host, target: 'database file', damage });
    await host.open({ invitation: options.invitation });
    await using device = await launch(profile, url);
    await device.tab.open(options);
    await expectAllData(device.tab);
  });

for (const damage of ['empty', 'shortened'] as const)
  test(`Firefox refuses all storage if the database file is ${damage}, and the error says so`, async ({
    page,
    profile,
    site: { url },
  }) => {
    test.skip(firefoxPath === undefined, 'no Firefox is installed');
    await page.goto(url);
    const host = new AppTab(page);
    const options = await damageRoom({
      launch: firefox,
      profile,
      url,
      host,
      target: 'database file',
      damage,
    });
    await using device = await firefox(profile, url);
    await expect(device.tab.open(options)).rejects.toThrow('its storage corrupt');
  });
