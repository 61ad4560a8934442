import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { forceTurn } from '../../../tools/bench/force-turn.ts';
import { createSignalingServer } from '../../../signaling/index.ts';
import { findFreePort } from '../../support/free-port.ts';
import { startTurnServer, TURN_SERVER } from '../../support/turn-server.ts';
import { gather, test, type Driven } from '../support/app-site.ts';
import { firefoxPath } from '../support/firefox.ts';
import { expect } from '../support/fixtures.ts';
import { expectVisit, GuestTab, openMember, visit } from '../support/guest-tab.ts';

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

    const member = await openMember(await inFirefox(), { create: true });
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
