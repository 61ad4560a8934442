import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BrowserContext, Page } from '@playwright/test';
import { KeeperProcess } from './keeper-process.ts';
import { installPackage } from '../../../scripts/testing/install-package.mjs';
import { ROOT } from './fixtures.ts';
import { PotluckSite } from './potluck-site.ts';
import { visit } from './visit.ts';

export interface KeptSite extends AsyncDisposable {
  /** The page of the room's founder. */
  readonly host: Page;
  /** Starts the installed `tabraft keep` for the room. */
  keep(profile: string, env?: NodeJS.ProcessEnv): KeeperProcess;
}

/** Serves an app, and founds a room. `home` gets the links and the backups. */
export async function keptSite(home: string, browser: BrowserContext): Promise<KeptSite> {
  const installed = join((await installPackage()).fromTarball, 'node_modules/tabraft');
  const site = new PotluckSite(installed);
  await site.start();
  const host = await visit(browser, site.url);
  await host.waitForFunction(() => 'appActions' in window);
  const links = join(home, 'links.txt');
  await writeFile(links, site.url + (await host.evaluate(() => appCluster.invitation)), { mode: 0o600 });
  const keepers: KeeperProcess[] = [];
  return {
    host,
    keep(profile, env) {
      const args = [join(installed, 'lib/command.js'), 'keep', '--profile', profile, '--links', links];
      const keeper = new KeeperProcess(args, { cwd: ROOT, env: { ...process.env, ...env } });
      keepers.push(keeper);
      return keeper;
    },
    async [Symbol.asyncDispose]() {
      for (const keeper of keepers) await keeper.end();
      await site.stop();
    },
  };
}
