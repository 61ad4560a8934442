import { forceTurn } from '../../../tools/bench/force-turn.ts';
import { addActions } from '../support/app-rules.ts';
import { gather, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';
import { expectVisit, GuestTab, openMember, visit } from '../support/guest-tab.ts';

// tests/rooms/library/guests tests the decisions. These tests need a browser's WebCrypto, WebRTC, channels and locks.

test('a guest in another browser gets a direct path, and loads no worker', async ({ otherBrowser, site }) => {
  const memberPage = await visit(await otherBrowser(), site.url);
  const page = await visit(await otherBrowser(), site.url);
  const loaded: string[] = [];
  page.on('request', (request) => loaded.push(new URL(request.url()).pathname));
  const member = await openMember(memberPage);
  await expectVisit(member, await GuestTab.invite(member, page), 'direct');
  expect(memberPage.workers()).toHaveLength(1);
  expect(page.workers()).toEqual([]);
  expect(loaded).toContain('/lib/guest.js');
  expect(loaded.filter((path) => /worker|index/.test(path))).toEqual([]);
  expect(await page.evaluate(() => indexedDB.databases())).toMatchObject([{ name: 'tabraft-sign-ins' }]);
});

test('a guest without a WebRTC path uses the server', async ({ otherBrowser, site }) => {
  const member = await openMember(await visit(await otherBrowser(), site.url));
  const page = await visit(await otherBrowser(), site.url, forceTurn);
  await expectVisit(member, await GuestTab.invite(member, page), 'server');
});

test('a guest in its member’s browser needs no server', async ({ context, site }) => {
  const options = { signaling: undefined };
  const member = await openMember(await visit(context, site.url), options);
  const guest = await GuestTab.invite(member, await visit(context, site.url), options);
  await guest.until({ signaling: 'none' });
  await expectVisit(member, guest, 'local');
});

test('a guest switches to another member when its member closes, and its watch continues', async ({
  otherBrowser,
  site,
}) => {
  const home = await otherBrowser();
  const elsewhere = await otherBrowser();
  const members = await gather([await visit(elsewhere, site.url), await visit(home, site.url)]);
  const [far, near] = members;
  await addActions(members);
  await near.page.evaluate(() => appCluster.put('count', '0'), null);
  const guest = await GuestTab.invite(near, await visit(home, site.url));
  await guest.until({ phase: 'ready', path: 'local' });
  await guest.untilWatched(['0']);
  expect(await guest.add()).toBe(1);

  await near.page.close();
  expect(await guest.add()).toBe(2);
  await guest.until({ phase: 'ready', path: 'direct' });
  await guest.untilWatched(['0', '1', '2']);

  await far.page.close();
  await guest.until({ phase: 'waiting', path: null });
});
