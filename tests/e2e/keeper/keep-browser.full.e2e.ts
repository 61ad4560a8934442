import { readdir, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { chromium } from '@playwright/test';
import { findChromium } from '../../../src/cli/common/system-browsers.mjs';
import { expect, test } from '../support/fixtures.ts';
import { keptSite } from '../support/kept-site.ts';

test('a keeper starts despite another host’s lock, and reports that its databases are gone', async ({
  profile: home,
  otherBrowser,
}) => {
  test.skip(process.platform === 'win32', 'Chromium has another lock there.');
  test.setTimeout(600_000); // npm and two builds, on a machine that may be busy
  await using site = await keptSite(home, await otherBrowser());
  const profile = join(home, 'keeper');
  // The headless shell has no lock.
  const env = { CHROMIUM_PATH: findChromium(chromium.executablePath()) };
  const first = site.keep(profile, env);
  await first.until('ready');
  await site.host.context().close();
  await first.end();
  expect(first.output).not.toContain('lost');

  await symlink('another-host-27', join(profile, 'browser/SingletonLock'));
  await rm(join(profile, 'browser/Default/IndexedDB'), { recursive: true });
  const { message } = await site.keep(profile, env).until('lost');
  const newest = (await readdir(join(home, 'backups'))).sort().at(-1) ?? 'none';
  expect(message).toContain(`The newest backup is ${join(home, 'backups', newest)}.`);
});
