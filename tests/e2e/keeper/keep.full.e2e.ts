import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { KeeperProcess } from '../support/keeper-process.ts';
import type { ProcessUse } from '../../../tools/bench/processes.ts';
import { installPackage } from '../../../scripts/testing/install-package.mjs';
import { killTreeOf } from '../../../src/cli/drive/process-tree.ts';
import { runNode } from '../support/command.ts';
import { expect, ROOT, test } from '../support/fixtures.ts';
import { PotluckSite } from '../support/potluck-site.ts';
import { visit } from '../support/visit.ts';

const cleanups: (() => Promise<unknown>)[] = [];

test.afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

const bring = (page: Page, dish: string) => page.evaluate((name) => appActions.run('bring', name), dish);

function dishesOf(page: Page): Promise<Record<string, string>> {
  return page.evaluate(async () => {
    const entries = await appCluster.entries({ prefix: 'dish/' }, { timeoutMs: 60_000 });
    return Object.fromEntries(entries.map(({ key, value }) => [key.slice('dish/'.length), value]));
  });
}

/** A process that has ended has none. */
async function commandLinesOf(processes: readonly ProcessUse[]): Promise<string> {
  const lines = processes.map(({ pid }) => readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => ''));
  return (await Promise.all(lines)).join('');
}

test('tabraft keep holds a room open through crashes, a deploy and the loss of its profile', async ({
  profile: home,
  otherBrowser,
}) => {
  test.skip(process.platform !== 'linux', 'It finds the keeper’s processes in /proc.');
  test.setTimeout(900_000); // npm and two builds, on a machine that may be busy
  const installed = join((await installPackage()).fromTarball, 'node_modules/tabraft');
  const site = new PotluckSite(installed);
  await site.start();
  cleanups.push(() => site.stop());

  const profile = join(home, 'keeper');
  const links = join(home, 'links.txt');
  const command = [join(installed, 'lib/command.js'), 'keep', '--profile', profile, '--links', links];
  const keep = (...args: string[]) => runNode([...command, ...args], process.env, '');
  const keepers: KeeperProcess[] = [];
  const startKeeper = () => {
    const started = new KeeperProcess([...command, '--deploy-every', '1s', '--backup-every', '1s'], {
      cwd: ROOT,
    });
    keepers.push(started);
    cleanups.push(() => started.end());
    return started;
  };
  const open = async (url: string) => {
    const page = await visit(await otherBrowser(), url);
    await page.waitForFunction(() => 'appActions' in window);
    await page.evaluate(() => appCluster.ready());
    return page;
  };

  const host = await open(site.url);
  const membersLink = site.url + (await host.evaluate(() => appCluster.invitation));
  const guestsLink =
    site.url +
    (await host.evaluate(() => appCluster.invite({ read: ['dish/'], actions: ['bring', 'bringLater'] })));
  const secret = membersLink.slice(-22);
  await writeFile(links, `\ufeff${membersLink}\r\n\r\n# Friday’s dinner\r\n`);
  let keeper = startKeeper();

  const guest =
    await test.step('the host’s browser quits, a new guest takes a dish, and a timer fires', async () => {
      await keeper.until('ready');
      await host.context().close();
      const page = await open(guestsLink);
      await bring(page, 'Salad');
      await page.evaluate(() => appActions.run('bringLater', 'Cake'));
      await expect.poll(() => dishesOf(page)).toEqual({ Cake: 'version 1', Salad: 'version 1' });
      return page;
    });

  await test.step('the keeper is healthy, locks its profile, and has no debugging port', async () => {
    expect(await keep('--health')).toMatchObject({ status: 0, out: expect.stringContaining(': ready') });
    expect(await keep()).toMatchObject({ status: 1, err: expect.stringContaining('profile is in use') });
    const lines = await commandLinesOf(await keeper.processes());
    expect(lines).toContain('--remote-debugging-pipe');
    expect(lines).not.toMatch(new RegExp(`debugging-port|${secret}`));
  });

  await test.step('kill -9 during a stream of actions loses no acknowledged action', async () => {
    const acknowledged: string[] = [];
    const stop = new AbortController();
    const stream = (async () => {
      for (let at = 0; at < 10_000 && !stop.signal.aborted; at += 1)
        await bring(guest, `Pie ${at}`).then(
          () => acknowledged.push(`Pie ${at}`),
          () => undefined,
        );
    })();
    const untilMore = () =>
      expect.poll(() => acknowledged.length, { timeout: 90_000 }).toBeGreaterThan(acknowledged.length + 10);

    await untilMore();
    const processes = await keeper.processes();
    await keeper.end('SIGKILL');
    await expect.poll(() => commandLinesOf(processes)).toBe('');
    keeper = startKeeper();
    await keeper.until('ready');
    await untilMore();

    // The first browser could close in order. This one cannot.
    killTreeOf(Number(await readFile(join(profile, 'browser.pid'), 'utf8')));
    expect((await keeper.until('failed')).message).toContain('The browser exited');
    await keeper.until('ready');
    await untilMore();
    stop.abort();
    await stream;
    expect(Object.keys(await dishesOf(guest))).toEqual(expect.arrayContaining(acknowledged));
    await guest.close();
  });

  await test.step('the page crashes while the server is down', async () => {
    await site.stop();
    await keeper.until('offline');
    expect(await keep('--health')).toMatchObject({ status: 1, out: expect.stringContaining(': offline') });
    for (const { pid, isRenderer } of await keeper.processes()) if (isRenderer) process.kill(pid, 'SIGKILL');
    expect((await keeper.until('failed')).message).toBe('The page has crashed.');
    expect((await keeper.until('failed')).message).toContain('ERR_CONNECTION_REFUSED');
    await site.start();
    await keeper.until('ready');
  });

  const laterGuest = await test.step('version 2 is deployed', async () => {
    expect(keepers.map(({ output }) => output).join('')).not.toContain('new version');
    site.version = 2;
    expect((await keeper.until('ready')).message).toBe('The app has a new version.');
    await keeper.until('ready');
    const page = await open(guestsLink);
    await bring(page, 'Soup');
    expect(await dishesOf(page)).toMatchObject({ Soup: 'version 2' });
    return page;
  });

  const backup =
    await test.step('SIGTERM writes a private backup, and leaves no process running', async () => {
      const newest = async () => {
        const names = (await readdir(join(home, 'backups'))).filter((name) => name.endsWith('.jsonl'));
        return join(home, 'backups', names.sort().at(-1) ?? '');
      };
      await expect.poll(async () => readFile(await newest(), 'utf8')).toContain('Soup');
      const processes = await keeper.processes();
      expect(await keeper.end()).toBe(0);
      await expect.poll(() => commandLinesOf(processes)).toBe('');
      for (const path of [await newest(), links, profile]) expect((await stat(path)).mode & 0o077).toBe(0);
      return newest();
    });

  const { room } =
    await test.step('the profile is deleted, the backup is restored once, and the old guest’s link works', async () => {
      await rm(profile, { recursive: true });
      expect(await keep('--restore', backup)).toMatchObject({
        status: 0,
        out: expect.not.stringContaining('#c='),
      });
      expect(await keep('--restore', backup)).toMatchObject({
        status: 1,
        err: expect.stringContaining('has no room'),
      });
      keeper = startKeeper();
      const report = await keeper.until('ready', 2);
      await bring(laterGuest, 'Bread');
      expect(await dishesOf(laterGuest)).toMatchObject({
        Salad: 'version 1',
        Soup: 'version 2',
        Bread: 'version 2',
      });
      return report;
    });

  await test.step('--release hands the room back to a member, and no log contains an invitation link', async () => {
    const [, newLink = ''] = (await readFile(links, 'utf8')).split('\r\n');
    const member = await open(newLink);
    await keeper.end();
    expect(await keep('--release', room ?? '')).toMatchObject({ status: 0 });
    await bring(member, 'Tea');
    expect(await dishesOf(member)).toMatchObject({ Bread: 'version 2', Tea: 'version 2' });
    for (const { output } of keepers)
      expect(output).not.toMatch(new RegExp(`${secret}|${newLink.slice(-22)}`));
  });
});
