import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { chromium } from '@playwright/test';
import { KeeperProcess } from '../support/keeper-process.ts';
import { AppTab, test } from '../support/app-site.ts';
import { runNode } from '../support/command.ts';
import { expect, ROOT } from '../support/fixtures.ts';
import { LAUNCH } from '../support/launch.ts';
import { PotluckSite } from '../support/potluck-site.ts';
import { StoredBrowsers } from '../support/stored-browsers.ts';
import { visit } from '../support/visit.ts';

interface KeeperNotes {
  /** The site and the folder of the recording, which the files mention. */
  readonly url: string;
  readonly home: string;
  readonly files: Readonly<Record<string, string>>;
}

let site: PotluckSite;

test.beforeAll(async ({ site: { folder } }) => {
  site = new PotluckSite(folder);
  await site.start();
});

test.afterAll(() => site.stop());

for (const release of ['0.5.0', '1.0.0'])
  test(`a keeper’s profile of ${release} still has the room’s data and its only vote`, async ({
    otherBrowser,
    profile: home,
  }) => {
    const stored = new StoredBrowsers<KeeperNotes>(`keeper-${release}`);
    const { notes } = stored;
    for (const [name, text] of Object.entries(notes.files)) {
      await mkdir(dirname(join(home, name)), { recursive: true, mode: 0o700 });
      const moved = text.replaceAll(notes.url, site.url).replaceAll(notes.home, home);
      await writeFile(join(home, name), moved, { mode: 0o600 });
    }
    const profile = join(home, 'keeper');
    const browser = await chromium.launchPersistentContext(join(profile, 'browser'), LAUNCH);
    await stored.restore('keeper', browser, site.url).finally(() => browser.close());

    const person = await otherBrowser();
    await stored.restore('host', person, site.url);
    const host = new AppTab(await visit(person, site.url));
    await host.page.waitForFunction(() => 'appActions' in window);
    await expect.poll(async () => (await host.status()).outage?.cause).toBe('keeper-away');

    const command = [
      '--import',
      'tsx',
      join(ROOT, 'src/rooms/keeper/commands/keep.ts'),
      '--profile',
      profile,
    ];
    await using keeper = new KeeperProcess([...command, '--links', join(home, 'links.txt')], { cwd: ROOT });
    const { room } = await keeper.until('ready');
    await host.page.evaluate(() => appActions.run('bring', 'Cake'));
    const dishes = await host.page.evaluate(() => appCluster.entries({}, { timeoutMs: 60_000 }));
    expect(dishes.map(({ key }) => key)).toEqual(['dish/Cake', 'dish/Salad', 'dish/Soup']);
    expect(await host.voters()).toBe('B');
    expect(await runNode([...command, '--health'], process.env, '')).toMatchObject({ status: 0 });
    // The room keeps its id, so the old backups still belong to it.
    for (const name of await readdir(join(home, 'backups'))) expect(name).toContain(`${room}-`);
  });
