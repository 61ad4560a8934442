import { assert, describe, expect, test } from 'vitest';
import { MAX_WIRE_CHARS, type Wire } from '../../../../../src/rooms/library/guests/network/network.ts';
import { IceServers } from '../../../../../src/tab/webrtc/ice-servers.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';

const OPTIONS = {
  app: 'test',
  signalingUrl: 'wss://app.test/',
  reconnectMs: [250, 4000],
  iceServers: new IceServers([], null, () => undefined),
} as const;

function heard(wire: Wire): string[] {
  const events: string[] = [];
  wire.onText = (text) => events.push(text);
  wire.onClose = () => events.push('(closed)');
  return events;
}

/** A guest's page has dialled a member's page. */
async function dial(tabs: SimTabs, { isLocal = false, relay = true } = {}) {
  const member = tabs.openTab();
  const guest = tabs.openTab(isLocal ? member.browser : undefined);
  const guestKeys = await member.guestNetwork.createGuestKeys();
  const accepted: { wire: Wire; events: string[] }[] = [];
  member.guestNetwork.listen(guestKeys, { ...OPTIONS, relay }, (wire) =>
    accepted.push({ wire, events: heard(wire) }),
  );
  const search = guest.guestNetwork.search(guestKeys.address, OPTIONS, () => undefined);
  await tabs.until(() => search.members.length > 0);
  const [host] = search.members;
  assert(host);
  const wire = search.dial(host);
  const events = heard(wire);
  wire.send('hello');
  await tabs.sleep(200);
  return { member, guest, search, wire, events, accepted };
}

/** The member's page has accepted the wire. `far` is its end. */
async function connect(...given: Parameters<typeof dial>) {
  const dialled = await dial(...given);
  const [far] = dialled.accepted;
  assert(far);
  return { ...dialled, far };
}

describe('the guest network in simulated browsers', () => {
  test(
    'a wire preserves order across a stall and an upgrade, and delivers its last messages before closing',
    inTabs(async (tabs) => {
      const { guest, wire, far } = await connect(tabs);
      guest.browser.stalledUntil = tabs.time.now + 1100;
      wire.send('1');
      await tabs.sleep(1000);
      expect([far.events, wire.path]).toEqual([['hello'], 'server']);
      expect(await far.wire.admit()).toBe(true);
      wire.send('2');
      await tabs.until(() => wire.path === 'direct');
      wire.send('3');
      wire.close();
      await tabs.sleep(200);
      expect(far.events).toEqual(['hello', '1', '2', '3', '(closed)']);
    }),
  );

  test(
    'on a direct path, a guest is notified when its member reloads, but not when it crashes',
    inTabs(async (tabs) => {
      const crashed = await connect(tabs);
      const reloaded = await connect(tabs);
      await Promise.all([crashed.far.wire.admit(), reloaded.far.wire.admit(), tabs.sleep(1000)]);
      crashed.member.close();
      reloaded.member.closeWithGoodbye();
      await tabs.sleep(10_000);
      expect([crashed.events, reloaded.events, crashed.search.members]).toEqual([[], ['(closed)'], []]);
    }),
  );

  test(
    'losing the server closes only the relayed wires',
    inTabs(async (tabs) => {
      const all = [await connect(tabs), await connect(tabs), await connect(tabs, { isLocal: true })] as const;
      await all[1].far.wire.admit();
      await tabs.sleep(1000);
      tabs.links.paths.isServerDown = true;
      await tabs.sleep(1000);
      expect(all.map(({ wire, events, search }) => [wire.path, events, search.members.length])).toEqual([
        ['server', ['(closed)'], 0],
        ['direct', [], 0],
        ['local', [], 1],
      ]);
      expect(all[0].search.signaling).toBe('lost');
    }),
  );

  test(
    'without the relay, a guest is admitted only over a direct path',
    inTabs(async (tabs) => {
      const open = await connect(tabs, { relay: false });
      const blocked = await connect(tabs, { relay: false });
      tabs.links.paths.blockDirect(blocked.guest.browser);
      expect(await Promise.all([open.far.wire.admit(), blocked.far.wire.admit()])).toEqual([true, false]);
    }),
  );

  test.each(['server', 'direct'])(
    'a wire on the %s path can carry more data in total than its buffer limit',
    (path) =>
      inTabs(async (tabs) => {
        const { guest, wire, far } = await connect(tabs);
        if (path === 'server') tabs.links.paths.blockDirect(guest.browser);
        await far.wire.admit();
        await tabs.sleep(1000);
        for (let count = 0; count < 250; count += 1) {
          wire.send('x'.repeat(MAX_WIRE_CHARS));
          await tabs.sleep(20);
        }
        await tabs.sleep(1000);
        expect([wire.path, far.events.length, far.events.includes('(closed)')]).toEqual([path, 251, false]);
      })(),
  );

  test(
    'an oversized message closes the wire',
    inTabs(async (tabs) => {
      const long = await connect(tabs);
      long.wire.send('x'.repeat(MAX_WIRE_CHARS + 1));
      await tabs.sleep(200);
      expect(long.events).toEqual(['(closed)']);
    }),
  );
});
