import { exec } from 'node:child_process';
import { once } from 'node:events';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import type { Page } from '@playwright/test';
import { forceTurn } from '../../../tools/bench/force-turn.ts';
import { codeBlocksOf } from '../../../scripts/testing/code-blocks.mjs';
import { installAll } from '../../../scripts/testing/install-package.mjs';
import { expect, test } from '../support/fixtures.ts';
import { end, endAll, LOCAL_URL, start } from '../support/started.ts';
import { PLAIN, typeErrorsOf } from '../support/type-errors.ts';
import { visit } from '../support/visit.ts';

// Follows docs/tutorial.md with the page's own files and commands, and looks for what it says that the reader should see.

/** A build of Vite in this process sets NODE_ENV. A hook of git sets the variables that lead to its repository. */
const READERS_ENV = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(NODE_ENV|GIT_|FORCE_COLOR)/.test(name)),
  ),
  GIT_AUTHOR_NAME: 'test',
  GIT_AUTHOR_EMAIL: 'test@localhost',
  GIT_COMMITTER_NAME: 'test',
  GIT_COMMITTER_EMAIL: 'test@localhost',
};

const ADVICE_MS = 60_000;

const run = async (cwd: string, command: string) =>
  (await promisify(exec)(command, { cwd, env: READERS_ENV })).stdout;

/** Writes the files of a step, checks their types, and returns the step's commands, except those that copy recipes. */
async function follow(project: string, step: number): Promise<string[]> {
  const blocks = (await codeBlocksOf('docs/tutorial.md')).filter(({ heading }) =>
    heading.startsWith(`${step}. `),
  );
  for (const { file, code } of blocks) if (file !== undefined) await writeFile(join(project, file), code);
  const commands = blocks.flatMap(({ language, code }) => (language === 'sh' ? code.trim().split('\n') : []));
  const copies = commands.filter((command) => command.includes('examples/recipes'));
  for (const command of copies) await run(project, command);
  const scripts = blocks.flatMap(({ language, file = '' }) => (language === 'js' ? file : []));
  if (scripts.length > 0) expect(await typeErrorsOf(project, scripts, PLAIN)).toBe('');
  return commands.filter((command) => !copies.includes(command));
}

async function add(page: Page, dish: string): Promise<void> {
  await page.getByLabel('Dish').fill(dish);
  await page.getByRole('button', { name: 'Add' }).click();
}

async function bring(page: Page, dish: string, name: string): Promise<void> {
  await page.getByLabel('Your name').fill(name);
  await page.getByRole('button', { name: `I’ll bring it: ${dish}` }).click();
}

/** Presses the banner's button by keyboard, and agrees to its question. */
async function pressAdvice(page: Page, name: string): Promise<void> {
  page.removeAllListeners('dialog');
  page.once('dialog', (dialog) => void dialog.accept());
  await page.getByRole('button', { name, exact: true }).press('Enter', { timeout: ADVICE_MS });
}

async function expectList(pages: Page[], lines: string[]): Promise<void> {
  for (const page of pages) await expect(page.getByRole('listitem')).toContainText(lines);
}

async function guestsLinkOf(page: Page): Promise<string> {
  return (await page.getByRole('link', { name: 'Link for guests' }).getAttribute('href')) ?? '';
}

async function scriptsOf(page: Page): Promise<string[]> {
  const urls = await page.evaluate(() => performance.getEntriesByType('resource').map(({ name }) => name));
  return [...new Set(urls)].filter((url) => url.endsWith('.js'));
}

test.afterEach(endAll);

test('the tutorial leads from an empty folder to an app that works across two home networks', async ({
  profile,
  otherBrowser,
}) => {
  test.setTimeout(900_000); // npm and three builds, on a machine that may be busy
  delete process.env['NODE_ENV'];
  const { tarball, tutorial } = await installAll();
  const project = join(profile, 'potluck');
  const adasBrowser = await otherBrowser();
  const bobsBrowser = await otherBrowser();

  await test.step('1. the project is installed', async () => {
    // These commands need the registry, so installPackage has done their work.
    await cp(tutorial, project, { recursive: true, verbatimSymlinks: true });
    expect(await follow(project, 1)).toEqual([
      '(cd tabraft && npm ci && npm pack)',
      'mkdir potluck && cd potluck',
      `cp ../tabraft/${basename(tarball)} .`,
      'npm install',
    ]);
  });

  const [develop] = await follow(project, 2);
  let port = '0';

  /** Each step gets a new server, at the same address. A running one would reload the pages at any moment of the step. */
  const whileDeveloping = async (check: (url: string) => Promise<void>) => {
    const command = `${develop} -- --force --strictPort --port ${port}`;
    const { child, url } = await start(project, ['sh', '-c', command], LOCAL_URL);
    port = new URL(url).port;
    await check(url);
    for (const page of [...adasBrowser.pages(), ...bobsBrowser.pages()]) await page.close();
    const closed = once(child, 'close');
    end(child);
    await closed;
  };

  await test.step('2. two tabs share a list, which persists after they close', async () => {
    await whileDeveloping(async (url) => {
      const one = await visit(adasBrowser, url);
      const other = await visit(adasBrowser, url);
      await add(one, 'Salad');
      await add(other, 'Cake');
      await expectList([one, other], ['Cake: nobody yet', 'Salad: nobody yet']);
      for (const tab of [one, other]) await tab.close();
      await expectList([await visit(adasBrowser, url)], ['Cake: nobody yet', 'Salad: nobody yet']);
    });
  });

  await test.step('3. only one person gets the salad', async () => {
    await follow(project, 3);
    await whileDeveloping(async (url) => {
      const one = await visit(adasBrowser, url);
      const other = await visit(adasBrowser, url);
      await bring(one, 'Salad', 'Ada');
      await expectList([one, other], ['Cake: nobody yet', 'Salad: Ada']);
      await bring(other, 'Salad', '');
      await expect(other.getByRole('alert')).toHaveText('Ada already brings that.');
    });
  });

  await test.step('4. a guest takes the cake, and waits while no member is open', async () => {
    await follow(project, 4);
    await whileDeveloping(async (url) => {
      const ada = await visit(adasBrowser, url);
      const link = await guestsLinkOf(ada);
      const bob = await visit(bobsBrowser, link);
      await bring(bob, 'Cake', 'Bob');
      await expectList([ada, bob], ['Cake: Bob', 'Salad: Ada']);
      await expect(bob.getByLabel('Dish')).toBeHidden();
      await expect(bob.getByRole('button', { name: 'I’ll bring it: Cake' })).toBeFocused();
      const damaged = await visit(bobsBrowser, link.slice(0, -5));
      await expect(damaged.getByRole('alert')).toContainText('The link is damaged');
      await ada.close();
      await expect(bob.getByRole('status')).toHaveText('No host has this room open. Waiting for one.');
      await bob.reload();
      await expectList([bob], ['Cake: Bob', 'Salad: Ada']);
      await expect(bob.getByRole('status')).not.toBeEmpty();
      await visit(adasBrowser, url);
      await expect(bob.getByRole('status')).toBeEmpty();
    });
  });

  await test.step('5. the test passes, and fails without the rule', async () => {
    const [command = ''] = await follow(project, 5);
    expect(await run(project, command)).toMatch(/pass 1$/m);
    const file = join(project, 'rules.js');
    const rules = await readFile(file, 'utf8');
    await writeFile(file, rules.replace(/.*already brings that.*/, ''));
    await expect(run(project, command)).rejects.toMatchObject({
      stdout: expect.stringContaining('Missing expected rejection'),
    });
    await writeFile(file, rules);
  });

  const deployedHost =
    await test.step('6. the build works across two home networks that have no direct path', async () => {
      const [build = '', serve = '', commit = ''] = await follow(project, 6);
      await run(project, build);
      await run(project, commit);
      const committed = (await run(project, 'git ls-files')).split('\n');
      expect(committed).toEqual(expect.arrayContaining([basename(tarball), 'package-lock.json']));
      expect(committed.filter((path) => path.includes('/'))).toEqual([]);

      const { url: deployed, printed } = await start(project, ['sh', '-c', serve], LOCAL_URL);
      await expect.poll(printed).toContain('HTTPS, which a hosting platform');
      for (const browser of [adasBrowser, bobsBrowser]) await browser.addInitScript(forceTurn);
      const host = await visit(adasBrowser, deployed);
      await add(host, 'Soup');
      const friend = await visit(bobsBrowser, await guestsLinkOf(host));
      await bring(friend, 'Soup', 'Bob');
      await expectList([host, friend], ['Soup: Bob']);

      // The build keeps the colour of errors, and they stay in sight at the end of a page that scrolls.
      await host.setViewportSize({ width: 390, height: 120 });
      await add(host, 'Soup');
      await expect(host.getByRole('alert')).toHaveText('Soup is already on the list.');
      await host.getByRole('link').scrollIntoViewIfNeeded();
      await expect(host.getByRole('alert')).toBeInViewport();
      await expect(host.getByRole('alert')).toHaveCSS('color', 'rgb(187, 0, 0)');

      // The member's library and its worker load beside the page's script. The guest loads neither, and takes the early socket.
      await expect(host.locator('link[rel=modulepreload][href*=worker]')).toHaveCount(1);
      expect(await scriptsOf(host)).toHaveLength(3);
      expect(await scriptsOf(friend)).toHaveLength(1);
      expect(await friend.content()).toContain('tabraft/early-socket');
      expect(await friend.evaluate(`globalThis[Symbol.for('tabraft/early-socket')]`)).toBeNull();
      return host;
    });

  await test.step('the console snippets return the member’s link, and clear the list', async () => {
    const blocks = await codeBlocksOf('docs/tutorial.md');
    const membersLink = blocks.find(({ heading }) => heading.startsWith('7. '));
    const empty = blocks.find(({ heading }) => heading === 'Next');
    const member = await visit(
      await otherBrowser(),
      await deployedHost.evaluate<string>(membersLink?.code ?? ''),
    );
    await expectList([member], ['Soup: Bob']);
    await deployedHost.evaluate(`(async () => { ${empty?.code} })()`);
    await expect(member.getByRole('listitem')).toHaveCount(0);
  });

  await test.step('8. a fork is created and resolved using only the banner’s button', async () => {
    await follow(project, 8);
    const banner = join(project, 'banner.js');
    // The test, and not the clock, ends the banner's three minutes.
    const timer =
      'const setTimeout = (callback, delayMs) => void (globalThis.bannerTimer = { callback, delayMs });';
    await writeFile(banner, `${timer}\n${await readFile(banner, 'utf8')}`);
    const main = join(project, 'main.js');
    const code = (await readFile(main, 'utf8')).replace('function show(room) {', '$&\n  showBanner(room);');
    await writeFile(main, `import { showBanner } from './banner.js';\n${code}`);
    port = '0';
    await whileDeveloping(async (url) => {
      const link = (await codeBlocksOf('docs/tutorial.md')).find(({ heading }) => heading.startsWith('7. '));
      const first = await visit(adasBrowser, url);
      await add(first, 'Salad');
      const bob = await visit(bobsBrowser, await first.evaluate<string>(link?.code ?? ''));
      await expectList([first, bob], ['Salad']);
      await expect(first.getByRole('link', { name: 'Link for guests' })).toHaveAttribute('href', /#g=/);
      await first.close();
      await expect
        .poll(() => bob.evaluate('globalThis.bannerTimer?.delayMs'), { timeout: ADVICE_MS })
        .toBe(180_000);
      await expect(bob.getByRole('status')).toContainText('Ask its user to return');
      await expect(bob.getByRole('button', { name: 'Start anew' })).toBeHidden();
      await bob.evaluate('bannerTimer.callback()');
      await pressAdvice(bob, 'Start anew');
      await expect(bob.getByRole('status')).toBeEmpty({ timeout: ADVICE_MS });
      await add(bob, 'Bread');
      await expectList([bob], ['Bread', 'Salad']);

      const ada = await visit(adasBrowser, url);
      for (const page of [ada, bob])
        await expect(page.getByRole('status')).toContainText('two versions', { timeout: ADVICE_MS });
      await add(ada, 'Cake');
      await expectList([ada], ['Cake', 'Salad']);
      await pressAdvice(ada, 'Join');
      await pressAdvice(ada, 'Join anyway');
      for (const page of [ada, bob]) await expect(page.getByRole('status')).toBeEmpty({ timeout: ADVICE_MS });
      await add(ada, 'Soup');
      for (const page of [ada, bob])
        await expect(page.getByRole('listitem')).toHaveText([/^Bread/, /^Salad/, /^Soup/]);
      const downloading = ada.waitForEvent('download');
      await ada.getByRole('link', { name: 'Download the replaced version' }).press('Enter');
      expect(await readFile(await (await downloading).path(), 'utf8')).toContain('Cake');
    });
  });
});
