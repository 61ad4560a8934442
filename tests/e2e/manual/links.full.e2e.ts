import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BrowserContext, Page } from '@playwright/test';
import { transform } from 'esbuild';
import { codeBlocksOf } from '../../../scripts/testing/code-blocks.mjs';
import type { Guest } from '../../../src/rooms/library/guest.ts';
import type { Cluster } from '../../../src/rooms/library/index.ts';
import { IMPORT_MAP, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';

// The manual's recipes for links, addresses and signing out, and what they leave in a real browser.

declare global {
  var opened: Cluster & Guest;
  var signOut: (app: string, room: Cluster | Guest) => Promise<void>;
  var withoutSecrets: <Report>(report: Report) => Report;
}

async function recipeOf(page: string, heading: string): Promise<string> {
  const code = (await codeBlocksOf(`docs/${page}.md`)).find((block) => block.heading === heading)?.code ?? '';
  return (await transform(code, { loader: 'ts' })).code;
}

const PAGES = {
  member: async () => `const showLink = () => {}, render = () => {};
    ${await recipeOf('library', 'Open a room')}
    globalThis.opened = room;`,
  guest: () =>
    Promise.resolve(`import { openGuest, takeLink } from '/lib/guest.js';
    globalThis.openWith = (invitation) => openGuest({ app: 'seats', signaling: '/signaling', invitation, cache: true });
    const guest = await openWith(takeLink());
    await guest.ready();
    globalThis.opened = guest;`),
};

test.beforeAll(async ({ site }) => {
  const recipes = [
    `${await recipeOf('library', 'Sign out')} globalThis.signOut = signOut;`,
    `${await recipeOf('security', 'Keep links out of the address bar')} globalThis.withoutSecrets = withoutSecrets;`,
  ];
  for (const [name, codeOf] of Object.entries(PAGES)) {
    const scripts = [...recipes, await codeOf()].map((code) => `<script type="module">${code}</script>`);
    await writeFile(join(site.folder, `${name}.html`), `<!doctype html>${IMPORT_MAP}${scripts.join('')}`);
  }
});

async function ready(page: Page): Promise<{ id: string; roomId: string }> {
  await page.waitForFunction(() => 'opened' in globalThis);
  return page.evaluate(() => ({ id: opened.self.id, roomId: opened.roomId }));
}

async function open(browser: BrowserContext, url: string): Promise<Page> {
  const page = await browser.newPage();
  await page.goto(url);
  await ready(page);
  return page;
}

const storedIn = (page: Page) =>
  page.evaluate(() => [...Object.keys(localStorage), ...Object.keys(sessionStorage)]);

test('a member’s link appears in no URL or report, and signing out removes every trace of it', async ({
  otherBrowser,
  site,
}) => {
  const url = `${site.url}member.html`;
  const host = await open(await otherBrowser(), url);
  const { invitation, roomId } = await host.evaluate(() => ({
    invitation: opened.invitation,
    roomId: opened.roomId,
  }));
  const device = await otherBrowser();
  const page = await open(device, `${url}#/active${invitation}`);
  const sibling = await open(device, url + invitation);
  const away = await open(device, url + invitation);
  await away.goto(site.url);
  const before = await ready(page);
  expect([page.url(), before.roomId]).toEqual([`${url}?room=${roomId}#/active`, roomId]);
  const reports = await page.evaluate(() => {
    const report = { url: location.href, timing: performance.getEntriesByType('navigation')[0]?.name };
    return [report, withoutSecrets(report)].map((each) => JSON.stringify(each));
  });
  expect(reports.map((report) => report.includes(invitation.slice(3)))).toEqual([true, false]);

  await page.evaluate(() => signOut('seats', opened));
  for (const each of [page, sibling]) {
    await each.waitForFunction(() => opened.status.phase === 'closed');
    await expect.poll(() => storedIn(each)).toEqual([]);
  }
  const refused = away.waitForEvent('pageerror');
  await away.goBack();
  expect((await refused).message).toContain('does not have this room');
  expect((await ready(await open(device, url + invitation))).id).not.toBe(before.id);
});

test('the guide’s page opens the right room after a pasted link, after Back, and at its bare URL', async ({
  otherBrowser,
  site,
}) => {
  const url = `${site.url}member.html`;
  const host = await open(await otherBrowser(), url);
  const page = await open(await otherBrowser(), url);
  const theirs = await ready(host);
  const own = await ready(page);
  const roomAfter = async (move: () => Promise<unknown>) => {
    await Promise.all([page.waitForEvent('load'), move()]);
    return (await ready(page)).roomId;
  };
  const link = await host.evaluate(() => opened.invitation);
  const paste = () => page.evaluate((hash) => void setTimeout(() => (location.hash = hash)), link);
  expect(await roomAfter(paste)).toBe(theirs.roomId);
  expect(await roomAfter(() => page.evaluate(() => void setTimeout(() => history.back())))).toBe(own.roomId);
  // The tab has not left the link's room, and this address names no other.
  expect(await roomAfter(() => page.goto(url))).toBe(theirs.roomId);
});

test('signing out closes a guest in all tabs, and the next guest gets a new id', async ({
  otherBrowser,
  site,
}) => {
  const host = await open(await otherBrowser(), `${site.url}member.html`);
  const link = await host.evaluate(() => opened.invite({ read: [''] }));
  const url = `${site.url}guest.html`;
  const device = await otherBrowser();
  const page = await open(device, url + link);
  const sibling = await open(device, url + link);
  const closed = await open(device, url + link);
  const away = await open(device, url + link);
  await away.goto(site.url);
  const { id } = await ready(page);
  await page.reload();
  expect([page.url(), (await ready(page)).id]).toEqual([url, id]);
  await page.goto(`${url}?page=2`);
  expect((await ready(page)).id).toBe(id);
  await closed.evaluate(() => opened.close());
  const heard = await closed.evaluateHandle(() => ({
    notice: new Promise(
      (resolve) => (new BroadcastChannel('tabraft/deleted').onmessage = () => resolve(null)),
    ),
  }));

  await page.evaluate(() => signOut('seats', opened));
  await sibling.waitForFunction(() => opened.status.phase === 'closed');
  expect([await storedIn(page), await storedIn(sibling)]).toEqual([[], []]);
  const refused = away.waitForEvent('pageerror');
  await away.goBack();
  expect((await refused).message).toContain('not a guest link');
  await heard.evaluate(({ notice }) => notice);
  expect(await closed.evaluate(`openWith('${link}').then((guest) => guest.self.id)`)).not.toBe(id);
});

test('self.id stays the same in all tabs and after a reload, although localStorage is full', async ({
  otherBrowser,
  site,
}) => {
  const url = `${site.url}member.html`;
  const founder = await otherBrowser();
  const joiner = await otherBrowser();
  for (const browser of [founder, joiner]) {
    const page = await browser.newPage();
    await page.goto(site.url);
    await page.evaluate(() => {
      for (let size = 2 ** 22, count = 0; size >= 1 && count < 200; count += 1) {
        try {
          localStorage.setItem(String.fromCharCode(0x100 + count), 'x'.repeat(size - 1));
        } catch {
          size /= 2;
        }
      }
    });
  }
  const host = await open(founder, url);
  const link = url + (await host.evaluate(() => opened.invitation));
  const [first, second] = await Promise.all([open(joiner, link), open(joiner, link)]);
  const before = await Promise.all([host, first, second].map(ready));
  expect(before[1]).toEqual(before[2]);
  for (const page of [host, first]) await page.reload();
  expect(await Promise.all([host, first, second].map(ready))).toEqual(before);
  expect((await storedIn(host)).filter((key) => key.endsWith('/self'))).toEqual([]);
});
