import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BrowserContext, Page } from '@playwright/test';
import { transform } from 'esbuild';
import { codeBlocksOf } from '../../../scripts/testing/code-blocks.mjs';
import { test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';
import { recipeText } from '../../support/recipes.ts';

// The code of docs/guests.md and the recipes for guests, in one page for members and guests.

const blocks = await codeBlocksOf('docs/guests.md');
const blockOf = (section: string) => blocks.find(({ heading }) => heading === section)?.code ?? '';
const MODULES = {
  invite: blockOf('Invite guests'),
  answer: blockOf('Own keys'),
  texts: recipeText('guest-texts.ts'),
  move: recipeText('move-device.ts'),
};

const PAGE = `<!doctype html>
<script type="importmap">{ "imports": { "tabraft": "/lib/index.js", "tabraft/guest": "/lib/guest.js" } }</script>
<p role="status"></p><output></output>
<script type="module">
  import { openCluster } from 'tabraft';
  import { openGuest } from 'tabraft/guest';
  import { withActions } from '/lib/actions.js';
  import { answer } from './answer.js';
  import { createCode, redeemCode } from './move.js';
  import { errorText, statusText } from './texts.js';

  const isGuest = location.hash !== '';
  const options = { app: 'test', signaling: '/signaling', invitation: location.hash };
  const room = await (isGuest ? openGuest : openCluster)(options);
  room.addEventListener('change', ({ status }) => (document.querySelector('p').textContent = statusText(status)));
  const version = Number(new URLSearchParams(location.search).get('version') ?? 1);
  const { run } = withActions(room, { version, actions: { answer, createCode, redeemCode, bug: () => null.x } });
  const show = (text) => (document.querySelector('output').textContent = text);
  Object.assign(globalThis, { room, appCluster: room, showLink: show });
  if (isGuest)
    room.live({ key: 'answers/' + room.self.id }).subscribe(({ entries }) => show(entries[0]?.value ?? 'none'));
  else await import('./invite.js');
  await room.ready();
  globalThis.attempt = (args) => run(...args).then((result) => result ?? 'ok', errorText);
</script>`;

test.beforeAll(async ({ site }) => {
  for (const [name, source] of Object.entries(MODULES)) {
    const { code } = await transform(source, { loader: 'ts' });
    await writeFile(join(site.folder, `${name}.js`), code);
  }
  await writeFile(join(site.folder, 'recipes.html'), PAGE);
});

async function load(page: Page, url: string): Promise<Page> {
  await page.goto(url);
  await page.waitForFunction(() => 'attempt' in globalThis);
  return page;
}

const open = async (browser: BrowserContext, url: string): Promise<Page> =>
  load(await browser.newPage(), url);

/** Runs an action, and returns its result or the text for its error. */
const attempt = (page: Page, ...args: unknown[]): Promise<string> =>
  page.evaluate(`attempt(${JSON.stringify(args)})`);

const invite = (host: Page): Promise<string> =>
  host.evaluate(() =>
    appCluster.invite({ readOwn: ['answers/'], actions: ['answer', 'createCode', 'redeemCode', 'bug'] }),
  );

test('a page load neither widens a restricted link nor restores a revoked one', async ({
  otherBrowser,
  site,
}) => {
  const url = `${site.url}recipes.html`;
  const host = await open(await otherBrowser(), url);
  const link = await host.evaluate(() =>
    appCluster.invite({ name: 'bidders', read: ['public/'], update: true }),
  );
  await expect(host.locator('output')).toHaveText(url + link);
  await load(host, url);
  await expect(host.locator('output')).toHaveText(url + link);
  expect(await host.evaluate(() => appCluster.invitations())).toMatchObject([{ link, actions: [] }]);

  await host.evaluate((revoked) => appCluster.revoke(revoked), link);
  await load(host, url);
  await expect(host.locator('output')).toContainText('#g=');
  await expect(host.locator('output')).not.toContainText(link);
});

test('a single-use code transfers a guest’s answer to another device', async ({ otherBrowser, site }) => {
  const url = `${site.url}recipes.html`;
  const host = await open(await otherBrowser(), url);
  const link = await invite(host);
  const phone = await open(await otherBrowser(), url + link);
  const laptop = await open(await otherBrowser(), url + link);
  await attempt(phone, 'answer', 'yes');
  await expect(phone.locator('output')).toHaveText('yes');
  const replaced = await attempt(phone, 'createCode');
  const code = await attempt(phone, 'createCode');
  for (const wrong of [replaced, code.split('.')[0], '', null, [code]])
    expect(await attempt(laptop, 'redeemCode', wrong)).toBe('This code is not valid.');
  expect(await attempt(phone, 'redeemCode', code)).toBe('This device already has an answer.');
  const withOtherLink = await open(laptop.context(), url + (await invite(host)));
  expect(await attempt(withOtherLink, 'redeemCode', code)).toBe('This code is not valid.');

  expect(await attempt(laptop, 'redeemCode', code)).toBe('ok');
  await expect(laptop.locator('output')).toHaveText('yes');
  await expect(phone.locator('output')).toHaveText('none');
  expect(await attempt(phone, 'redeemCode', code)).toBe('This code is not valid.');
});

test('guests see plain-language messages during a deploy, and the host is asked to reload', async ({
  otherBrowser,
  site,
}) => {
  const url = `${site.url}recipes.html`;
  const host = await open(await otherBrowser(), url);
  const link = await invite(host);
  const early = await open(await otherBrowser(), url + link);
  expect(await attempt(early, 'bug')).toBe('That did not work. Please try again.');

  const late = await open(await otherBrowser(), `${url}?version=2${link}`);
  await expect(host.locator('p')).toContainText('A guest reports a newer version');
  expect(await attempt(late, 'answer', 'yes')).toContain('The hosts need to update the app.');

  await load(host, `${url}?version=2`);
  await expect(early.locator('p')).toContainText('This page is out of date.');
  expect(await attempt(early, 'answer', 'yes')).toContain('This page is out of date.');
  const next = await open(late.context(), `${url}?version=2${link}`);
  expect(await attempt(next, 'answer', 'yes')).toBe('ok');
  await expect(host.locator('p')).toBeEmpty();

  await host.evaluate((revoked) => appCluster.revoke(revoked), link);
  await expect(next.locator('p')).toContainText('no longer valid');
  expect(await attempt(next, 'answer', 'no')).toBe('Your link does not allow this, or is no longer valid.');
});
