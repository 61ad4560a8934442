import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { BrowserContext, Page } from '@playwright/test';
import { forceTurn } from '../../../tools/bench/force-turn.ts';
import { createSignalingServer } from '../../../signaling/index.ts';
import type * as AddOn from '../../../src/library/actions/index.ts';
import type * as GuestLibrary from '../../../src/library/guest.ts';
import type { Guest, GuestOptions, GuestStatus } from '../../../src/library/guest.ts';
import type * as Library from '../../../src/library/index.ts';
import { findFreePort } from '../../support/free-port.ts';
import { startTurnServer, TURN_SERVER } from '../../support/turn-server.ts';
import { addActions } from '../support/app-rules.ts';
import { gather, test, type AppTab, type Driven } from '../support/app-site.ts';
import { firefoxPath } from '../support/firefox.ts';
import { expect } from '../support/fixtures.ts';
import { buildReleaseLibrary, hasReleases } from '../support/release-builds.ts';

// tests/unit/library/guests tests the decisions. These tests need a browser's WebCrypto, WebRTC, channels and locks.

declare global {
  var appGuest: Guest;
  /** The values of `count` that the guest's watch has yielded, and the code of the error that has ended it. */
  var watched: (string | null)[];
}

type Options = Pick<GuestOptions, 'iceServers' | 'relay' | 'signaling'>;

/** It needs several texts of a wire, and has characters of two to four bytes. */
const LARGE = 'ü€😀'.repeat(5000);

class GuestTab {
  constructor(
    readonly page: Driven,
    readonly link: string,
  ) {}

  /** Opens a guest that watches `count`, and may run the action `add`. `folder`: where the site has its release. */
  static async invite(
    member: AppTab,
    page: Driven,
    options: Options = {},
    folder = '/lib',
  ): Promise<GuestTab> {
    const link = await member.page.evaluate(async (large) => {
      await appCluster.put('public/large', large);
      return appCluster.invite({ read: ['count', 'public/'], actions: ['add'] });
    }, LARGE);
    await page.evaluate(
      async ({ guestPath, actionsPath, more }) => {
        const { openGuest } = (await import(guestPath)) as typeof GuestLibrary;
        const { withActions } = (await import(actionsPath)) as typeof AddOn;
        globalThis.appGuest = await openGuest({ app: 'test', signaling: '/signaling', ...more });
        const actions: AddOn.ActionMap<string> = { add: () => 'A guest does not execute.' };
        globalThis.appActions = withActions(appGuest, { version: 1, actions });
        globalThis.watched = [];
        const watch = async (): Promise<void> => {
          for await (const { value } of appGuest.watch({ key: 'count' })) watched.push(value);
        };
        watch().catch((error: unknown) => watched.push((error as GuestLibrary.ClusterError).code));
        // Each action has to wait for this view, although it does not change it.
        appGuest.live({ key: 'public/absent' });
      },
      {
        guestPath: `${folder}/guest.js`,
        actionsPath: `${folder}/actions.js`,
        more: { ...options, invitation: link },
      },
    );
    return new GuestTab(page, link);
  }

  async until(expected: Partial<GuestStatus>): Promise<void> {
    const status = () => this.page.evaluate(() => appGuest.status, null);
    await expect.poll(status, { intervals: [50] }).toMatchObject(expected);
  }

  async untilWatched(expected: string[]): Promise<void> {
    await expect.poll(() => this.page.evaluate(() => watched, null), { intervals: [50] }).toEqual(expected);
  }

  add(): Promise<unknown> {
    return this.page.evaluate(() => appActions.run('add'), null);
  }

  /** Resolves with the value, or with the code of the error. */
  read(key: string): Promise<string | undefined> {
    return this.page.evaluate(
      (name) =>
        appGuest.get(name).then(
          (entry) => entry?.value,
          (error: unknown) => (error as GuestLibrary.ClusterError).code,
        ),
      key,
    );
  }
}

async function visit(browser: BrowserContext, url: string, prepare?: () => void): Promise<Page & Driven> {
  const page = await browser.newPage();
  if (prepare) await page.addInitScript(prepare);
  await page.goto(url);
  return page;
}

async function openMember(page: Driven, options: Options = {}, folder = '/lib'): Promise<AppTab> {
  const [member] = await gather([page], { ...options, library: `${folder}/index.js` });
  await addActions([member], folder);
  await member.page.evaluate(() => appCluster.put('count', '0'), null);
  return member;
}

/** Also makes a write that the guest's watch must not get. */
async function revoke(member: AppTab, guest: GuestTab): Promise<void> {
  await member.page.evaluate(async (link) => {
    await appCluster.revoke(link);
    await appCluster.put('count', '0');
  }, guest.link);
}

/** The guest reads, watches and acts on this path, until the member revokes its link. */
async function expectVisit(member: AppTab, guest: GuestTab, path: GuestStatus['path']): Promise<void> {
  await guest.until({ phase: 'ready', path });
  expect(await guest.read('public/large')).toBe(LARGE);
  expect(await guest.read('before')).toBe('forbidden');
  await guest.untilWatched(['0']);
  expect(await guest.add()).toBe(1);
  await guest.untilWatched(['0', '1']);
  await guest.until({ phase: 'ready', path });

  await revoke(member, guest);
  await guest.until({ phase: 'revoked', path: null });
  await guest.untilWatched(['0', '1', 'forbidden']);
  expect(await guest.read('public/large')).toBe('forbidden');
}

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
  expect(await page.evaluate(() => indexedDB.databases())).toEqual([]);
});

for (const [title, release, memberFolder, guestFolder] of [
  ['a guest of release 0.3.0 visits a member of this one', '0.3.0', '/lib', '/0.3.0'],
  ['a guest of this release visits a member of 0.3.0', '0.3.0', '/0.3.0', '/lib'],
  ['a guest of release 0.4.0 visits a member of this one', '0.4.0', '/lib', '/0.4.0'],
  ['a guest of this release visits a member of 0.4.0', '0.4.0', '/0.4.0', '/lib'],
  ['a guest of release 0.5.0 visits a member of this one', '0.5.0', '/lib', '/0.5.0'],
  ['a guest of this release visits a member of 0.5.0', '0.5.0', '/0.5.0', '/lib'],
  ['a guest of release 0.6.0 visits a member of this one', '0.6.0', '/lib', '/0.6.0'],
  ['a guest of this release visits a member of 0.6.0', '0.6.0', '/0.6.0', '/lib'],
  ['a guest of release 0.7.0 visits a member of this one', '0.7.0', '/lib', '/0.7.0'],
  ['a guest of this release visits a member of 0.7.0', '0.7.0', '/0.7.0', '/lib'],
  ['a guest of release 0.8.0 visits a member of this one', '0.8.0', '/lib', '/0.8.0'],
  ['a guest of this release visits a member of 0.8.0', '0.8.0', '/0.8.0', '/lib'],
  ['a guest of release 0.9.0 visits a member of this one', '0.9.0', '/lib', '/0.9.0'],
  ['a guest of this release visits a member of 0.9.0', '0.9.0', '/0.9.0', '/lib'],
] as const) {
  test(title, async ({ otherBrowser, site }) => {
    test.skip(!hasReleases(), 'this copy of the repository has no history');
    await buildReleaseLibrary(release, join(site.folder, release));
    const member = await openMember(await visit(await otherBrowser(), site.url), {}, memberFolder);
    const page = await visit(await otherBrowser(), site.url);
    await expectVisit(member, await GuestTab.invite(member, page, {}, guestFolder), 'direct');
  });
}

test('a guest of 0.4.0 gets `older-tabs` from an outdated member', async ({ otherBrowser, site }) => {
  test.skip(!hasReleases(), 'this copy of the repository has no history');
  await buildReleaseLibrary('0.4.0', join(site.folder, '0.4.0'));
  const host = await visit(await otherBrowser(), site.url);
  const member = await openMember(host, {});
  const page = await visit(await otherBrowser(), site.url);
  await GuestTab.invite(member, page, {}, '/0.4.0');
  const add = () =>
    page.evaluate(() =>
      appActions.run('add').catch((error: unknown) => (error as Library.ClusterError).code),
    );
  expect(await add()).toBe(1);

  await host.reload();
  await member.open({});
  await host.evaluate(async (path) => {
    const { withActions } = (await import(path)) as typeof AddOn;
    withActions(appCluster, { version: 0, actions: { add: () => 0 } });
  }, '/lib/actions.js');
  expect(await add()).toBe('older-tabs');
  expect((await member.status()).message).toContain('A reload has not helped');
  await addActions([member]);
  await member.until({ message: null });
  expect(await add()).toBe(2);
});

test('a named invitation that 0.4.0 has stored keeps its link and its rights', async ({
  otherBrowser,
  site,
}) => {
  test.skip(!hasReleases(), 'this copy of the repository has no history');
  await buildReleaseLibrary('0.4.0', join(site.folder, '0.4.0'));
  const host = await visit(await otherBrowser(), site.url);
  const member = await openMember(host, {}, '/0.4.0');
  const invite = () =>
    host.evaluate(() => appCluster.invite({ name: 'pupils', read: ['count'], readOwn: ['own/'] }));
  const link = await invite();
  const stored = await host.evaluate(() => appCluster.invitations());

  await host.reload();
  await member.open({});
  await member.until({ phase: 'ready' });
  expect(await host.evaluate(() => appCluster.invitations())).toMatchObject(stored);
  expect(await invite()).toBe(link);
  const page = await visit(await otherBrowser(), site.url);
  const statuses = await page.evaluate(
    async ({ path, invitation }) => {
      const { openGuest } = (await import(path)) as typeof GuestLibrary;
      const guest = await openGuest({ app: 'test', signaling: '/signaling', invitation });
      const reads = ['count', `own/${guest.self.id}`, 'own/other'].map((key) =>
        guest.get(key, { timeoutMs: 60_000 }),
      );
      return (await Promise.allSettled(reads)).map(({ status }) => status);
    },
    { path: '/lib/guest.js', invitation: link },
  );
  expect(statuses).toEqual(['fulfilled', 'fulfilled', 'rejected']);
});

test('a 0.3.0 member serves a named invitation that has readOwn, and grants only its other permissions', async ({
  otherBrowser,
  site,
}) => {
  test.skip(!hasReleases(), 'this copy of the repository has no history');
  await buildReleaseLibrary('0.3.0', join(site.folder, '0.3.0'));
  const old = await openMember(await visit(await otherBrowser(), site.url), {}, '/0.3.0');
  const oldLink = await old.page.evaluate(() => appCluster.invite({ read: ['count'] }), null);
  const invitation = await old.page.evaluate(() => appCluster.invitation, null);
  const page = await visit(await otherBrowser(), site.url);
  const seen = await page.evaluate(
    async ({ paths, link }) => {
      const options = { app: 'test', signaling: '/signaling' };
      const { openCluster } = (await import(paths.library)) as typeof Library;
      const { openGuest } = (await import(paths.guest)) as typeof GuestLibrary;
      const cluster = await openCluster({ ...options, invitation: link });
      await cluster.ready();
      const named = await cluster.invite({ name: 'pupils', read: ['count'], readOwn: ['own/'] });
      const invitations = await cluster.invitations();
      await cluster.leave();
      const guest = await openGuest({ ...options, invitation: named });
      const reads = ['count', `own/${guest.self.id}`, 'own/other'].map((key) =>
        guest.get(key, { timeoutMs: 60_000 }),
      );
      const results = await Promise.allSettled(reads);
      return { invitations, statuses: results.map(({ status }) => status), phase: guest.status.phase };
    },
    { paths: { library: '/lib/index.js', guest: '/lib/guest.js' }, link: invitation },
  );
  expect(seen).toMatchObject({
    invitations: [{ link: oldLink, name: null, readOwn: [] }, { name: 'pupils' }],
    statuses: ['fulfilled', 'rejected', 'rejected'],
    phase: 'ready',
  });
  expect(await old.page.evaluate(() => appCluster.invitations(), null)).toMatchObject([
    { removed: [] },
    { removed: [] },
  ]);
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

test('a guest with relay: false is served only over WebRTC', async ({ otherBrowser, site }) => {
  const member = await openMember(await visit(await otherBrowser(), site.url));
  const page = await visit(await otherBrowser(), site.url);
  await expectVisit(member, await GuestTab.invite(member, page, { relay: false }), 'direct');

  await page.reload();
  await page.evaluate(() => Reflect.deleteProperty(globalThis, 'RTCPeerConnection'));
  const guest = await GuestTab.invite(member, page, { relay: false });
  const message = 'No host can be reached from this network. Try another one.';
  await guest.until({ phase: 'waiting', path: null, message });
  await guest.untilWatched([]);
});

test('a guest connects through a server without a relay, and keeps working after that server stops', async ({
  otherBrowser,
  site,
}) => {
  const server = createServer();
  const signaling = createSignalingServer({ server, relay: false });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    const options = { signaling: `ws://127.0.0.1:${(server.address() as AddressInfo).port}/signaling` };
    const member = await openMember(await visit(await otherBrowser(), site.url), options);
    const page = await visit(await otherBrowser(), site.url);
    const guest = await GuestTab.invite(member, page, options);
    await guest.untilWatched(['0']);
    await signaling.close();
    await guest.until({ signaling: 'lost' });
    await expectVisit(member, guest, 'direct');
  } finally {
    await signaling.close();
    server.close();
  }
});

/** Runs in the page. */
function removeX25519(): void {
  for (const name of ['generateKey', 'importKey'] as const) {
    const original = crypto.subtle[name].bind(crypto.subtle) as (...given: unknown[]) => unknown;
    const error = new DOMException('Unrecognized name', 'NotSupportedError');
    Reflect.set(crypto.subtle, name, (...given: unknown[]) =>
      given.includes('X25519') ? Promise.reject(error) : original(...given),
    );
  }
}

test('a browser without X25519 reports the missing feature, both as a member and as a guest', async ({
  context,
  site,
}) => {
  const page = await visit(context, site.url, removeX25519);
  const warnings: string[] = [];
  page.on('console', (message) => warnings.push(message.text()));
  const [member] = await gather([await visit(context, site.url), page]);
  await expect(GuestTab.invite(member, page)).rejects.toThrow('Guests need X25519');
  await expect.poll(() => warnings.join()).toContain('This tab cannot serve guests: Guests need X25519');
});

test('a guest reaches its member through TURN', async ({ otherBrowser, profile, site }) => {
  test.skip(TURN_SERVER === undefined, 'This machine has no coturn.');
  const port = await findFreePort();
  const network = `listening-ip=127.0.0.1\nlistening-port=${port}\nallow-loopback-peers\nno-tcp\nno-tls\nno-dtls`;
  const stop = await startTurnServer(profile, `${network}\nlt-cred-mech\nrealm=test\nuser=ada:secret\n`);
  try {
    const iceServers = [{ urls: `turn:127.0.0.1:${port}`, username: 'ada', credential: 'secret' }];
    const member = await openMember(await visit(await otherBrowser(), site.url, forceTurn), { iceServers });
    const page = await visit(await otherBrowser(), site.url, forceTurn);
    await expectVisit(member, await GuestTab.invite(member, page, { iceServers }), 'turn');
  } finally {
    await stop();
  }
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

test.describe(() => {
  test.skip(firefoxPath === undefined, 'No Firefox is installed.');

  test('Firefox works as a guest of Chromium, and as a member that serves guests in both browsers', async ({
    context,
    firefox,
    site,
  }) => {
    const inFirefox = async (): Promise<Driven> => {
      const page = await firefox.newPage();
      await page.goto(site.url);
      return page as Driven;
    };
    const chromium = await openMember(await visit(context, site.url));
    await expectVisit(chromium, await GuestTab.invite(chromium, await inFirefox()), 'direct');
    await chromium.page.close();

    const member = await openMember(await inFirefox());
    await expectVisit(member, await GuestTab.invite(member, await visit(context, site.url)), 'direct');
    await expectVisit(member, await GuestTab.invite(member, await inFirefox()), 'local');
  });
});

function fillLocalStorage(): void {
  let filling = '';
  for (let length = 2 ** 23; length >= 1; length /= 2) {
    try {
      localStorage.setItem('filling', filling + 'x'.repeat(length));
      filling += 'x'.repeat(length);
    } catch {
      // Half as much may still fit.
    }
  }
}

test('a member and a guest work with a full localStorage, and each logs a warning about self.id', async ({
  context,
  site,
}) => {
  const page = await visit(context, site.url, fillLocalStorage);
  const warnings: string[] = [];
  page.on('console', (message) => {
    if (/localStorage is full.*self\.id/.test(message.text())) warnings.push(message.type());
  });
  const member = await openMember(page);
  expect(warnings).toEqual(['warning']);
  const guest = await GuestTab.invite(member, page);
  await guest.untilWatched(['0']);
  expect(warnings).toEqual(['warning', 'warning']);
});
