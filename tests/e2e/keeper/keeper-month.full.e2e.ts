import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import type { IncomingMessage, RequestListener } from 'node:http';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from '@playwright/test';
import { KeeperProcess } from '../support/keeper-process.ts';
import { codeBlocksOf } from '../../../scripts/testing/code-blocks.mjs';
import { installPackage } from '../../../scripts/testing/install-package.mjs';
import { runNode } from '../support/command.ts';
import { expect, ROOT, test } from '../support/fixtures.ts';
import { PotluckSite } from '../support/potluck-site.ts';
import { visit } from '../support/visit.ts';
import { recipeText } from '../../support/recipes.ts';

// A month in the life of a small site's keeper, from the installed package and with the manual's recipes.

const PATIENCE = { timeout: 120_000 };
const cleanups: (() => Promise<unknown>)[] = [];

test.afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

const bring = (page: Page, dish: string) => page.evaluate((name) => appActions.run('bring', name), dish);
const invite = (page: Page) =>
  page.evaluate(() => appCluster.invite({ read: ['dish/'], actions: ['bring'] }));

function dishesOf(page: Page): Promise<string[]> {
  return page.evaluate(async () => {
    const entries = await appCluster.entries({ prefix: 'dish/' }, { timeoutMs: 60_000 });
    return entries.map(({ key }) => key.slice('dish/'.length));
  });
}

/** A guest brings one dish after the other. */
class Stream {
  readonly brought: string[] = [];
  readonly errors: string[] = [];
  #isOver = false;
  readonly #done: Promise<void>;

  constructor(page: Page) {
    this.#done = this.#run(page);
  }

  async untilMore(): Promise<void> {
    await expect.poll(() => this.brought.length, PATIENCE).toBeGreaterThan(this.brought.length + 2);
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#done;
  }

  async #run(page: Page): Promise<void> {
    for (let at = 0; at < 10_000 && !this.#isOver; at += 1) {
      await bring(page, `Pie ${at}`).then(
        () => this.brought.push(`Pie ${at}`),
        (error: unknown) => this.errors.push(String(error)),
      );
      // The pause only leaves the other pages some of the machine.
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
}

test('a keeper goes through a month of maintenance without losing any action in another room', async ({
  profile: home,
  otherBrowser,
}) => {
  test.skip(process.platform === 'win32', 'The recipe starts the command as a program.');
  test.setTimeout(900_000); // npm and two builds, on a machine that may be busy
  const { fromTarball } = await installPackage();
  const installed = join(fromTarball, 'node_modules/tabraft');
  const site = new PotluckSite(installed);
  await site.start();
  cleanups.push(() => site.stop());

  const disk = join(home, 'disk');
  const profile = join(disk, 'keeper');
  const links = join(disk, 'links.txt');
  const backups = join(home, 'backups');
  const command = [join(installed, 'lib/command.js'), 'keep', '--profile', profile];
  const options = ['--links', links, '--backups', backups, '--origin', site.url, '--max-rooms', '2'];
  const keep = (args: string[], input = '') => runNode([...command, ...args], process.env, input);
  const startKeeper = () => {
    const started = new KeeperProcess([...command, ...options, '--deploy-every', '1s'], { cwd: ROOT });
    cleanups.push(() => started.end('SIGKILL'));
    return started;
  };
  const untilHealth = (room: string, state: string) =>
    expect.poll(async () => (await keep(['--health', '--room', room])).out, PATIENCE).toContain(`: ${state}`);
  const open = async (fragment = '') => {
    const page = await visit(await otherBrowser(), site.url + fragment);
    await page.waitForFunction(() => 'appActions' in window);
    await page.evaluate(() => appCluster.ready());
    return page;
  };
  const askToKeep = (page: Page, body?: string) =>
    page.evaluate(
      async (text) => (await fetch('/keep', { method: 'POST', body: text ?? appCluster.invitation })).status,
      body,
    );

  await mkdir(disk);
  await writeFile(links, '');
  let keeper = startKeeper();
  await expect.poll(async () => (await keep(['--health'])).status, PATIENCE).toBe(0);

  const { room, guest } = await test.step('the owner adds a room, and the machine reboots', async () => {
    const host = await open();
    const [id, invitation] = await host.evaluate(() => [appCluster.roomId, appCluster.invitation] as const);
    const link = await invite(host);
    expect(await keep(['--add'], `https://other.test/${invitation}`)).toMatchObject({ status: 1 });
    expect(await keep(['--add'], `${site.url}${invitation}\n`)).toMatchObject({ status: 0 });
    await untilHealth(id, 'ready');
    await host.context().close();
    const page = await open(link);
    await bring(page, 'Salad');
    expect(await keep(['--backup-now', id, '--backups', home])).toMatchObject({ status: 1 });
    expect(await keeper.end()).toBe(0);
    const left = await readdir(join(profile, 'browser/Default'));
    expect(left.filter((name) => /^(?:History|Session|IndexedDB)/.test(name))).toEqual(['IndexedDB']);
    const last = (await readdir(backups)).find((name) => name.endsWith('-last.jsonl')) ?? '';
    expect(await readFile(join(backups, last), 'utf8')).toContain('Salad');
    keeper = startKeeper();
    await untilHealth(id, 'ready');
    return { room: id, guest: page };
  });

  const stream = new Stream(guest);
  cleanups.push(() => stream.stop());
  await stream.untilMore();

  await test.step('a good deploy replaces the page', async () => {
    site.mistake = '// This is only a comment.';
    await expect.poll(() => keeper.output, PATIENCE).toContain('The app has a new version.');
    await stream.untilMore();
  });

  await test.step('a broken deploy keeps the working page running, and a rollback clears the health error', async () => {
    site.mistake = 'missingFunction();';
    await untilHealth(room, 'bad-deploy');
    expect(await keep(['--health'])).toMatchObject({
      status: 1,
      out: expect.stringContaining('missingFunction'),
    });
    await stream.untilMore();
    site.mistake = '// This is only a comment.';
    await untilHealth(room, 'ready');
  });

  const visitor = await test.step('the site keeps the room of a visitor who has signed in', async () => {
    const file = join(home, 'keep-endpoint.mjs');
    await writeFile(file, recipeText('keep-endpoint.js'));
    const { keepEndpoint } = (await import(pathToFileURL(file).href)) as {
      keepEndpoint: (options: object) => RequestListener;
    };
    site.endpoint = keepEndpoint({
      site: site.url,
      profile,
      userOf: ({ headers }: IncomingMessage) => headers.cookie,
      command: join(fromTarball, 'node_modules/.bin/tabraft'),
    });
    const page = await open();
    expect(await askToKeep(page)).toBe(401);
    await page.evaluate(() => (document.cookie = 'user=1'));
    expect([await askToKeep(page, 'https://other.test/'), await askToKeep(page)]).toEqual([400, 204]);
    expect(await askToKeep(page, `#c=${'a'.repeat(21)}A`)).toBe(503);
    await untilHealth(await page.evaluate(() => appCluster.roomId), 'ready');
    await bring(page, 'Soup');
    return page;
  });

  const moved = await test.step('the visitor removes a co-host, who then cannot write', async () => {
    const [old, invitation] = await visitor.evaluate(
      () => [appCluster.roomId, appCluster.invitation] as const,
    );
    const coHost = await open(invitation);
    const recipe = (await codeBlocksOf('docs/security.md')).find(
      ({ heading }) => heading === 'If a link has leaked',
    );
    const code = (recipe?.code ?? '')
      .replace(/import (.*) from 'tabraft'/, "const $1 = await import('tabraft')")
      .replaceAll("'auction'", "'potluck'");
    const [id, link] = await visitor.evaluate<[string, string]>(
      `(async (room) => { ${code} return [next.roomId, next.invitation]; })(appCluster)`,
    );
    expect(await keep(['--forget', old])).toMatchObject({ status: 0 });
    expect(await keep(['--add'], site.url + link)).toMatchObject({ status: 0 });
    await untilHealth(id, 'ready');
    await expect
      .poll(() => coHost.evaluate(() => appCluster.status.outage?.cause), PATIENCE)
      .toBe('keeper-away');
    for (const page of [visitor, coHost]) await page.context().close();
    return id;
  });

  await test.step('the finished room is backed up, and deleted', async () => {
    const { out } = await keep(['--backup-now', moved]);
    expect(await readFile(/\S+\.jsonl/.exec(out)?.[0] ?? '', 'utf8')).toContain('Soup');
    expect(await keep(['--forget', moved])).toMatchObject({ status: 0 });
    expect((await readdir(backups)).filter((name) => !name.startsWith(room))).toEqual([]);
    expect((await readFile(links, 'utf8')).trim().split('\n')).toHaveLength(1);
  });

  await test.step('no action in the stream was lost', async () => {
    await stream.untilMore();
    await stream.stop();
    expect(stream.errors).toEqual([]);
    expect(await dishesOf(guest)).toEqual(expect.arrayContaining(stream.brought));
    expect(keeper.output).not.toMatch(/"failed"|c=[\w-]{22}/);
  });

  await test.step('after the disk is lost, a backup alone restores the room for its guest', async () => {
    const { out } = await keep(['--backup-now', room]);
    await keeper.end('SIGKILL');
    // An action that the guest still sent to the dead keeper would be `unknown`.
    await expect.poll(() => guest.evaluate(() => appCluster.status.hasQuorum), PATIENCE).toBe(false);
    await rm(disk, { recursive: true, maxRetries: 10 });
    const restore = [
      ...options,
      '--json',
      '--restore',
      /\S+\.jsonl/.exec(out)?.[0] ?? '',
      '--site',
      site.url,
    ];
    const restored = await keep(restore);
    expect(restored).toMatchObject({ status: 0 });
    keeper = startKeeper();
    await untilHealth((JSON.parse(restored.out) as { room: string }).room, 'ready');
    await bring(guest, 'Bread');
    expect(await dishesOf(guest)).toEqual(expect.arrayContaining(['Salad', 'Bread', ...stream.brought]));
  });
});
